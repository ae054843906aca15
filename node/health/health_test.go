package health

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

// views returns a healthy four-node cluster, modified by change.
func views(change func(map[string]*NodeView)) []NodeView {
	const origin = "milepost.example/demo/c4f7ac69fa28a875f3dc4ae683ca339ed7c9da9b"
	ids := []string{"lyon", "turin", "leeds", "mutual"}
	out := make([]NodeView, len(ids))
	byID := map[string]*NodeView{}
	for i, id := range ids {
		st := &client.Status{
			Node: id, Origin: origin, Role: "follower", Leader: "lyon", Term: 3, TreeSize: 120, Published: 120, AsOf: "2026-11-22T07:18:42Z",
			Quorum: 3, Cosigners: 4, Tolerates: 1, Version: "0.1.0", Level: 1, Supports: 1, Disk: client.Disk{Free: 12_300_000_000, Size: 50_000_000_000},
		}
		for _, other := range ids {
			if other != id {
				st.Peers = append(st.Peers, client.PeerStatus{Node: other, Votes: other != "mutual"})
			}
		}
		out[i] = NodeView{Node: id, State: "up", Status: st}
		byID[id] = &out[i]
	}
	byID["lyon"].Status.Role, byID["mutual"].Status.Role = "leader", "observer"
	if change != nil {
		change(byID)
	}
	return out
}

func down(v *NodeView, code, why string) {
	v.State, v.Status, v.Error = "unreachable", nil, &client.ErrorBody{Code: code, Error: why, Hint: "check that the node is running and that its address is correct"}
}

var then = time.Date(2026, 11, 22, 7, 20, 0, 0, time.UTC)

// The status screen renders both a healthy and a failing cluster.
func TestStatusScreen(t *testing.T) {
	t.Parallel()
	well := newOverview(views(nil), then)
	ill := newOverview(views(func(v map[string]*NodeView) {
		down(v["leeds"], "unreachable", "connection refused")
		v["turin"].Status.TreeSize, v["turin"].Clock = 12, -7.25
		v["turin"].Status.NotReady = []client.ErrorBody{{Code: "behind", Error: "this node's tree lacks 108 leaves that lyon has", Hint: "it catches up by itself"}}
		v["lyon"].Status.Published, v["lyon"].Status.TreeSize = 120_000, 120_000
		v["lyon"].Status.Silent = []client.Silence{
			{Node: "leeds", Since: "2026-11-22T07:10:00Z", Size: 120_000, Error: client.ErrorBody{Code: "unreachable", Error: "the node cannot be reached"}},
			{Node: "mutual", Since: "2026-11-22T07:12:00Z", Size: 120_000, Error: client.ErrorBody{Code: "root_mismatch", Error: "this node's own tree has another root at size 120000", Hint: "`milepost audit`"}},
		}
		v["mutual"].Status.Version = "0.2.0"
		v["mutual"].Status.Disk.Free = 900_000_000
		v["turin"].Status.Peers[0].Sighting = &client.Sighting{Error: &client.ErrorBody{Code: "unreachable", Error: "no answer came"}}
	}), then)
	nobody := newOverview(views(func(v map[string]*NodeView) {
		for _, v := range v {
			down(v, "unreachable", "no route to host")
		}
	}), then)
	got := well.Screen(100) + "----\n" + ill.Screen(100) + "----\n" + nobody.Screen(100) + "----\n" + well.row() + ill.row()
	const golden = "testdata/status.golden"
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Error(diff)
	}
	screens, _, _ := strings.Cut(got, well.row())
	for _, l := range strings.Split(screens, "\n") {
		if n := len([]rune(l)); n > 100 {
			t.Errorf("a line of %d columns: %s", n, l)
		}
	}
}

