package membership_test

import (
	"context"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/internal/fixture"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

func TestVoteChangesPreserveAMajority(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
	defer cancel()
	c, err := embed.Start(ctx, embed.Config{Dir: t.TempDir()})
	fixture.Must(t, err)
	defer c.Stop()
	c.StopNode("leeds")
	// Only the leader knows which voters follow it, so wait for a leader that sees both running voters.
	var leader *node.Node
	for leader == nil || leader.MayLeave(ctx, "leeds") != nil {
		if !lifecycle.Sleep(ctx, 10*time.Millisecond) {
			t.Fatal("the stopped voter cannot be removed")
		}
		leader = c.Nodes[c.Leader()]
	}
	fixture.Must(t, leader.MayLeave(ctx, "mutual"))
	for _, id := range []string{"lyon", "turin"} {
		if err := leader.MayLeave(ctx, id); fault.Code(err) != "few_voters" {
			t.Errorf("removing running voter %s: %v", id, err)
		}
	}
}
