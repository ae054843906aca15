package node

import (
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
)

// liveBackup snapshots the running node. It captures the checkpoint, heads.db, the tree and the ledger, in that
// order. Each item refers only to data that the next item already contains, so the backup is consistent without
// stopping the node.
func (n *Node) liveBackup() (*datadir.Source, error) {
	if err := n.scrubber.Err(); err != nil {
		return nil, err
	}
	b := &datadir.Source{Node: n.id, Origin: n.origin}
	if err := n.heads.View(func(h *heads.Head) error { b.Checkpoint = h.Note; return nil }); err != nil {
		return nil, err
	}
	// Flush the tree's journal, because the previous version of milepost cannot read a journal. If the disk is
	// nearly full, back up without flushing.
	if n.disk.Err() == nil {
		resume, err := n.state.Flush()
		defer resume()
		if err != nil {
			n.life.Fail(err)
			return nil, err
		}
	}
	defer n.witness.Pause()()
	return b, b.Begin(n.heads.DB, n.tree, n.ledger)
}
