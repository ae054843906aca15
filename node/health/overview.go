package health

import (
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// Overview is the state of a cluster as one caller sees it.
type Overview struct {
	Origin      string     `json:"origin"`
	Fingerprint string     `json:"fingerprint"`
	Time        string     `json:"time"`   // the caller's clock
	Leader      string     `json:"leader"` // the leader reported by most nodes; may be empty
	Term        uint64     `json:"term"`
	Published   uint64     `json:"published"` // largest cosigned tree size
	AsOf        string     `json:"as_of"`
	Quorum      int        `json:"quorum"`
	Cosigners   int        `json:"cosigners"`
	Tolerates   int        `json:"tolerates"` // number of dishonest nodes tolerated
	Voters      int        `json:"voters"`
	VotersUp    int        `json:"voters_up"`
	Cosigning   int        `json:"cosigning"` // running nodes that are expected to sign the next checkpoint
	Whole       bool       `json:"whole"`     // whether Nodes lists all nodes
	MayFail     int        `json:"may_fail"`  // further failures tolerated; negative if the log has stopped
	Level       int64      `json:"feature_level"`
	Nodes       []NodeView `json:"nodes"`
	Findings    []Finding  `json:"findings"` // problems that need attention

	// UpgradeSteps describes the steps that remain to enable every feature of the caller's version. Ask leaves it empty.
	UpgradeSteps []string `json:"upgrade_steps,omitempty"`

	unlisted []NodeView // nodes that were queried but are omitted from Nodes
}

// NodeView is one node in an overview.
type NodeView struct {
	Node   string            `json:"node"`
	State  string            `json:"state"` // up, unreachable, removed or unregistered
	Error  *client.ErrorBody `json:"error,omitempty"`
	Votes  bool              `json:"votes"`
	Lag    uint64            `json:"lag"`                      // number of leaves by which the node lags
	Clock  float64           `json:"clock_ahead"`              // seconds ahead of the cluster median
	Silent *client.Silence   `json:"no_cosignature,omitempty"` // why the last cosigning request failed
	Status *client.Status    `json:"status,omitempty"`
}

// Finding is a problem that needs an operator's attention.
type Finding struct {
	Node string `json:"node"` // "" for the cluster as a whole
	Code string `json:"code"`
	Says string `json:"says"`
	Hint string `json:"hint,omitempty"`
}

// Up returns the number of nodes that responded.
func (o *Overview) Up() (n int) {
	for i := range o.Nodes {
		if o.Nodes[i].Status != nil {
			n++
		}
	}
	return n
}

// anyUp reports whether any node responded, even one that is not listed.
func (o *Overview) anyUp() bool {
	return o.Up() > 0 || slices.ContainsFunc(o.unlisted, func(v NodeView) bool { return v.Status != nil })
}

func (v *NodeView) ask(ctx context.Context, client *client.Client, now func() time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	ahead, err := client.Ahead(ctx, now)
	if err != nil {
		return err
	}
	st, err := client.Status(ctx)
	if err != nil {
		return err
	}
	v.State, v.Status, v.Clock = "up", st, ahead.Seconds()
	return nil
}

// runsRaft reports whether a node takes part in Raft. A node that is rejoining responds, but neither votes nor cosigns.
func runsRaft(st *client.Status) bool { return st.Role != "stopped" }

// newOverview combines the nodes' reports. now is the caller's time.
func newOverview(views []NodeView, now time.Time) *Overview {
	o := &Overview{Time: record.FormatUTC(now), Nodes: views, Findings: []Finding{}}
	leaders := map[string]int{}
	var clocks []float64
	var newest *client.Status // status of the node with the largest checkpoint, preferably one that knows the voters
	for i := range views {
		st := views[i].Status
		if st == nil {
			continue
		}
		if newest == nil || runsRaft(st) && (!runsRaft(newest) || st.Published > newest.Published) {
			newest = st
		}
		if st.Leader != "" {
			leaders[st.Leader]++
		}
		o.Term = max(o.Term, st.Term)
		clocks = append(clocks, views[i].Clock)
	}
	for id, n := range leaders {
		if n > leaders[o.Leader] || n == leaders[o.Leader] && id < o.Leader {
			o.Leader = id
		}
	}
	if newest == nil {
		o.find()
		return o
	}
	o.Origin, o.Fingerprint, o.Published, o.AsOf = newest.Origin, record.Fingerprint(newest.Origin), newest.Published, newest.AsOf
	o.Quorum, o.Cosigners, o.Tolerates, o.Level = newest.Quorum, newest.Cosigners, newest.Tolerates, newest.Level
	slices.Sort(clocks)
	median := (clocks[len(clocks)/2] + clocks[(len(clocks)-1)/2]) / 2
	votes := map[string]bool{newest.Node: newest.Role != "observer"}
	for _, p := range newest.Peers {
		votes[p.Node] = p.Votes
	}
	silent := map[string]client.Silence{}
	for i := range views {
		if st := views[i].Status; st != nil && st.Role == "leader" {
			for _, s := range st.Silent {
				silent[s.Node] = s
			}
		}
	}
	for _, v := range votes {
		if v {
			o.Voters++
		}
	}
	for i := range views {
		v := &views[i]
		if s, ok := silent[v.Node]; ok {
			v.Silent = &s
		}
		v.Votes = votes[v.Node]
		if v.Status == nil {
			continue
		}
		if v.Votes && runsRaft(v.Status) {
			o.VotersUp++
		}
		v.Lag = o.Published - min(o.Published, v.Status.TreeSize)
		v.Clock = float64(int64((v.Clock-median)*1000)) / 1000
	}
	o.count(newest.Peers)
	o.find()
	return o
}
