package peers

import (
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
)

// LeaderError returns an error if the latest poll of the current leader showed that forwarded records would fail.
func (t *Tracker) LeaderError() error {
	leader := t.cfg.Raft.Leader()
	s, ok := t.Status(leader)
	if !ok || s.leaderTerm != t.cfg.Raft.Term() {
		return nil
	}
	if s.Err != nil {
		if fault.Code(s.Err) != "unreachable" {
			return nil
		}
		return fault.New("no_leader", "", "cannot forward records to the leader, "+leader).Because(s.Err).
			WithHint("check the connection to the leader, or submit to another node")
	}
	for _, reason := range s.Report.NotReady {
		switch reason.Code {
		case "no_leader", "clock", "disk_full":
			// Report only the error code. The error text comes from a peer, and the readiness endpoint is public.
			return fault.New("no_leader", "", fmt.Sprintf("the leader, %s, is not accepting records (%s)", leader, reason.Code)).
				WithHint("run `milepost cluster status` for the leader's reason")
		}
	}
	return nil
}
