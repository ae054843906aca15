package datadir

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// AuditOptions supplies external evidence with which Audit compares the data.
type AuditOptions struct {
	Policy     *verify.Policy // nil to use the policy in the log
	Checkpoint []byte         // optional checkpoint that the tree must contain
	Elsewhere  []Elsewhere    // peers' checkpoints, which may be ahead of the tree
	Now        time.Time
	Progress   func(done, total uint64) // may be nil
	// Temp is a scratch directory, or empty for the default. It needs free space of about a quarter of the ledger's
	// size.
	Temp string
}

// AuditReport is the result of an audit. Wrong is empty if the audit passed.
type AuditReport struct {
	Origin    string   `json:"origin"`
	Entries   uint64   `json:"ledger_entries"`
	Size      uint64   `json:"tree_size"`
	Root      string   `json:"root"`
	Records   uint64   `json:"records"`
	Seals     uint64   `json:"seals"`
	Skipped   uint64   `json:"skipped"` // number of ledger records that the state machine rejected
	Histories int      `json:"histories"`
	Heads     int      `json:"heads"` // cosigned checkpoints compared with the tree
	Quorum    bool     `json:"quorum"`
	Held      []Held   `json:"held_against"`       // peers' checkpoints that agree with the tree
	SetBack   string   `json:"set_back,omitempty"` // set by the caller if the data is known to be stale
	FirstLeaf *uint64  `json:"first_wrong_leaf,omitempty"`
	Wrong     []string `json:"wrong"`

	Documents *DocumentReport `json:"documents,omitempty"` // set only by Restore
}

// auditChunk is how many ledger entries are replayed in one transaction.
const auditChunk = 32

// audit is one run of Audit.
type audit struct {
	opt        AuditOptions
	dir        string
	rep        *AuditReport
	ledger     *store.Store
	kept       *log.Log  // the stored tree.db; nil if it cannot be opened
	storedView *log.View // latest view of the stored tree
	replay     *log.Log  // the tree rebuilt from the ledger
	state      *fsm.Machine
	subjects   map[string]bool
}

// Audit replays the ledger of a data directory that is not in use. It verifies every signature and write right,
// recomputes every leaf, root, seal and history, and compares them with the stored data. Findings, including the
// first incorrect leaf, are in the report; an error means that the audit could not run.
func Audit(ctx context.Context, dir string, opt AuditOptions) (*AuditReport, error) {
	a := &audit{opt: opt, dir: dir, rep: &AuditReport{Wrong: []string{}, Held: []Held{}}, subjects: map[string]bool{}}
	defer a.close()
	if err := hasLedger(dir); err != nil {
		return nil, err
	}
	var err error
	if a.ledger, err = store.Open(filepath.Join(dir, LedgerFile), store.Config{ReadOnly: true}); err != nil {
		if fault.Code(err) == "data_in_use" {
			return nil, err
		}
		a.addProblem("raft.db: %v", err)
		return a.rep, nil
	}
	if a.kept, err = log.Open(filepath.Join(dir, TreeFile), log.Config{ReadOnly: true, Ledger: fsm.LedgerNotes{Store: a.ledger}}); err != nil {
		a.kept = nil
		a.addProblem("tree.db: %v", err)
	}
	if err := a.findOrigin(); err != nil {
		a.addProblem("%v", err)
		return a.rep, nil
	}
	tmp, err := os.MkdirTemp(a.opt.Temp, ".milepost-audit-")
	if err != nil {
		return nil, fmt.Errorf("create a scratch directory: %w", err)
	}
	defer os.RemoveAll(tmp)
	if a.replay, err = log.Open(filepath.Join(tmp, TreeFile), log.Config{Origin: a.rep.Origin, Ledger: fsm.LedgerNotes{Store: a.ledger}}); err != nil {
		return nil, err
	}
	if a.state, err = fsm.Open(a.replay, a.rep.Origin); err != nil {
		return nil, err
	}
	if err := a.run(ctx); err != nil {
		return nil, err
	}
	if a.rep.FirstLeaf == nil {
		return a.rep, a.compare()
	}
	return a.rep, nil
}

func (a *audit) addProblem(format string, args ...any) {
	a.rep.Wrong = append(a.rep.Wrong, fmt.Sprintf(format, args...))
}

