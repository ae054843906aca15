package api

import (
	"fmt"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/verify"
)

// A dishonest node that forwards junk in every member's name is throttled before it exhausts more than a few
// members' limits.
func TestForwardingNodeIsRateLimited(t *testing.T) {
	t.Parallel()
	begun := time.Now()
	clock := func() time.Time { return begun }
	n := &Server{rates: fair.NewRates(100, clock), relays: fair.NewRates(fair.Forwarders*100, clock)}
	liar, honest := Caller{Node: &verify.Node{ID: "leeds"}}, Caller{Node: &verify.Node{ID: "turin"}}
	served := 0
	for i := range 100 {
		member := fmt.Sprint("member ", i)
		if n.checkRate(liar, member, false) == nil {
			n.countRefused(liar, member, false, 21)
		}
		if n.checkRate(Caller{}, member, false) == nil && n.checkRate(honest, member, false) == nil {
			served++
		}
	}
	if served != 100-fair.Forwarders {
		t.Errorf("%d of 100 members are served", served)
	}
	if err := n.checkRate(liar, liar.String(), false); err != nil {
		t.Errorf("the node's own request was throttled: %v", err)
	}
}
