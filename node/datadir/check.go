package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
)

// CheckOptions configures Check.
type CheckOptions struct {
	Node     string                   // node ID for the report; defaults to the directory's name
	Progress func(done, total uint64) // reports progress in ledger entries; may be nil

	Elsewhere []Elsewhere // peers' checkpoints to compare with the tree
	Now       time.Time   // time at which those checkpoints are verified
}

// CheckReport is the result of a check. Damage is empty if the data is intact.
type CheckReport struct {
	Node      string   `json:"node"`
	Origin    string   `json:"origin"`
	Entries   uint64   `json:"ledger_entries"`
	Size      uint64   `json:"tree_size"`
	Root      string   `json:"root"`
	Records   uint64   `json:"records"`
	Seals     uint64   `json:"seals"`
	Histories int      `json:"histories"`
	Heads     int      `json:"heads"`
	Held      []Held   `json:"held_against"`       // peers' checkpoints that agree with the tree
	SetBack   string   `json:"set_back,omitempty"` // set by the caller if the data is known to be stale
	Damage    []Damage `json:"damage"`
}

// maxDamage limits the number of findings in a report.
const maxDamage = 1000

// Check detects corruption in the databases of a stopped node or a backup, by recomputing all derived data. Unlike
// Audit, it does not verify that records are authorised. An error means that the check could not run (codes
// data_dir, data_in_use).
func Check(ctx context.Context, dir string, opt CheckOptions) (*CheckReport, error) {
	if opt.Node == "" {
		opt.Node = filepath.Base(dir)
	}
	k := &checker{opt: opt, dir: dir, rep: &CheckReport{Node: opt.Node, Held: []Held{}, Damage: []Damage{}}, sound: map[string]bool{}}
	defer k.close()
	if err := hasLedger(dir); err != nil {
		return nil, err
	}
	// Check the pages first, because bbolt can crash on a structurally corrupt file.
	for _, name := range []string{LedgerFile, TreeFile, heads.File} {
		if err := k.pages(name); err != nil {
			return nil, err
		}
	}
	return k.rep, k.run(ctx)
}

// hasLedger fails with the code data_dir if the ledger is missing, or if the process lacks permission to read a
// database. It runs first, because the later checks would misreport either problem as corruption.
func hasLedger(dir string) error {
	for _, name := range Databases {
		f, err := os.Open(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrPermission) {
			return fault.New("data_dir", dir, "permission to read some files is missing").Because(err)
		}
		f.Close()
		if name == LedgerFile && err != nil {
			return fault.New("data_dir", dir, "the directory has no raft.db").WithHint("specify a node's data directory")
		}
	}
	return nil
}

type checker struct {
	opt   CheckOptions
	dir   string
	rep   *CheckReport
	sound map[string]bool // files with a valid page structure
	ends  []func() error
}

func (k *checker) close() {
	for i := len(k.ends) - 1; i >= 0; i-- {
		k.ends[i]()
	}
}

func (k *checker) found(d Damage) {
	if len(k.rep.Damage) < maxDamage {
		k.rep.Damage = append(k.rep.Damage, d)
	}
}

func (k *checker) bad(file string, err error) {
	k.found(Damage{Node: k.opt.Node, File: file, What: err.Error()})
}

// pages locks a file against writers for the rest of the check, and verifies its page structure.
func (k *checker) pages(name string) error {
	path := filepath.Join(k.dir, name)
	if _, err := os.Stat(path); err != nil {
		k.bad(name, errors.New("the file is missing"))
		return nil
	}
	release, err := store.Hold(path)
	if fault.Code(err) == "data_in_use" {
		return err
	}
	if err != nil {
		k.bad(name, err)
		return nil
	}
	k.ends = append(k.ends, release)
	if err := store.CheckPages(path); err != nil {
		k.bad(name, err)
		return nil
	}
	k.sound[name] = true
	return nil
}

func (k *checker) run(ctx context.Context) error {
	if !k.sound[LedgerFile] {
		return nil
	}
	ledger, err := store.Open(filepath.Join(k.dir, LedgerFile), store.Config{ReadOnly: true, Lenient: true})
	if err != nil {
		k.bad(LedgerFile, err)
		return nil
	}
	k.ends = append(k.ends, ledger.Close)
	var view *log.View
	var origin string
	if k.sound[TreeFile] {
		tree, err := log.Open(filepath.Join(k.dir, TreeFile), log.Config{ReadOnly: true, Ledger: fsm.LedgerNotes{Store: ledger}})
		if err != nil {
			k.bad(TreeFile, err)
		} else {
			k.ends = append(k.ends, tree.Close)
			origin = tree.Origin()
			view = tree.View()
		}
	}
	if view == nil {
		return k.entries(ctx, ledger, 1)
	}
	defer view.Release()
	k.rep.Origin, k.rep.Size, k.rep.Root = origin, view.Size, verify.Hex(view.Root)
	w := NewWalk(k.opt.Node, origin, ledger, k.found)
	defer w.Cases.Close()
	if err := k.tree(ctx, w, view); err != nil && !errors.Is(err, errWalkEnds) {
		return err
	}
	k.rep.Records, k.rep.Seals = w.records, w.seals
	if err := k.entries(ctx, ledger, w.entry); err != nil || !k.sound[heads.File] {
		return err
	}
	if slices.ContainsFunc(k.rep.Damage, func(d Damage) bool { return d.File == TreeFile }) {
		return nil // heads.db cannot be checked until the tree is rebuilt
	}
	if err := k.heads(view); err != nil || len(k.rep.Damage) > 0 {
		return err // corrupt data is not compared with peers
	}
	k.rep.Held, err = compareWithPeers(view, origin, k.opt.Elsewhere, nil, k.opt.Now, func(err error) { k.bad(TreeFile, err) })
	return err
}

// tree compares the tree with the ledger.
func (k *checker) tree(ctx context.Context, w *walk, view *log.View) error {
	const budget, histories = 4 << 20, 1000
	applied, _, err := view.Applied()
	if err != nil {
		w.badTree(err)
		return errWalkEnds
	}
	if last, _ := w.ledger.LastIndex(); last < applied {
		w.bad(Damage{File: LedgerFile}, "the ledger ends with entry %d, but the tree has applied %d", last, applied)
		return errWalkEnds
	}
	for done := false; !done; {
		if done, _, err = w.LedgerStep(view, budget); err != nil {
			return err
		}
		if k.opt.Progress != nil {
			k.opt.Progress(w.entry-1, applied)
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	for done := false; !done; {
		if done, err = w.HistoryStep(view, histories); err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	k.rep.Histories = w.histories
	return w.End(view)
}

// entries reads the ledger entries that the tree has not applied.
func (k *checker) entries(ctx context.Context, ledger *store.Store, from uint64) error {
	last, err := ledger.LastIndex()
	if err != nil {
		return err
	}
	for i := from; i <= last; i++ {
		if _, err := ledger.Entry(i); err != nil {
			k.found(Damage{Node: k.opt.Node, File: LedgerFile, Entry: i, What: err.Error()})
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	k.rep.Entries = last
	return nil
}

func (k *checker) heads(view *log.View) error {
	db, err := bolt.Open(filepath.Join(k.dir, heads.File), 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		k.bad(heads.File, fmt.Errorf("cannot open the file: %w", err))
		return nil
	}
	defer db.Close()
	w := &HeadWalk{Node: k.opt.Node, Found: k.found, still: true}
	for done := false; !done; {
		if done, err = w.Step(db, view, 10_000); err != nil {
			break // already reported
		}
	}
	k.rep.Heads = w.heads
	return nil
}
