package node_test

import (
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

// The largest record and the largest submission are accepted.
func TestLargeSubmissions(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	car := nodetest.NewVIN()
	first := c.Ack("turin", c.Reading(car, 40_000)).Records[0].LeafHash
	ans := c.Ack("mutual", c.Visits(car, first, 12)...) // more than one batch of 256 KiB
	for i, r := range ans.Records {
		if r.Status != "accepted" {
			t.Errorf("record %d: %+v", i, r)
		}
	}
	n := 2000
	if nodetest.RaceEnabled {
		n = 700 // still more than one batch
	}
	if ans := c.Ack("turin", c.Readings(n)...); len(ans.Records) != n {
		t.Errorf("got %d outcomes", len(ans.Records))
	}
	c.WaitAgreed()
	// The ledger must learn that the entries were applied. Otherwise, after the first 32 MB, backpressure would
	// delay every entry by seconds.
	for _, id := range c.IDs() {
		c.Eventually("the ledger of "+id+" to have no unapplied entries", func() bool { return c.Nodes[id].Unapplied() == 0 })
	}
}