func (a *audit) close() {
	if a.storedView != nil {
		a.storedView.Release()
	}
	for _, l := range []*log.Log{a.kept, a.replay} {
		if l != nil {
			l.Close()
		}
	}
	if a.ledger != nil {
		a.ledger.Close()
	}
}

// findOrigin reads the origin from the ledger and compares it with the tree and the policy.
func (a *audit) findOrigin() error {
	origins, err := originsOf(a.ledger)
	if err != nil {
		return err
	}
	origin := origins[len(origins)-1]
	if a.kept != nil && (slices.Contains(origins, a.kept.Origin()) || replayingPredecessor(a.kept, origin)) {
		origin = a.kept.Origin()
	}
	a.rep.Origin = origin
	switch {
	case a.kept != nil && a.kept.Origin() != origin:
		return fmt.Errorf("raft.db belongs to the log %s, but tree.db belongs to %s", origin, a.kept.Origin())
	case a.opt.Policy != nil && a.opt.Policy.Origin() != origin:
		return fmt.Errorf("the data belongs to the log %s, but the policy belongs to %s", origin, a.opt.Policy.Origin())
	}
	return nil
}

// replayingPredecessor reports whether the tree of a recovered log is still replaying the predecessor log with the
// given origin, and has therefore not reached its own genesis yet.
func replayingPredecessor(tree *log.Log, origin string) bool {
	v := tree.View()
	if v == nil {
		return false
	}
	defer v.Release()
	return v.Seal.Origin == origin && origin != tree.Origin()
}

