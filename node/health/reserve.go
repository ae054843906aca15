package health

import (
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/internal/quorum"
)

// This file computes a cluster's remaining fault tolerance.

func (o *Overview) strength() Strength {
	return Strength{Voters: o.Voters, VotersUp: o.VotersUp, Cosigners: o.Cosigners, Cosigning: o.Cosigning, Quorum: o.Quorum}
}

// count computes the overview's derived totals. For a node that was not queried, it relies on the given peer reports.
func (o *Overview) count(peers []client.PeerStatus) {
	for i := range o.Nodes {
		if o.cosigns(&o.Nodes[i]) {
			o.Cosigning++
		}
	}
	o.Whole = true
	for _, p := range peers {
		if slices.ContainsFunc(o.Nodes, func(v NodeView) bool { return v.Node == p.Node }) {
			continue
		}
		o.Whole = false
		if !cannotReach(p) {
			o.Cosigning++
			if p.Votes {
				o.VotersUp++
			}
		}
	}
	o.MayFail = o.strength().MayFail()
}

// cosigns reports whether a node is expected to sign the next checkpoint. The latest cosigning round is not enough to
// decide this, because an idle log has none for up to an hour.
func (o *Overview) cosigns(v *NodeView) bool {
	st := v.Status
	if st == nil || !runsRaft(st) || v.Silent != nil || !quorum.CanCosign(st) || v.Clock < -slowClockLimit {
		return false
	}
	leader := o.leaderStatus()
	cutOff := func(p client.PeerStatus) bool { return p.Node == v.Node && cannotReach(p) }
	return st.Leader != "" || leader == nil || !slices.ContainsFunc(leader.Peers, cutOff)
}

// cannotReach reports whether a node's latest poll of a peer failed.
func cannotReach(p client.PeerStatus) bool { return p.Sighting != nil && p.Error != nil }

// leaderStatus returns the leader's status, or nil if no leader responded.
func (o *Overview) leaderStatus() *client.Status {
	for _, v := range slices.Concat(o.Nodes, o.unlisted) {
		if v.Node == o.Leader {
			return v.Status
		}
	}
	return nil
}

// degraded reports whether failures have exhausted the cluster's fault tolerance.
func (o *Overview) degraded() bool { return o.MayFail == 0 && o.strength().AtBest() > 0 }

// Reserve describes the remaining fault tolerance in one line.
func (o *Overview) Reserve() string {
	switch err := o.writeError(); {
	case err != nil:
		return "No records can be written."
	case o.MayFail == 0:
		return "Records can be written. No further node may fail."
	case o.MayFail == 1:
		return "Records can be written. 1 more node may fail before records or signatures stop."
	}
	return fmt.Sprintf("Records can be written. %d more nodes may fail before records or signatures stop.", o.MayFail)
}

// writeError returns the reason why records cannot be written, or nil.
func (o *Overview) writeError() error {
	if !o.anyUp() {
		return fault.New("unreachable", "", "no node can be reached").WithHint("run `milepost doctor` to find the cause")
	}
	for _, f := range o.Findings {
		switch f.Code {
		case "no_leader", "no_majority", "no_quorum":
			if f.Node == "" {
				return fault.New(f.Code, "", f.Says).WithHint(f.Hint)
			}
		}
	}
	if leader := o.leaderStatus(); leader != nil {
		// Every record passes through the leader, so these conditions stop the log even while followers are ready.
		for _, e := range leader.NotReady {
			if slices.Contains([]string{"no_leader", "no_quorum", "clock", "disk_full"}, e.Code) {
				return fault.New(e.Code, leader.Node, e.Error).WithHint(e.Hint)
			}
		}
	}
	var why error
	for _, v := range slices.Concat(o.Nodes, o.unlisted) {
		st := v.Status
		if st == nil {
			continue
		}
		if len(st.NotReady) == 0 {
			return nil
		}
		if e := st.NotReady[0]; why == nil || st.Role == "leader" {
			why = fault.New(e.Code, st.Node, e.Error).WithHint(e.Hint)
		}
	}
	return why
}

// Check returns a refusal if records cannot be written. It returns an error with the code no_reserve if one more
// node failure could stop the log.
func (o *Overview) Check() error {
	if err := o.writeError(); err != nil {
		return fault.Refuse(err)
	}
	if o.degraded() {
		return fault.New("no_reserve", "", "no further node may fail").
			WithHint("start the nodes that are down: `milepost cluster status` lists them")
	}
	return nil
}

// Strength holds a cluster's configured and available voters and cosigners.
type Strength struct {
	Voters, VotersUp     int // Raft voters: total and running
	Cosigners, Cosigning int // cosigners: total and currently signing
	Quorum               int // cosignatures required per checkpoint
}

// MayFail returns how many more nodes can fail, in the worst case, without stopping the log. It is negative if the
// log has already stopped.
func (s Strength) MayFail() int { return min(s.VotersUp-(s.Voters/2+1), s.Cosigning-s.Quorum) }

// AtBest returns MayFail with all nodes running. It is 0 for a cluster of one or two nodes.
func (s Strength) AtBest() int {
	s.VotersUp, s.Cosigning = s.Voters, s.Cosigners
	return s.MayFail()
}
