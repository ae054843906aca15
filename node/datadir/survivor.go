package datadir

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Survivor describes one node's copy of a log, from which a successor log can be created.
type Survivor struct {
	Origin    string
	Size      uint64 // tree size; the last leaf is a seal
	Root      [32]byte
	SealTime  int64  // ms since 1970 UTC
	Published uint64 // size of the node's published checkpoint
	Beyond    int    // number of ledger records that are not known to be committed

	governance []placedRecord
	rules      jcs.Value // the current rules
	auth       *verify.Authority
}

type placedRecord struct {
	*record.Record
	at verify.Place
}

// ReadSurvivor audits a stopped node's data directory and loads the state needed to create a successor. Codes:
// recover_wrong, recovered, and any from Audit.
func ReadSurvivor(ctx context.Context, dir string, now time.Time, progress func(done, total uint64)) (*Survivor, error) {
	if err := RefuseRecovered(dir, ""); err != nil {
		return nil, err
	}
	rep, err := Audit(ctx, dir, AuditOptions{Now: now, Progress: progress, Temp: filepath.Dir(filepath.Clean(dir))})
	if err != nil {
		return nil, err
	}
	if len(rep.Wrong) > 0 {
		return nil, fault.New("recover_wrong", dir, "the data failed its audit: "+strings.Join(rep.Wrong, "; ")).
			WithHint("use another node's data; if there is none, `milepost node check` and `milepost node rebuild` may repair this copy")
	}
	s := &Survivor{}
	err = s.open(dir, func(ledger *store.Store, view *log.View) error { return s.read(dir, ledger, view) })
	if err != nil {
		return nil, err
	}
	return s, nil
}

// open opens a data directory read-only and calls fn with its latest view.
func (s *Survivor) open(dir string, fn func(*store.Store, *log.View) error) (err error) {
	ledger, err := store.Open(filepath.Join(dir, LedgerFile), store.Config{ReadOnly: true})
	if err != nil {
		return err
	}
	defer ledger.Close()
	tree, err := log.Open(filepath.Join(dir, TreeFile), log.Config{ReadOnly: true, Ledger: fsm.LedgerNotes{Store: ledger}})
	if err != nil {
		return err
	}
	defer tree.Close()
	s.Origin = tree.Origin()
	view := tree.View()
	if view == nil {
		return fault.New("ledger_empty", dir, "the node has no records")
	}
	defer view.Release()
	return fn(ledger, view)
}

func (s *Survivor) read(dir string, ledger *store.Store, view *log.View) error {
	s.Size, s.Root, s.SealTime = view.Size, view.Root, view.Seal.Time
	var err error
	if s.Published, _, err = eachStoredHead(dir, func(uint64, [32]byte) error { return nil }); err != nil {
		return err
	}
	// Ignore a checkpoint that is ahead of the stored tree, because the node never sent its cosignature for that
	// size.
	s.Published = min(s.Published, s.Size)
	applied, _, err := view.Applied()
	if err != nil {
		return err
	}
	last, err := ledger.LastIndex()
	if err != nil {
		return err
	}
	for i := applied + 1; i <= last; i++ {
		if notes, err := (fsm.LedgerNotes{Store: ledger}).Notes(i); err == nil {
			s.Beyond += len(notes)
		}
	}
	err = fsm.EachRecord(view, record.Governance, func(e verify.Entry, r *record.Record) error {
		s.governance = append(s.governance, placedRecord{r, verify.Place{Index: e.Index, Time: e.Time}})
		switch r.Type {
		case rectype.LogGenesis:
			s.rules = r.Body.Get("rules")
		case rectype.RulesPublished:
			s.rules = jcs.Make(slices.DeleteFunc(slices.Clone(r.Body.Obj), func(f jcs.Field) bool { return f.Name == "prev" })...)
		}
		return nil
	})
	if err != nil {
		return err
	}
	s.auth, err = s.replay(s.Origin)
	return err
}

// replay rebuilds the governance state from the governance history. The given origin is the origin of either this
// log or its successor.
func (s *Survivor) replay(origin string) (*verify.Authority, error) {
	auth := verify.NewSuccessor(origin)
	for _, r := range s.governance {
		if err := auth.Check(r.Record, r.at, certs.VerifyEd25519); err != nil {
			return nil, fmt.Errorf("the governance history at log index %d: %w", r.at.Index, err)
		}
		auth.Apply(r.Record, r.at)
	}
	return auth, nil
}

// Founding is like FoundingWith, but adds no governors and changes no keys.
func (s *Survivor) Founding(c *cluster.Cluster) (founding jcs.Value, origin string, err error) {
	return s.FoundingWith(c, nil)
}

