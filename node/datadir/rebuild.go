package datadir

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// RebuildReport describes a rebuilt tree.
type RebuildReport struct {
	Origin  string `json:"origin"`
	Entries uint64 `json:"ledger_entries"` // last ledger entry applied
	Size    uint64 `json:"tree_size"`
	Root    string `json:"root"`
	Heads   int    `json:"heads"` // number of stored checkpoints that the tree matches
	Aside   string `json:"set_aside,omitempty"`
}

// The new tree is built in rebuildFile, and the previous tree is renamed to asideFile.
const (
	rebuildFile = "tree.db.new"
	asideFile   = "tree.db.old"
)

// Rebuild recreates a stopped node's tree.db by replaying raft.db with full verification. It replays only the
// entries known to be committed, because the node has already applied them or a stored checkpoint covers them. The
// node applies the rest when it starts.
//
// The new tree must match every checkpoint in heads.db. Only then is the previous tree renamed to tree.db.old.
// Codes: data_dir, data_in_use, rebuild_differs, ledger_corrupt, ledger_empty, heads_corrupt, disk_full.
func Rebuild(ctx context.Context, dir string, progress func(done, total uint64)) (rep *RebuildReport, err error) {
	if err := hasLedger(dir); err != nil {
		return nil, err
	}
	release, err := store.Hold(filepath.Join(dir, LedgerFile))
	if err != nil {
		return nil, err
	}
	err = store.CheckPages(filepath.Join(dir, LedgerFile))
	release()
	if err != nil {
		return nil, fault.New("ledger_corrupt", dir, "raft.db is corrupt").Because(err).WithHint(damageHint(LedgerFile))
	}
	// Rebuild does not modify the ledger, but opening it for writing takes the exclusive lock.
	ledger, err := store.Open(filepath.Join(dir, LedgerFile), store.Config{})
	if err != nil {
		return nil, err
	}
	defer ledger.Close()
	newest, origin, err := eachStoredHead(dir, func(uint64, [32]byte) error { return nil })
	if err != nil {
		return nil, err
	}
	origins, err := originsOf(ledger)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(origins, origin) {
		origin = origins[len(origins)-1]
		if old := oldTree(dir); old != nil {
			if replayingPredecessor(old, origin) {
				origin = old.Origin()
			}
			old.Close()
		}
	}
	path := filepath.Join(dir, rebuildFile)
	// An interrupted rebuild may have left this file behind.
	if err := os.Remove(path); err != nil && !os.IsNotExist(err) {
		return nil, fault.New("file", path, "cannot remove the file").Because(err)
	}
	defer func() {
		if err != nil {
			os.Remove(path)
		}
	}()
	tree, err := log.Open(path, log.Config{Origin: origin, Ledger: fsm.LedgerNotes{Store: ledger}})
	if err != nil {
		return nil, store.WriteError(err)
	}
	rep, err = rebuild(ctx, tree, ledger, max(ledger.Floor(), appliedOf(dir, ledger)), newest, progress)
	if err == nil {
		err = rep.matchCheckpoints(tree, dir, newest)
	}
	if cerr := tree.Close(); err == nil && cerr != nil {
		err = fmt.Errorf("close the new tree: %w", cerr)
	}
	if err != nil {
		return nil, err
	}
	rep.Origin = origin
	return rep, rep.place(dir)
}

// originsOf returns the origin of every log that has records in the ledger, oldest first. The first origin is
// derived from the hash of the initial genesis. Each successor log's genesis adds a further origin.
func originsOf(ledger *store.Store) (origins []string, err error) {
	last, err := ledger.LastIndex()
	if err != nil {
		return nil, err
	}
	for i := uint64(1); i <= last; i++ {
		e, err := ledger.Entry(i)
		if err != nil && origins != nil {
			break // the replay reports this error
		}
		if err != nil {
			return nil, fmt.Errorf("ledger entry %d cannot be read: %w", i, err)
		}
		if e.Type != raft.LogCommand || origins != nil && !bytes.Contains(e.Data, []byte(`"log.genesis/1"`)) {
			continue
		}
		b, err := fsm.DecodeBatch(e.Data)
		if err != nil && origins == nil {
			return nil, fmt.Errorf("ledger entry %d: %w", i, err)
		}
		if err != nil {
			break
		}
		r, err := record.Open(b.Notes[0])
		switch {
		case err != nil && origins == nil:
			return nil, fmt.Errorf("the first record of the ledger: %w", err)
		case err != nil:
		case origins == nil:
			origins = append(origins, r.Origin)
		default:
			if p := verify.PredecessorOf(r); p != nil && p.Origin == origins[len(origins)-1] {
				origins = append(origins, r.Origin)
			}
		}
	}
	if origins == nil {
		return nil, fault.New("ledger_empty", "", "the ledger holds no record").WithHint("start the node; it has no data yet")
	}
	return origins, nil
}