// Each problem produces exactly the expected findings, with the right code and node.
func TestStatusFindings(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(map[string]*NodeView)
		want   string
	}{
		"well":       {nil, ""},
		"small skew": {func(v map[string]*NodeView) { v["leeds"].Clock = 1.5 }, ""},
		"clock":      {func(v map[string]*NodeView) { v["leeds"].Clock = 3 }, "leeds:clock"},
		"all clocks off the caller's": {func(v map[string]*NodeView) {
			for _, v := range v {
				v.Clock = 4000
			}
		}, ""},
		"no leader": {func(v map[string]*NodeView) {
			for _, v := range v {
				v.Status.Leader, v.Status.Role = "", "candidate"
				v.Status.NotReady = []client.ErrorBody{{Code: "no_leader"}}
			}
		}, ":no_leader"},
		"observer down": {func(v map[string]*NodeView) { down(v["mutual"], "unreachable", "x") }, ":no_reserve mutual:unreachable"},
		"voter down":    {func(v map[string]*NodeView) { down(v["turin"], "wrong_server_key", "x") }, ":no_reserve turin:wrong_server_key"},
		"majority down": {func(v map[string]*NodeView) {
			down(v["turin"], "unreachable", "x")
			down(v["leeds"], "unreachable", "x")
		}, ":no_majority :no_quorum turin:unreachable leeds:unreachable"},
		"far behind":       {func(v map[string]*NodeView) { v["lyon"].Status.Published = 5000 }, "lyon:behind turin:behind leeds:behind mutual:behind"},
		"disk nearly full": {func(v map[string]*NodeView) { v["lyon"].Status.Disk.Free = 4_000_000_000 }, "lyon:disk"},
		"old version":      {func(v map[string]*NodeView) { v["lyon"].Status.Level = 2 }, "lyon:newer_needed"},
		"a node not upgraded": {func(v map[string]*NodeView) {
			for id, v := range v {
				if id != "turin" {
					v.Status.Supports = 2
				}
			}
		}, ":feature_level"},
		"a dishonest node": {func(v map[string]*NodeView) {
			for _, id := range []string{"lyon", "leeds"} {
				v[id].Status.Refused = []client.Refusal{{Node: "turin", Count: 2, Error: client.ErrorBody{Code: "root_mismatch"}}, {Node: "turin", Count: 1, Error: client.ErrorBody{Code: "old_size"}}, {Node: "turin", Count: 99, Error: client.ErrorBody{Code: "overloaded"}}}
			}
		}, "turin:root_mismatch turin:root_mismatch"},
		"a flood": {func(v map[string]*NodeView) {
			v["lyon"].Status.Refused = []client.Refusal{{Node: "turin", Count: 100, Error: client.ErrorBody{Code: "overloaded"}}}
		}, "turin:overloaded"},
		"a node's own report": {func(v map[string]*NodeView) {
			v["lyon"].Status.Warnings = []client.ErrorBody{{Code: "evidence", Error: "x"}}
		}, "lyon:evidence"},
		"no tolerance": {func(v map[string]*NodeView) { v["lyon"].Status.Tolerates = 0 }, ":tolerates_none"},
		"another log":  {func(v map[string]*NodeView) { v["turin"].Status.Origin = "else/1234" }, ":origin"},
		"silent": {func(v map[string]*NodeView) {
			v["lyon"].Status.Silent = []client.Silence{{Node: "turin", Error: client.ErrorBody{Code: "behind"}}}
		}, ":no_reserve turin:behind"},
		// A former leader's observations are ignored.
		"silent once": {func(v map[string]*NodeView) {
			v["leeds"].Status.Silent = []client.Silence{{Node: "turin", Error: client.ErrorBody{Code: "behind"}}}
		}, ""},
	} {
		o := newOverview(views(c.change), then)
		var got []string
		for _, f := range o.Findings {
			got = append(got, f.Node+":"+f.Code)
			if f.Says == "" {
				t.Errorf("%s: the finding %s has no text", name, f.Code)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, strings.Join(got, " "), c.want)
		}
	}
}

// The exit status is 0 while the log accepts records, 3 if one more failure could stop the log, and 1 once it has
// stopped. Output for programs is never truncated.
func TestStatusCheck(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change  func(map[string]*NodeView)
		code    string
		refused bool
	}{
		"well":         {nil, "", false},
		"one of two":   {func(v map[string]*NodeView) { down(v["leeds"], "unreachable", "x") }, "no_reserve", false},
		"an observer":  {func(v map[string]*NodeView) { down(v["mutual"], "unreachable", "x") }, "no_reserve", false},
		"no signature": {func(v map[string]*NodeView) { v["lyon"].Status.Silent = []client.Silence{{Node: "mutual"}} }, "no_reserve", false},
		"no quorum": {func(v map[string]*NodeView) {
			down(v["mutual"], "unreachable", "x")
			v["lyon"].Status.Silent = []client.Silence{{Node: "turin"}}
		}, "no_quorum", true},
		"no majority": {func(v map[string]*NodeView) {
			down(v["turin"], "unreachable", "x")
			down(v["leeds"], "unreachable", "x")
		}, "no_majority", true},
		"a full disk at the leader": {func(v map[string]*NodeView) {
			v["lyon"].Status.NotReady = []client.ErrorBody{{Code: "disk_full"}}
		}, "disk_full", true},
		"idle, with stale data and a slow clock": {func(v map[string]*NodeView) {
			v["turin"].Status.NotReady = []client.ErrorBody{{Code: "set_back"}}
			v["mutual"].Clock = -700
		}, "no_quorum", true},
		"idle, and cut off from the leader": {func(v map[string]*NodeView) {
			v["mutual"].Status.Leader = ""
			v["lyon"].Status.Peers[2].Sighting = &client.Sighting{Error: &client.ErrorBody{Code: "unreachable"}}
		}, "no_reserve", false},
		"no disk space": {func(v map[string]*NodeView) {
			for _, v := range v {
				v.Status.NotReady = []client.ErrorBody{{Code: "disk_full"}}
			}
		}, "disk_full", true},
		"nobody": {func(v map[string]*NodeView) {
			for _, v := range v {
				down(v, "unreachable", "x")
			}
		}, "unreachable", true},
	} {
		o := newOverview(views(c.change), then)
		err := o.Check()
		if code := map[bool]string{true: "", false: fault.Code(err)}[err == nil]; code != c.code || fault.Refused(err) != c.refused {
			t.Errorf("%s: %v; want %q", name, err, c.code)
		}
		if strings.Contains(o.Screen(0), "…") {
			t.Errorf("%s: output for a program was truncated", name)
		}
	}
	// A two-node cluster tolerates no failure even when healthy, so it is not reported as degraded.
	two := Strength{Voters: 2, VotersUp: 2, Cosigners: 2, Cosigning: 2, Quorum: 2}
	if two.MayFail() != 0 || two.AtBest() != 0 {
		t.Errorf("of two nodes %d may fail, at best %d", two.MayFail(), two.AtBest())
	}
}

