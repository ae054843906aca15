package forkwatch

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/certs/fault"
)

// Status is the result of checking one node. Its values appear in JSON and metrics.
type Status string

// The statuses, from the least to the most serious. A node has the most serious status that applies.
const (
	OK          Status = "ok"
	Stale       Status = "stale"       // the checkpoint's cosignatures are old
	Lagging     Status = "lagging"     // the node is slow to reach the log's size
	Unreachable Status = "unreachable" // the node served no checkpoint
	Invalid     Status = "invalid"     // the checkpoint is malformed or lacks valid signatures
	Unverified  Status = "unverified"  // no node served the tiles that compare a signed checkpoint with the log
	RolledBack  Status = "rolled_back" // the checkpoint is smaller than an earlier one from the same node
	Forked      Status = "forked"      // a signed checkpoint provably conflicts with another
)

// Statuses lists every status, from the least to the most serious.
var Statuses = []Status{OK, Stale, Lagging, Unreachable, Invalid, Unverified, RolledBack, Forked}

// NodeReport describes one node after a round.
type NodeReport struct {
	ID      string `json:"id"`
	Address string `json:"address"`
	Status  Status `json:"status"`
	Size    uint64 `json:"size"`             // 0 unless the node served a signed checkpoint
	Detail  string `json:"detail,omitempty"` // one line of printable text
}

// raise sets the status unless it is already at least as serious.
func (n *NodeReport) raise(status Status, detail string) {
	if slices.Index(Statuses, status) > slices.Index(Statuses, n.Status) {
		n.Status, n.Detail = status, printable(detail)
	}
}

// printable shortens text that may come from a node, and removes control characters.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, fmt.Sprintf("%.300s", text))
}

// Report is the result of a round.
type Report struct {
	Origin string       `json:"origin"`
	At     time.Time    `json:"at"`
	Size   uint64       `json:"size"` // of the latest consistent checkpoint; 0 if there is none yet
	Nodes  []NodeReport `json:"nodes"`

	Witnesses []WitnessReport `json:"witnesses,omitempty"` // the outside witnesses that have a URL

	// GovernanceProblem is empty unless the monitor may be missing nodes or policy changes.
	GovernanceProblem string `json:"governance_problem,omitempty"`

	Evidence []string `json:"evidence,omitempty"` // paths of the evidence files, including those of earlier rounds
}

// HasFork reports whether this or an earlier round found a fork. An earlier fork counts until its evidence is moved.
func (r *Report) HasFork() bool {
	return len(r.Evidence) > 0 || slices.ContainsFunc(r.Nodes, func(n NodeReport) bool { return n.Status == Forked })
}

// HasConflict reports whether this or an earlier round found a witness in conflict with the log.
func (r *Report) HasConflict() bool {
	return slices.ContainsFunc(r.Witnesses, func(w WitnessReport) bool { return w.Status == Conflict })
}

// Err summarises the report. Error codes: fork, witness_conflict, monitor_blind, monitor_degraded.
func (r *Report) Err() error {
	var problems []string
	blind := true
	for _, node := range r.Nodes {
		blind = blind && node.Size == 0
		if node.Status != OK {
			problems = append(problems, fmt.Sprintf("%s: %s", node.ID, node.Status))
		}
	}
	conflicting := ""
	for _, witness := range r.Witnesses {
		if witness.Status == Conflict {
			conflicting = witness.Name
		} else if !witness.healthy() {
			problems = append(problems, fmt.Sprintf("witness %s: %s", witness.Name, witness.Status))
		}
	}
	if r.GovernanceProblem != "" {
		problems = append(problems, "the list of nodes may be incomplete")
	}
	switch {
	case r.HasFork():
		return fault.Refuse(fault.New("fork", "", "the log has forked: a quorum signed two conflicting checkpoints").
			WithHint("preserve the evidence files, and send them to the governors"))
	case conflicting != "":
		return fault.Refuse(fault.New("witness_conflict", conflicting, "the witness cosigned a checkpoint that is not in the nodes' log").
			WithHint("preserve the state directory, and tell the governors and the witness's operator"))
	case blind:
		return fault.New("monitor_blind", "", "no node served a checkpoint that satisfies the trust policy").
			WithHint("check the network, the nodes' addresses and the policy")
	case len(problems) > 0:
		return fault.New("monitor_degraded", "", "no fork was found, but some checks failed: "+strings.Join(problems, ", "))
	}
	return nil
}
