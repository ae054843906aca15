package node

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/disk"
	"github.com/milepost-log/milepost/node/internal/keyring"
	"github.com/milepost-log/milepost/node/internal/registry"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
)

// checkMetaPages warns about a database with one corrupt meta page. If that was the newer page, bbolt opens the
// database as of the previous transaction.
//
// There are two possible causes. If power failed during the write, the transaction was never acknowledged and
// rolling back is correct. This check only warns, because otherwise a power failure at all nodes could leave the whole
// cluster unable to start.
//
// If the disk lost a synced write instead, raft.db may lack its latest entries or vote, and the node should be
// replaced. tree.db simply applies the entries again. heads.db forgets one cosignature, which is harmless: the node
// only signs roots of its own tree, and a ledger shorter than that tree is rejected (ledger_short).
func (n *Node) checkMetaPages() {
	for _, name := range datadir.Databases {
		err := store.CheckMetas(filepath.Join(n.dir, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			n.log.Warn("database has a corrupt meta page and may be one transaction behind", "file", name, "err", err)
		}
	}
}

func (n *Node) openStores(maxSize int, watchdog *disk.Watchdog) (err error) {
	n.checkMetaPages()
	if n.ledger, err = n.openLedger(store.Config{MaxSize: maxSize}, watchdog); err != nil {
		return err
	}
	if n.hooks.maxTree > 0 {
		maxSize = n.hooks.maxTree
	}
	n.tree, err = log.Open(filepath.Join(n.dir, datadir.TreeFile), log.Config{Origin: n.origin,
		Ledger: fsm.LedgerNotes{Store: n.ledger}, MaxSize: maxSize, Journal: true})
	if err != nil {
		return store.WriteError(err)
	}
	if err := n.checkLedger(); err != nil {
		return err
	}
	st, err := fsm.OpenOf(n.tree, n.origin, n.hooks.program)
	if err != nil {
		return err
	}
	if st.Auth.Governance == nil && n.predecessor == nil {
		st.Auth = verify.NewAuthority(n.origin) // without a predecessor, the first record must be this log's genesis
	}
	if err := n.replayFinal(st); err != nil {
		return err
	}
	n.state = st
	if n.heads, err = heads.Open(n.dir); err != nil {
		return store.WriteError(err)
	}
	n.heads.Writes = func() func() { return watchdog.Begin(heads.File) }
	return nil
}

// checkLedger verifies that tree.db was built from this raft.db.
func (n *Node) checkLedger() error {
	index, term := n.tree.Applied()
	first, err := n.ledger.FirstIndex()
	if err != nil {
		return err
	}
	last, err := n.ledger.LastIndex()
	if err != nil {
		return err
	}
	if first > 1 || last < index {
		return fault.New("ledger_short", n.dir,
			fmt.Sprintf("the ledger holds entries %d to %d, but the tree has applied entry %d", first, last, index)).
			WithHint("raft.db is older than tree.db; restore the matching file or " + heads.ReplaceNode)
	}
	foreign := fault.New("ledger_foreign", n.dir,
		fmt.Sprintf("ledger entry %d differs from the entry that the tree applied", index)).
		WithHint("tree.db was built from a different raft.db; restore the matching file or " + heads.ReplaceNode)
	if index > 0 {
		e, err := n.ledger.Entry(index)
		if err != nil {
			return err
		}
		if e.Term != term {
			return foreign
		}
	}
	if v := n.tree.View(); v != nil {
		defer v.Release()
		// Read the latest record, because doing so checks the record's bytes in the ledger against its hash in the
		// tree.
		if _, err := v.Leaf(v.Size - 2); err != nil {
			if fault.Code(err) == "ledger_corrupt" {
				return err // report a corrupt ledger as corruption, not as a mismatch between the files
			}
			return foreign.Because(err)
		}
	}
	n.ledger.NoteApplied(index)
	return nil
}

// replayFinal rebuilds a lost or outdated tree up to the last entry that the ledger marks as committed. Otherwise
// the node would only know the genesis keys, and would reject a leader that has rotated its key since.
func (n *Node) replayFinal(st *fsm.Machine) error {
	index, _ := n.tree.Applied()
	floor := n.ledger.Floor()
	if index >= floor {
		return nil
	}
	n.log.Info("replaying the ledger into the tree", "applied", index, "final", floor)
	return n.replay(st, index+1, floor)
}

// replay applies committed ledger entries while Raft is not running.
func (n *Node) replay(st *fsm.Machine, from, to uint64) error {
	err := datadir.Replay(n.ledger, from, to, func(chunk []*raft.Log) error {
		return log.Guard(func() error { _, err := st.Take(chunk); return err })
	})
	if err != nil {
		return fmt.Errorf("replay the ledger up to entry %d: %w", to, err)
	}
	n.ledger.NoteApplied(to)
	return nil
}

// open validates the data directory, then loads the databases, policies and keys.
func (n *Node) open(cfg Config, watchdog *disk.Watchdog) error {
	if err := datadir.ClearUnfinished(n.dir); err != nil {
		return err
	}
	if err := datadir.RefuseForgotten(n.cluster, n.id, n.origin); err != nil {
		return err
	}
	if err := durable.MkdirAll(n.dir, 0o700); err != nil {
		return fault.New("data_dir", n.dir, "cannot create the data directory").Because(err)
	}
	if err := datadir.RefuseDamaged(n.dir); err != nil {
		return err
	}
	if err := n.detectLoss(cfg.Dial); err != nil {
		return err
	}
	if err := n.mayRun(); err != nil {
		return err
	}
	if err := n.openStores(cfg.MaxSize, watchdog); err != nil {
		return err
	}
	// bbolt syncs the contents of a new file but not its directory entry.
	if err := durable.SyncDir(n.dir); err != nil {
		return fault.New("data_dir", n.dir, "the data directory cannot be synced").Because(err)
	}
	trusted, err := n.trustedPolicy()
	if err != nil {
		return err
	}
	n.registry = registry.New(registry.Config{
		ID: n.id, Origin: n.origin, Founding: n.founding, Predecessor: n.predecessor, Trusted: trusted,
		State: n.state, Heads: n.heads, Log: n.log, Now: n.now,
	})
	view := n.tree.View()
	if view != nil {
		defer view.Release()
	}
	if err := n.registry.LoadPolicies(view); err != nil {
		return err
	}
	n.keys, err = keyring.Open(keyring.Config{
		ID: n.id, Origin: n.origin, Cluster: n.cluster, Now: n.now, Registered: n.registry.Self,
		Outdated: func() bool { return n.rejoining.Load() && (n.rejoiner == nil || n.rejoiner.Err() != nil) },
	}, cfg.Passphrase)
	if errors.Is(err, registry.ErrRemoved) {
		n.forgetDocuments()
	}
	return err
}
