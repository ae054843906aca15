package node

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/disk"
	"github.com/milepost-log/milepost/internal/node/keyring"
	"github.com/milepost-log/milepost/internal/node/registry"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
)

// checkMetaPages warns when a database has one broken meta page: it is then opened
// as of one transaction earlier, if the broken page was the newer one.
//
// It only warns, for what it sees may be two things. Either power failed while
// the page was being written: then nobody was told of that transaction, and to
// go back is right. (The 64 bytes with the checksum are in one sector, so that
// few disks can leave them half written; but to refuse would make a power
// failure of all nodes at once the end of the cluster.) Or the disk has lost
// what was synced: then raft.db may have forgotten its newest entries or its
// vote, like a node restored from a copy, and should be replaced. tree.db
// takes the entries in again. heads.db forgets the newest cosignature, and no
// more comes of that than of its loss: the node signs at each size only what
// its own tree gives there, and that can't go back, for a ledger that is
// shorter than its tree is refused (ledger_short).
func (n *Node) checkMetaPages() {
	for _, name := range datadir.Databases {
		err := store.CheckMetas(filepath.Join(n.dir, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			n.log.Warn("a database has a broken meta page and may be one transaction behind", "file", name, "err", err)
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
	n.tree, err = log.Open(filepath.Join(n.dir, datadir.TreeFile), log.Config{Origin: n.origin, Ledger: fsm.LedgerNotes{Store: n.ledger}, MaxSize: maxSize, Journal: true})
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
		st.Auth = verify.NewAuthority(n.origin) // nothing comes before its genesis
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

// checkLedger refuses a raft.db that tree.db was not made from.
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
		return fault.New("ledger_short", n.dir, fmt.Sprintf("the ledger holds entries %d to %d, the tree has taken %d", first, last, index)).
			WithHint("raft.db is older than tree.db: put the right one back, or replace the node: docs/operations.md")
	}
	foreign := fault.New("ledger_foreign", n.dir, fmt.Sprintf("entry %d of the ledger is not the one that the tree has taken", index)).
		WithHint("raft.db is not the one that tree.db was made from: put the right one back, or replace the node: docs/operations.md")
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
		// The last record before the newest seal: its bytes are the ledger's,
		// its hash is the tree's.
		if _, err := v.Leaf(v.Size - 2); err != nil {
			if fault.Code(err) == "ledger_corrupt" {
				return err // damage, of the right ledger
			}
			return foreign.Because(err)
		}
	}
	n.ledger.NoteApplied(index)
	return nil
}

// replayFinal brings a tree that was lost up to what the ledger alone knows to
// be final. Without it the node would know the keys of the founding only, and
// refuse a leader that has exchanged its own since: the one to tell it the
// rest.
func (n *Node) replayFinal(st *fsm.Machine) error {
	index, _ := n.tree.Applied()
	floor := n.ledger.Floor()
	if index >= floor {
		return nil
	}
	n.log.Info("the tree is behind the ledger and catches up", "applied", index, "final", floor)
	err := datadir.Replay(n.ledger, index+1, floor, func(chunk []*raft.Log) error {
		return log.Guard(func() error { _, err := st.Take(chunk); return err })
	})
	if err != nil {
		return fmt.Errorf("take the ledger up to entry %d: %w", floor, err)
	}
	n.ledger.NoteApplied(floor)
	return nil
}

// open takes everything from disk that the node is made of.
func (n *Node) open(cfg Config, watchdog *disk.Watchdog) error {
	if err := datadir.ClearUnfinished(n.dir); err != nil {
		return err
	}
	if err := datadir.RefuseForgotten(n.cluster, n.id, n.origin); err != nil {
		return err
	}
	if err := durable.MkdirAll(n.dir, 0o700); err != nil {
		return fault.New("data_dir", n.dir, "the data directory cannot be made").Because(err)
	}
	if err := datadir.RefuseDamaged(n.dir); err != nil {
		return err
	}
	if err := n.mayRun(); err != nil {
		return err
	}
	if err := n.openStores(cfg.MaxSize, watchdog); err != nil {
		return err
	}
	// BoltDB syncs what is in a new file, and not that there is one.
	if err := durable.SyncDir(n.dir); err != nil {
		return fault.New("data_dir", n.dir, "the data directory cannot be synced").Because(err)
	}
	n.registry = registry.New(registry.Config{
		ID: n.id, Origin: n.origin, Founding: n.founding, Predecessor: n.predecessor,
		State: n.state, Heads: n.heads, Log: n.log, Now: n.now,
	})
	view := n.tree.View()
	if view != nil {
		defer view.Release()
	}
	if err := n.registry.LoadPolicies(view); err != nil {
		return err
	}
	var err error
	n.keys, err = keyring.Open(keyring.Config{
		ID: n.id, Origin: n.origin, Cluster: n.cluster, Now: n.now, Registered: n.registry.Self,
	}, cfg.Passphrase)
	if errors.Is(err, registry.ErrRemoved) {
		n.forgetDocuments()
	}
	return err
}