// FoundingWith determines the successor's governors, and therefore its origin. The cluster file lists the governors.
// A governor who sent a request gets the key in that request; the others retain their existing keys.
func (s *Survivor) FoundingWith(c *cluster.Cluster, requests []*cluster.Request) (founding jcs.Value, origin string, err error) {
	if next := s.auth.Governance.Closed; next != "" {
		return founding, "", fault.New("log_closed", "", "this log is closed and may continue as "+next+" only")
	}
	var governors []*cluster.Request
	for _, g := range s.auth.Governance.Governors {
		governors = append(governors, &cluster.Request{Kind: cluster.AskGovernor, Name: g.Name, Keys: []cluster.RequestKey{{Use: keyfile.UseGovernor, Public: g.Key.VKey}}})
	}
	for _, q := range requests {
		if q.Kind == cluster.AskGovernor {
			governors = append(governors, q) // a later entry for the same name takes precedence
		}
	}
	founding, origin, err = cluster.NewFounding(c, governors)
	if fault.Code(err) == "request_missing" {
		return founding, "", fault.New("config", "governors.names", "some of these names are not governors of the log").Because(err).
			WithHint("the governors are " + strings.Join(s.governors(), ", ") + "; list those who can still sign. A new governor sends a request: `milepost member request governor NAME`")
	}
	return founding, origin, err
}

func (s *Survivor) governors() (names []string) {
	for _, g := range s.auth.Governance.Governors {
		names = append(names, g.Name)
	}
	return names
}

// Genesis drafts the successor's genesis. All of the successor's governors must sign it, and so must enough of the
// previous governors to reach the previous threshold. The seed is the node that starts with the survivor's data.
func (s *Survivor) Genesis(c *cluster.Cluster, founding jcs.Value, seed string, requests []*cluster.Request, now time.Time) (*record.Proposal, error) {
	if _, err := c.Node(seed); err != nil {
		return nil, err
	}
	keys := map[string]string{}
	for _, v := range founding.Get("governors").List {
		keys[v.Get("name").Str] = v.Get("key").Str
	}
	lacking := s.auth.Governance.Threshold // signatures still needed from previous governors
	for _, old := range s.auth.Governance.Governors {
		if keys[old.Name] == old.Key.VKey {
			lacking--
		}
	}
	for _, old := range s.auth.Governance.Governors {
		if lacking > 0 && keys[old.Name] == "" {
			keys[old.Name], lacking = old.Key.VKey, lacking-1
		}
	}
	first, err := cluster.Succession(c, founding, requests, keys, now, func(body jcs.Value) jcs.Value {
		return s.extend(body).With("seed", jcs.Text(seed))
	})
	if err != nil {
		return nil, err
	}
	if err := s.Check(first, now); err != nil {
		return nil, err
	}
	for _, n := range c.Nodes { // includes the nodes that the genesis has no space for
		if previous := s.auth.Governance; previous.Nodes[n.ID] != nil || previous.Gone(n.ID) {
			return nil, fault.New("node_exists", "node "+n.ID, "the previous log had a node with this ID").
				WithHint("give every node of the new log an unused ID")
		}
	}
	return &record.Proposal{Records: []*record.Proposed{first}}, nil
}

// extend adds the predecessor's details to the body of the genesis.
func (s *Survivor) extend(body jcs.Value) jcs.Value {
	return body.With("feature_level", jcs.Number(s.auth.Governance.Level)).
		With("predecessor", jcs.Make(jcs.Field{Name: "origin", Value: jcs.Text(s.Origin)},
			jcs.Field{Name: "root", Value: jcs.Text(verify.Hex(s.Root))}, jcs.Field{Name: "size", Value: jcs.Number(int64(s.Size))})).
		With("prev", jcs.Text(s.auth.Governance.Last)).
		With("rules", s.rules.With("version", jcs.Number(s.auth.Governance.Rules.Version+1)))
}

// Check returns an error unless a draft genesis would start a valid successor log once it is fully signed. It does
// not verify signatures, because record.Proposal has already verified the signatures collected so far.
func (s *Survivor) Check(draft *record.Proposed, now time.Time) error {
	r := draft.AsIfSigned()
	p := verify.PredecessorOf(r)
	if p == nil {
		return fault.New("predecessor", "", "the genesis names no predecessor log")
	}
	auth, err := s.replay(r.Origin)
	if err != nil {
		return err
	}
	if err := auth.Check(r, verify.Place{Index: s.Size, Time: now.UnixMilli()}, func(_, _, _ []byte) bool { return true }); err != nil {
		return err
	}
	return p.CheckRoot(s.Root)
}
