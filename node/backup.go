package node

import (
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
)

// liveBackup begins a backup of this running node. The order makes it
// consistent without stopping anything: a head is cosigned only after the
// tree has reached it, and the tree takes only what the ledger holds. So the
// head comes first, then heads.db, then the tree, then the ledger, and each is
// covered by the next.
func (n *Node) liveBackup() (*datadir.Source, error) {
	if err := n.scrubber.Err(); err != nil {
		return nil, err
	}
	b := &datadir.Source{Node: n.id, Origin: n.origin}
	if err := n.heads.View(func(h *heads.Head) error { b.Checkpoint = h.Note; return nil }); err != nil {
		return nil, err
	}
	// Who asks may be a program that knows no journal. A backup matters more than
	// that where the disk is nearly full.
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
