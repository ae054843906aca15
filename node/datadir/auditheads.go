package datadir

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// heads compares the published checkpoint, and every checkpoint that the node cosigned, with the replayed tree.
func (a *audit) heads(made *log.View) error {
	path := filepath.Join(a.dir, heads.File)
	if _, err := os.Stat(path); err != nil {
		a.addProblem("heads.db is missing, so this node's cosignatures cannot be checked")
		return nil
	}
	db, err := bolt.Open(path, 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		a.addProblem("heads.db: %v", err)
		return nil
	}
	defer db.Close()
	return db.View(func(tx *bolt.Tx) error {
		b := tx.Bucket(heads.CosignedBucket)
		if b == nil {
			a.addProblem("heads.db contains no checkpoints")
			return nil
		}
		newest, _ := b.Cursor().Last()
		err := b.ForEach(func(k, v []byte) error {
			if len(k) != 8 || len(v) < 40 {
				a.addProblem("heads.db: an entry cannot be read")
				return nil
			}
			size, tree := binary.BigEndian.Uint64(k), made
			if size > made.Size && string(k) == string(newest) {
				tree = a.replayTo(size)
				defer tree.Release()
			}
			a.root(tree, "a checkpoint that this node cosigned", size, [32]byte(v[:32]))
			return nil
		})
		if note := tx.Bucket(heads.PublishedBucket).Get([]byte("newest")); note != nil && err == nil {
			a.head(made, "the published checkpoint", append([]byte(nil), note...))
		}
		return err
	})
}

// replayTo continues the replay until the tree reaches size or the ledger ends. Checkpoints and the tree are written
// concurrently, so after a crash a checkpoint can be ahead of tree.db, but never ahead of the ledger.
func (a *audit) replayTo(size uint64) *log.View {
	for i := a.rep.Entries + 1; ; i++ {
		v := a.replay.View()
		e, err := a.ledger.Entry(i)
		if v.Size >= size || err != nil {
			return v
		}
		if e.Type == raft.LogCommand {
			if _, err := a.state.Take([]*raft.Log{e}); err != nil {
				return v
			}
		}
		v.Release()
	}
}

func (a *audit) root(made *log.View, what string, size uint64, root [32]byte) {
	a.rep.Heads++
	if size > made.Size {
		a.addProblem("%s covers %d leaves, the ledger gives %d: leaves are missing", what, size, made.Size)
		return
	}
	if have, err := made.RootAt(size); err != nil || have != root {
		a.addProblem("%s at size %d has root %s, the ledger gives %s", what, size, verify.Hex(root), verify.Hex(have))
	}
}

// head verifies a checkpoint's signatures against the policy and its root against the tree.
func (a *audit) head(made *log.View, what string, note []byte) {
	c, _, err := verify.ParseCheckpoint(note)
	if err != nil {
		a.addProblem("%s: %v", what, err)
		return
	}
	a.root(made, what, c.Size, c.Root)
	policy := a.opt.Policy
	if policy == nil {
		all, err := PoliciesIn(made, a.rep.Origin)
		if policy = policyAtSize(all, c.Size); err != nil || policy == nil {
			a.addProblem("the policy in the log: %v", err)
			return
		}
	}
	if _, err := policy.Check(note, a.opt.Now); err != nil {
		a.addProblem("%s: %v", what, err)
		return
	}
	a.rep.Quorum = true
}
