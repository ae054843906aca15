package election

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
)

// newGuard returns the guard of voter "a", with an empty ledger, in a cluster where two of three nodes must cosign.
func newGuard(t *testing.T) *Guard {
	dir := t.TempDir()
	ledger, err := store.Open(filepath.Join(dir, "raft.db"), store.Config{})
	if err != nil {
		t.Fatal(err)
	}
	logger := slog.New(slog.DiscardHandler)
	life := lifecycle.New(logger, func(context.Context) {})
	t.Cleanup(func() {
		life.Cancel()
		life.Wait()
		ledger.Close()
	})
	return New(Config{
		ID: "a", Origin: "example", MarkPath: filepath.Join(dir, "reached"), Ledger: ledger, Life: life, Log: logger,
		Applied:     func() (uint64, uint64) { return 0, 0 },
		CommitIndex: func() uint64 { return 0 },
		Servers:     func() []raft.Server { return []raft.Server{{ID: "a"}, {ID: "b"}, {ID: "c"}} },
		Quorums:     func() []Quorum { return []Quorum{{Cosigners: []string{"a", "b", "c"}, Needed: 2}} },
		Peers:       func() []string { return []string{"b", "c"} },
		OnTerm:      func() {},
	})
}

func TestStaleNodeCampaignsOnlyAfterCatchingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // lets pooled goroutines exit
		g := newGuard(t)
		defer g.cfg.Life.Cancel()
		lost := setback.Place{Term: 3, Index: 1}
		g.raiseMark(setback.Mark{Term: 3, Reached: lost})
		g.cfg.Query = func(context.Context, string) (*setback.Reach, bool) {
			return &setback.Reach{Term: 3, Applied: lost, Stored: lost}, false
		}
		if err := g.Reset(); err != nil {
			t.Fatal(err)
		}
		g.cfg.Life.Run(g.Survey)
		time.Sleep(time.Minute)
		if err := g.StaleDataError(); g.MayCampaign() || fault.Code(err) != "set_back" {
			t.Fatalf("before catching up: MayCampaign = %v, error = %v", g.MayCampaign(), err)
		}
		if err := g.cfg.Ledger.StoreLog(&raft.Log{Index: 1, Term: 3, Type: raft.LogNoop}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if err := g.StaleDataError(); !g.MayCampaign() || err != nil {
			t.Errorf("after catching up: MayCampaign = %v, error = %v", g.MayCampaign(), err)
		}
		if g.CheckCampaign(3) == nil || g.CheckCampaign(4) != nil {
			t.Error("the node must campaign only in terms after 3, in which it may have voted")
		}
	})
}

// The guard intercepts exactly the requests that violate its bounds.
func TestGuardInterceptsVotes(t *testing.T) {
	t.Parallel()
	g := newGuard(t)
	vote := func(term, lastTerm, last uint64) any {
		return &raft.RequestVoteRequest{Term: term, LastLogTerm: lastTerm, LastLogIndex: last}
	}
	before := func(term, lastTerm, last uint64) any {
		return &raft.RequestPreVoteRequest{Term: term, LastLogTerm: lastTerm, LastLogIndex: last}
	}
	entries := func(term uint64) any { return &raft.AppendEntriesRequest{Term: term} }
	bounds := &setback.Bounds{Floor: setback.Place{Term: 4, Index: 100}, Bar: 6}
	for _, s := range []struct {
		name    string
		bounds  *setback.Bounds
		message any
		held    bool
	}{
		{"a vote during the survey", nil, vote(9, 9, 900), true},
		{"a pre-vote during the survey", nil, before(9, 9, 900), true},
		{"entries during the survey", nil, entries(1), false},
		{"a leadership transfer during the survey", nil, &raft.TimeoutNowRequest{}, true},
		{"a vote for a candidate with all entries", bounds, vote(7, 4, 100), false},
		{"a vote for an older term's long log", bounds, vote(7, 3, 900), true},
		{"a vote for a candidate that lacks one entry", bounds, vote(7, 4, 99), true},
		{"a vote in a term in which it may have voted", bounds, vote(6, 5, 200), true},
		{"a pre-vote in such a term", bounds, before(6, 5, 200), false},
		{"a pre-vote for a candidate that lacks one entry", bounds, before(7, 4, 99), true},
		{"entries from a previous leader", bounds, entries(5), true},
		{"entries from the current leader", bounds, entries(6), false},
		{"a leadership transfer before catching up", &setback.Bounds{Floor: setback.Place{Term: 1 << 40}}, &raft.TimeoutNowRequest{}, true},
		{"leadership", &setback.Bounds{}, &raft.TimeoutNowRequest{}, false},
	} {
		g.bounds = s.bounds
		resp, err, held := g.Intercept(s.message)
		if held != s.held {
			t.Errorf("%s: intercepted = %v", s.name, held)
		}
		switch r := resp.(type) {
		case *raft.RequestVoteResponse:
			if r.Granted {
				t.Errorf("%s is granted", s.name)
			}
		case *raft.RequestPreVoteResponse:
			if r.Granted {
				t.Errorf("%s is granted", s.name)
			}
		case *raft.AppendEntriesResponse:
			if r.Success || r.Term != 6 {
				t.Errorf("%s: %+v", s.name, r)
			}
		default:
			if held && err == nil {
				t.Errorf("%s received no response", s.name)
			}
		}
	}
}
