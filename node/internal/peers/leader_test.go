package peers

import (
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

// following is the Raft state of a follower of "lyon" in term 7.
type following struct{ Raft }

func (following) Leader() string { return "lyon" }
func (following) Term() uint64   { return 7 }

func TestLeaderError(t *testing.T) {
	report := func(code string) *client.Status { return &client.Status{NotReady: []client.ErrorBody{{Code: code}}} }
	unreachable := fault.New("unreachable", "", "connection refused")
	for name, c := range map[string]struct {
		status Status
		fails  bool
	}{
		"healthy":                    {Status{leaderTerm: 7, Report: &client.Status{}}, false},
		"writes blocked":             {Status{leaderTerm: 7, Report: report("no_leader")}, true},
		"wrong clock":                {Status{leaderTerm: 7, Report: report("clock")}, true},
		"unreachable":                {Status{leaderTerm: 7, Err: unreachable}, true},
		"polled before the election": {Status{Report: report("no_leader")}, false},
		"polled in an earlier term":  {Status{leaderTerm: 6, Err: unreachable}, false},
	} {
		tracker := &Tracker{cfg: Config{Raft: following{}}, byID: map[string]*peer{"lyon": {status: c.status, polled: true}}}
		if err := tracker.LeaderError(); (err != nil) != c.fails {
			t.Errorf("%s: %v", name, err)
		}
	}
}