// run replays the ledger up to the stored tree's position, comparing leaves as it goes.
func (a *audit) run(ctx context.Context) error {
	end, err := a.ledger.LastIndex()
	if err != nil {
		return err
	}
	if a.kept != nil {
		applied, _ := a.kept.Applied()
		if applied > end {
			a.addProblem("tree.db has applied ledger entry %d, but raft.db ends with %d", applied, end)
		} else {
			end = applied // later entries may not be committed
		}
		a.storedView = a.kept.View()
	}
	var chunk []*raft.Log
	flush := func() error {
		if len(chunk) == 0 {
			return nil
		}
		results, err := a.state.Take(chunk)
		if err != nil {
			return err
		}
		a.leaves(chunk, results)
		a.rep.Entries = chunk[len(chunk)-1].Index
		chunk = chunk[:0]
		if a.opt.Progress != nil {
			a.opt.Progress(a.rep.Entries, end)
		}
		return ctx.Err()
	}
	for i := uint64(1); i <= end && a.rep.FirstLeaf == nil; i++ {
		e, err := a.ledger.Entry(i)
		if err != nil {
			a.addProblem("ledger entry %d cannot be read: %v", i, err)
			break
		}
		if e.Type != raft.LogCommand {
			continue
		}
		if _, err := fsm.DecodeBatch(e.Data); err != nil {
			a.addProblem("ledger entry %d: %v", i, err)
			break
		}
		if chunk = append(chunk, e); len(chunk) == auditChunk {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	if a.rep.FirstLeaf != nil {
		return nil
	}
	return flush()
}

// leaves adds the results of replaying a chunk of ledger entries to the report, and compares the replayed leaves
// with the stored tree.
func (a *audit) leaves(chunk []*raft.Log, results []any) {
	refused := map[uint64]string{}  // maps a ledger index to the reason for the first refusal in that entry
	barred := map[[32]byte]string{} // maps the leaf hash of each refused record to the reason
	for i, res := range results {
		b, _ := fsm.DecodeBatch(chunk[i].Data)
		for pos, o := range res.(*fsm.BatchResult).Records {
			switch {
			case o.Err != nil:
				a.rep.Skipped++
				why := fmt.Sprintf("record %d of ledger entry %d is not allowed on the log: %v", pos, chunk[i].Index, o.Err)
				barred[o.Hash] = why
				if refused[chunk[i].Index] == "" {
					refused[chunk[i].Index] = why
				}
			case !o.Present:
				a.rep.Records++
				if r, err := record.Open(b.Notes[pos]); err == nil {
					for _, s := range r.Subjects {
						a.subjects[s] = true
					}
				}
			}
		}
		if res.(*fsm.BatchResult).Size > 0 {
			a.rep.Seals++
		}
	}
	made := a.replay.View()
	if made == nil {
		return
	}
	defer made.Release()
	if a.storedView == nil {
		return
	}
	for i := a.rep.Size; i < made.Size; i++ {
		want, err := made.LeafHash(i)
		var have [32]byte
		if err == nil {
			have, err = a.storedView.LeafHash(i)
		}
		if err == nil && want == have {
			continue
		}
		at, pos, seal, perr := made.Place(i)
		what := "seal"
		if !seal {
			what = "record"
			if leaf, err := made.Leaf(i); err == nil {
				if r, err := record.Open(leaf); err == nil {
					what = fmt.Sprintf("%s by %s, id %s", r.Type, r.Author, r.ID)
				}
			}
		}
		leaf := i
		a.rep.FirstLeaf = &leaf
		if perr == nil {
			what += fmt.Sprintf(", position %d of ledger entry %d", pos, at)
		}
		a.addProblem("leaf %d is wrong: the ledger gives %s with leaf hash %s, tree.db has %s", i, what, verify.Hex(want), verify.Hex(have))
		if why := cmp.Or(barred[have], refused[at]); why != "" {
			a.addProblem("%s", why)
		}
		return
	}
	a.rep.Size, a.rep.Root = made.Size, verify.Hex(made.Root)
}

// compare checks the rest of the stored data against the replay, after all leaves have matched.
func (a *audit) compare() error {
	made := a.replay.View()
	if made == nil {
		a.addProblem("the ledger gives an empty tree")
		return nil
	}
	defer made.Release()
	a.rep.Size, a.rep.Root, a.rep.Histories = made.Size, verify.Hex(made.Root), len(a.subjects)
	if v := a.storedView; v != nil {
		if v.Size != made.Size || v.Root != made.Root {
			a.addProblem("the ledger gives tree size %d, root %s; tree.db has %d, %s", made.Size, verify.Hex(made.Root), v.Size, verify.Hex(v.Root))
		}
		if err := a.histories(made, v); err != nil {
			return err
		}
		for _, prefix := range []string{fsm.AuthorityState, fsm.CaseState, fsm.TargetState, fsm.GrantedState, fsm.GrantsState, fsm.ShareState} {
			if err := a.states(prefix); err != nil {
				return err
			}
		}
	}
	if err := a.heads(made); err != nil {
		return err
	}
	heads := a.opt.Elsewhere
	if a.opt.Checkpoint != nil {
		const supplied = "the supplied checkpoint"
		before := len(a.rep.Wrong)
		if a.head(made, supplied, a.opt.Checkpoint); len(a.rep.Wrong) == before {
			heads = append(heads, Elsewhere{supplied, a.opt.Checkpoint})
		}
	}
	var err error
	a.rep.Held, err = compareWithPeers(made, a.rep.Origin, heads, a.opt.Policy, a.opt.Now, func(err error) { a.addProblem("%v", err) })
	return err
}

func (a *audit) histories(made, kept *log.View) error {
	var subjects []string
	for s := range a.subjects {
		subjects = append(subjects, s)
	}
	sort.Strings(subjects)
	for _, s := range subjects {
		want, err := made.History(s)
		if err != nil {
			return err
		}
		have, err := kept.History(s)
		if err != nil {
			a.addProblem("the history of %s in tree.db cannot be read: %v", s, err)
			continue
		}
		if len(want) != len(have) {
			a.addProblem("the history of %s has %d records, tree.db lists %d", s, len(want), len(have))
			continue
		}
		for i := range want {
			if want[i] != have[i] {
				a.addProblem("entry %d of the history of %s is wrong in tree.db", i, s)
				break
			}
		}
	}
	return nil
}

// states compares the stored and replayed state under a key prefix.
func (a *audit) states(prefix string) error {
	kept := map[string]string{}
	err := a.kept.States(prefix, func(key string, value []byte) error {
		kept[key] = string(value)
		return nil
	})
	if err != nil {
		return err
	}
	err = a.replay.States(prefix, func(key string, value []byte) error {
		if kept[key] != string(value) {
			a.addProblem("the state of %s in tree.db does not match the ledger", strings.TrimPrefix(key, fsm.AuthorityState))
		}
		delete(kept, key)
		return nil
	})
	for _, key := range slices.Sorted(maps.Keys(kept)) {
		a.addProblem("the state of %s in tree.db has no source in the ledger", strings.TrimPrefix(key, fsm.AuthorityState))
	}
	return err
}
