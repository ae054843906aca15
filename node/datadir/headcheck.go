package datadir

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// PoliciesIn returns every policy that the log with this origin has had, oldest first. It excludes predecessors'
// policies, which never apply to this log's checkpoints.
func PoliciesIn(view *log.View, origin string) (all []heads.PolicyAt, err error) {
	err = fsm.EachRecord(view, record.Governance, func(e verify.Entry, r *record.Record) (err error) {
		if r.Origin != origin {
			return nil
		}
		all, err = heads.AppendPolicy(all, e.Index, r)
		return err
	})
	return all, err
}

// policyAtSize returns the policy for a checkpoint of the given size, or nil.
func policyAtSize(all []heads.PolicyAt, size uint64) (p *verify.Policy) {
	for i := range all {
		if all[i].Index < size {
			p = all[i].Policy
		}
	}
	return p
}

// HeadWalk incrementally compares the checkpoints in heads.db with a tree.
type HeadWalk struct {
	Node  string
	Found func(Damage)
	next  []byte // key of the next cosigned checkpoint; nil at the start
	heads int
	still bool // true if the node is stopped, so that the tree cannot grow
}

func (w *HeadWalk) bad(format string, args ...any) {
	w.Found(Damage{Node: w.Node, File: heads.File, What: fmt.Sprintf(format, args...)})
}

// Step checks the next n checkpoints, skipping any that are larger than the view. It returns true once it has
// checked every cosigned checkpoint, the published checkpoint and the proofs of policy changes (bridges).
func (w *HeadWalk) Step(db *bolt.DB, v *log.View, n int) (done bool, err error) {
	all, err := PoliciesIn(v, v.Seal.Origin)
	if err != nil { // the corruption is in the tree or the ledger, not in heads.db
		d := Damage{Node: w.Node, File: TreeFile, What: err.Error()}
		if fault.Code(err) == "ledger_corrupt" {
			d.File = LedgerFile
		}
		w.Found(d)
		return false, errWalkEnds
	}
	err = log.Guard(func() error {
		return db.View(func(tx *bolt.Tx) error {
			cosigned, published, bridges := tx.Bucket(heads.CosignedBucket), tx.Bucket(heads.PublishedBucket), tx.Bucket(heads.BridgesBucket)
			if cosigned == nil || published == nil || bridges == nil {
				w.bad("the file is not a checkpoint database")
				return errWalkEnds
			}
			c := cosigned.Cursor()
			k, val := c.Seek(w.next)
			for ; k != nil && n > 0; k, val = c.Next() {
				w.cosigned(v, all, k, val)
				n--
			}
			if k != nil {
				w.next = append([]byte(nil), k...)
				return nil
			}
			done = true
			w.published(v, all, published.Get([]byte("newest")))
			if k, _ := published.Cursor().First(); k != nil && published.Get([]byte("newest")) == nil {
				w.bad("the published checkpoint is stored under the wrong key")
			}
			return bridges.ForEach(func(k, val []byte) error {
				p, err := verify.ParseTLogProof(val)
				if err == nil && (len(k) != 8 || p.Index != binary.BigEndian.Uint64(k)) {
					err = errors.New("the bridge belongs to another record")
				}
				if err != nil {
					w.bad("the checkpoint of a policy change: %v", err)
				}
				return nil
			})
		})
	})
	if err != nil && !errors.Is(err, errWalkEnds) {
		w.bad("%v", err)
		err = errWalkEnds
	}
	return done, err
}

func (w *HeadWalk) cosigned(v *log.View, all []heads.PolicyAt, k, val []byte) {
	if len(k) != 8 || len(val) < 40 {
		w.bad("an entry cannot be read")
		return
	}
	size := binary.BigEndian.Uint64(k)
	if size > v.Size {
		// In a running node the tree may have grown since the view was taken.
		if size > v.Size+1<<32 || w.still && !logSigned(headText(v, size, val), all) {
			w.bad("a cosigned checkpoint claims to cover %d leaves", size)
		}
		return
	}
	w.heads++
	if root, err := v.RootAt(size); err != nil || root != [32]byte(val[:32]) {
		w.bad("the checkpoint that this node cosigned at size %d has root %x, but its tree gives %s", size, val[:32], verify.Hex(root))
		return
	}
	if !logSigned(headText(v, size, val), all) {
		w.bad("the log signature on the checkpoint cosigned at size %d is invalid", size)
	}
}

// headText reconstructs the signed note from a stored checkpoint.
func headText(v *log.View, size uint64, val []byte) []byte {
	c := verify.Checkpoint{Origin: v.Seal.Origin, Size: size, Root: [32]byte(val[:32])}
	return []byte(c.Text() + "\n" + string(val[40:]))
}

// logSigned reports whether a note is signed by a log key from any of the policies.
func logSigned(msg []byte, all []heads.PolicyAt) bool {
	note, err := certs.ParseNote(msg, verify.MaxCheckpoint, 4)
	if err != nil {
		return false
	}
	for _, s := range note.Sigs {
		for i := range all {
			for _, key := range all[i].Policy.Logs() {
				if key.Name() == s.Name && key.ID() == s.ID && key.Verify([]byte(note.Text), s.Bytes) {
					return true
				}
			}
		}
	}
	return false
}

func (w *HeadWalk) published(v *log.View, all []heads.PolicyAt, note []byte) {
	if note == nil {
		return
	}
	c, _, err := verify.ParseCheckpoint(note)
	if err != nil {
		w.bad("the published checkpoint: %v", err)
		return
	}
	if c.Size > v.Size {
		return
	}
	if root, err := v.RootAt(c.Size); err != nil || root != c.Root {
		w.bad("the published checkpoint of size %d has root %s, but the tree gives %s", c.Size, verify.Hex(c.Root), verify.Hex(root))
		return
	}
	policy := policyAtSize(all, c.Size)
	if policy == nil {
		return
	}
	// Verify as of a date far in the future, so that a cosignature from a fast clock is not reported as corruption.
	if _, err := policy.Check(note, time.Date(2999, 1, 1, 0, 0, 0, 0, time.UTC)); err != nil {
		w.bad("the published checkpoint: %v", err)
	}
}