// --watch redraws in a terminal, appends lines or JSON otherwise, continues after a failure and exits cleanly.
func TestStatusWatch(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		columns int
		asJSON  bool
		check   func(string) bool
	}{
		"terminal": {100, false, func(s string) bool {
			return strings.Count(s, "\x1b[?7l\x1b[H") == 2 && strings.Count(s, "All is well.") == 2 && strings.HasSuffix(s, "\x1b[J\n")
		}},
		"pipe": {0, false, func(s string) bool {
			const row = "2026-11-22T07:20:00Z leader lyon, published 120, 4 of 4 nodes up, 4 cosign\n"
			return s == row+"the line is down\n"+row
		}},
		"json": {0, true, func(s string) bool {
			lines := strings.Split(strings.TrimSpace(s), "\n")
			var o Overview
			return len(lines) == 3 && strings.HasPrefix(lines[1], `{"code":`) && json.Unmarshal([]byte(lines[2]), &o) == nil && o.Leader == "lyon" && len(o.Nodes) == 4
		}},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		tick := make(chan time.Time, 2)
		tick <- then
		tick <- then
		out := &endingWriter{end: cancel, after: 3}
		calls := 0
		err := Watch(ctx, out, c.columns, c.asJSON, tick, func(context.Context) (*Overview, error) {
			if calls++; calls == 2 {
				return nil, errors.New("the line is down")
			}
			return newOverview(views(nil), then), nil
		})
		if err != nil || calls != 3 || !c.check(out.b.String()) {
			t.Errorf("%s: %d polls, %v:\n%q", name, calls, err, out.b.String())
		}
	}
	// A failure of the first poll is an error.
	if err := Watch(t.Context(), &bytes.Buffer{}, 0, false, nil, func(context.Context) (*Overview, error) { return nil, io.EOF }); !errors.Is(err, io.EOF) {
		t.Errorf("when the first poll fails: %v", err)
	}
}

// endingWriter cancels a watch after a given number of writes.
type endingWriter struct {
	b     bytes.Buffer // not embedded, because WriteString would bypass Write
	after int
	end   func()
}

func (w *endingWriter) Write(p []byte) (int, error) {
	if w.after--; w.after == 0 {
		w.end()
	}
	return w.b.Write(p)
}

// A node that is rejoining responds, but counts neither as a voter nor as a cosigner, and does not know the voters.
func TestRejoiningNodeIsNoReserve(t *testing.T) {
	t.Parallel()
	o := newOverview(views(func(v map[string]*NodeView) {
		v["lyon"].Status.Role, v["lyon"].Status.Peers = "stopped", nil
		v["turin"].Status.Role = "leader"
	}), then)
	if o.Voters != 3 || o.VotersUp != 2 || o.Cosigning != 3 || fault.Code(o.Check()) != "no_reserve" {
		t.Errorf("%d of %d voters are up and %d nodes cosign: %v", o.VotersUp, o.Voters, o.Cosigning, o.Check())
	}
}

// The overview of one node reports whether the whole log can accept records, even if the log is idle.
func TestOneNodeShowsTheStateOfTheLog(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		quorum int
		change func(*NodeView)
		want   string
	}{
		"well":                         {4, func(*NodeView) {}, ""},
		"another node's minor problem": {4, func(v *NodeView) { v.Clock = 3 }, ""},
		"a spare node is down":         {3, func(v *NodeView) { down(v, "unreachable", "x") }, ":no_reserve"},
		"a necessary node is down":     {4, func(v *NodeView) { down(v, "unreachable", "x") }, ":no_quorum mutual:unreachable"},
	} {
		o := newOverview(views(func(v map[string]*NodeView) {
			v["lyon"].Status.Quorum = c.quorum
			c.change(v["mutual"])
		}), then)
		o.narrow("turin")
		var got []string
		for _, f := range o.Findings {
			got = append(got, f.Node+":"+f.Code)
		}
		allClear := strings.Contains(o.Screen(0), "All is well")
		if strings.Join(got, " ") != c.want || allClear != (c.want == "") || len(o.Nodes) != 1 || o.Whole {
			t.Errorf("%s: findings %q, want %q:\n%s", name, got, c.want, o.Screen(0))
		}
	}
}
