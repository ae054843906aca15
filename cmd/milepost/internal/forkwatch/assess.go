package forkwatch

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// assess compares each node's progress with earlier rounds, updates the state, and returns the round's report.
func (r *round) assess() *Report {
	report := &Report{Origin: r.state.Origin, At: r.cfg.Now().UTC()}
	if r.state.Latest != nil {
		report.Size = r.state.Latest.Size
	}
	for _, response := range r.responses {
		if response.checkpoint != nil {
			r.assessProgress(response, report)
		}
		report.Nodes = append(report.Nodes, response.report)
	}
	if r.trust.governance == nil {
		report.GovernanceProblem = "no node served a valid governance proof"
		if r.governanceErr != nil {
			report.GovernanceProblem = printable(report.GovernanceProblem + ": " + r.governanceErr.Error())
		}
		return report
	}
	maps.DeleteFunc(r.state.Nodes, func(id string, remembered nodeState) bool {
		return r.trust.governance.Nodes[id] == nil && remembered.Pending == nil
	})
	if !slices.Equal(r.nodes(), r.polled()) {
		report.GovernanceProblem = "the nodes changed during the check"
	}
	return report
}

func (r *round) polled() (nodes []Node) {
	for _, response := range r.responses {
		nodes = append(nodes, response.Node)
	}
	return nodes
}

func (r *round) assessProgress(response *response, log *Report) {
	remembered, size := r.state.Nodes[response.ID], response.checkpoint.Size
	if size < remembered.Reached {
		response.report.raise(RolledBack, fmt.Sprintf("it served %d leaves before", remembered.Reached))
	} else if response.consistent {
		remembered.Reached = size
	}
	// On a busy log some node is always slightly behind. A node lags only if it misses one fixed size for too long.
	if size >= remembered.Awaited {
		remembered.Awaited, remembered.AwaitedSince = 0, time.Time{}
		if size < log.Size {
			remembered.Awaited, remembered.AwaitedSince = log.Size, r.reachedAt(log)
		}
	}
	if remembered.Awaited != 0 && log.At.Sub(remembered.AwaitedSince) > r.cfg.MaxLag {
		response.report.raise(Lagging, fmt.Sprintf("it is missing %d leaves", log.Size-size))
	}
	if response.signedAt.IsZero() {
		response.report.raise(Stale, "the checkpoint is dated in the future; check this machine's clock")
	} else if log.At.Sub(response.signedAt) > r.cfg.MaxAge {
		response.report.raise(Stale, "the checkpoint was cosigned at "+response.signedAt.UTC().Format(time.RFC3339))
	}
	r.state.Nodes[response.ID] = remembered
}

// reachedAt returns the earliest time at which the log is known to have had its current size.
func (r *round) reachedAt(log *Report) time.Time {
	earliest := log.At
	for _, response := range r.responses {
		if response.consistent && response.checkpoint.Size == log.Size &&
			!response.signedAt.IsZero() && response.signedAt.Before(earliest) {
			earliest = response.signedAt.UTC()
		}
	}
	return earliest
}
