package peers

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/client"
)

func TestPollSchedule(t *testing.T) {
	const all = "a b c d e f g h"
	known, now := map[string]Status{}, time.Now()
	expect := func(situation, leader, want string) {
		t.Helper()
		due := duePeers(strings.Fields(all), leader, known)
		if got := strings.Join(due, " "); got != want {
			t.Errorf("%s: polled %q, want %q", situation, got, want)
		}
		for _, id := range due {
			now = now.Add(time.Second)
			known[id] = Status{Report: &client.Status{}, polledAt: now}
		}
	}
	expect("after the start", "a", all)
	expect("first turn", "a", "a b c d")
	expect("second turn", "a", "a e f g")
	expect("third turn", "a", "a h b c")

	known["a"].Report.Peers = []client.PeerStatus{{Node: "b", Sighting: &client.Sighting{Error: &client.ErrorBody{}}}}
	known["c"] = Status{Err: errors.New("refused"), polledAt: now}
	expect("two peers are suspect", "a", "a b c d e f")

	known["a"] = Status{Err: errors.New("refused"), Report: &client.Status{}}
	expect("the leader is unreachable", "a", all)
	expect("there is no leader", "", all)
	expect("this node leads", "self", all)
}