// eachStoredHead calls fn with the size and root of every cosigned or published checkpoint in heads.db. It uses a
// callback because there are too many checkpoints for a slice. It returns the largest size and the published
// checkpoint's origin, if any.
func eachStoredHead(dir string, fn func(size uint64, root [32]byte) error) (newest uint64, origin string, err error) {
	path := filepath.Join(dir, heads.File)
	if _, err := os.Stat(path); os.IsNotExist(err) {
		return 0, "", nil
	}
	if err := store.CheckPages(path); err != nil {
		return 0, "", heads.HeadsCorrupt(err)
	}
	db, err := bolt.Open(path, 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return 0, "", heads.HeadsCorrupt(err)
	}
	defer db.Close()
	published := new(verify.Checkpoint)
	if note := heads.SavedHead(db); len(note) > 0 {
		if published, _, err = verify.ParseCheckpoint(note); err != nil {
			return 0, "", heads.HeadsCorrupt(err)
		}
	}
	newest = published.Size
	err = db.View(func(tx *bolt.Tx) error {
		b := tx.Bucket(heads.CosignedBucket)
		if b == nil {
			return heads.HeadsCorrupt(errors.New("the file contains no checkpoints"))
		}
		if same := b.Get(binary.BigEndian.AppendUint64(nil, published.Size)); newest > 0 && !bytes.HasPrefix(same, published.Root[:]) {
			if err := fn(published.Size, published.Root); err != nil {
				return err
			}
		}
		return b.ForEach(func(k, v []byte) error {
			if len(k) != 8 || len(v) < 40 {
				return heads.HeadsCorrupt(errors.New("an entry cannot be read"))
			}
			size := binary.BigEndian.Uint64(k)
			newest = max(newest, size)
			return fn(size, [32]byte(v))
		})
	})
	return newest, published.Origin, err
}

// oldTree opens the previous tree, or returns nil if it is unreadable.
func oldTree(dir string) *log.Log {
	path := filepath.Join(dir, TreeFile)
	if store.CheckPages(path) != nil {
		return nil
	}
	old, err := log.Open(path, log.Config{ReadOnly: true})
	if err != nil {
		return nil
	}
	return old
}

// appliedOf returns the last ledger entry that the previous tree applied, or 0 if unknown.
func appliedOf(dir string, ledger *store.Store) uint64 {
	old := oldTree(dir)
	if old == nil {
		return 0
	}
	defer old.Close()
	index, term := old.Applied()
	if e, err := ledger.Entry(index); err != nil || e.Term != term {
		return 0 // the stored position is itself corrupt
	}
	return index
}

// rebuild replays the ledger up to the index "end", then continues until the tree size reaches "newest".
func rebuild(ctx context.Context, tree *log.Log, ledger *store.Store, end, newest uint64, progress func(done, total uint64)) (*RebuildReport, error) {
	st, err := fsm.Open(tree, tree.Origin())
	if err != nil {
		return nil, err
	}
	rep := &RebuildReport{}
	last, err := ledger.LastIndex()
	if err != nil {
		return nil, err
	}
	reached := func() bool {
		v := tree.View()
		if v == nil {
			return newest == 0
		}
		defer v.Release()
		return v.Size >= newest
	}
	take := func(chunk []*raft.Log) error {
		if _, err := st.Take(chunk); err != nil {
			return err
		}
		rep.Entries = chunk[len(chunk)-1].Index
		if progress != nil {
			progress(rep.Entries, max(end, rep.Entries))
		}
		return ctx.Err()
	}
	if err := Replay(ledger, 1, min(end, last), take); err != nil {
		return nil, err
	}
	// Apply one entry at a time, because entries beyond the checkpoint may not be committed.
	for i := end + 1; i <= last && !reached(); i++ {
		if err := Replay(ledger, i, i, take); err != nil {
			return nil, err
		}
	}
	return rep, ctx.Err()
}

// Replay reads a range of ledger entries and calls take with each chunk of them. It skips entries that the state
// machine ignores.
func Replay(ledger *store.Store, from, to uint64, take func(chunk []*raft.Log) error) error {
	var chunk []*raft.Log
	for i := from; i <= to; i++ {
		e, err := ledger.Entry(i)
		if err != nil {
			return err
		}
		if e.Type == raft.LogCommand || e.Type == raft.LogConfiguration {
			chunk = append(chunk, e)
		}
		if len(chunk) == auditChunk || i == to && len(chunk) > 0 {
			if err := take(chunk); err != nil {
				return err
			}
			chunk = chunk[:0]
		}
	}
	return nil
}

// matchCheckpoints compares the new tree with the stored checkpoints.
func (rep *RebuildReport) matchCheckpoints(tree *log.Log, dir string, newest uint64) error {
	differs := func(what string) error {
		return fault.New("rebuild_differs", "", what).
			WithHint("raft.db differs from the ledger that this node cosigned: change nothing, run `milepost audit`, and restore the node from its peers")
	}
	v := tree.View()
	if v == nil {
		if newest > 0 {
			return differs(fmt.Sprintf("the ledger gives no tree, but a stored checkpoint covers %d leaves", newest))
		}
		return nil
	}
	defer v.Release()
	rep.Size, rep.Root = v.Size, verify.Hex(v.Root)
	if newest > v.Size {
		return differs(fmt.Sprintf("the ledger gives %d leaves, but a stored checkpoint covers %d", v.Size, newest))
	}
	_, _, err := eachStoredHead(dir, func(size uint64, want [32]byte) error {
		rep.Heads++
		root, err := v.RootAt(size)
		if err == nil && root != want {
			err = differs(fmt.Sprintf("the ledger gives the root %s at size %d, but the stored checkpoint has %s", verify.Hex(root), size, verify.Hex(want)))
		}
		return err
	})
	return err
}

// place moves the previous tree aside and renames the new tree to tree.db. A crash between the two steps leaves no
// tree.db. Starting the node or running another rebuild then recreates the file.
func (rep *RebuildReport) place(dir string) error {
	path := filepath.Join(dir, TreeFile)
	aside := filepath.Join(dir, asideFile)
	switch err := os.Rename(path, aside); {
	case err == nil:
		rep.Aside = aside
	case !os.IsNotExist(err):
		return fmt.Errorf("rename the previous tree: %w", err)
	}
	if err := os.Rename(filepath.Join(dir, rebuildFile), path); err != nil {
		return fmt.Errorf("put the new tree in place: %w", err)
	}
	return durable.SyncDir(dir)
}
