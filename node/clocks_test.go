package node_test

import (
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// A leader whose clock is a year ahead, and which skips the clock check, cannot commit and stops. The others
// continue, and it rejoins once its clock is correct.
func TestLeaderAYearAhead(t *testing.T) {
	t.Parallel()
	clock := nodetest.NewClocks()
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.Now = clock.Of(id)
		cfg.StuckAfter(2 * time.Second)
		if id == "lyon" {
			cfg.Lie(node.Lies{ClockUnchecked: true})
		}
	})
	lead(c, "lyon")
	c.Ack("turin", c.Readings(3)...)
	size, _ := c.WaitAgreed()
	note := c.Reading(nodetest.NewVIN(), 50_000)

	clock.Set("lyon", 365*24*time.Hour)
	_, committed := c.Nodes["turin"].Ledger()
	go c.Nodes["lyon"].Submit(t.Context(), note)
	nodetest.WantCode(t, c.WaitStopped("lyon"), "no_majority")
	for _, id := range []string{"turin", "leeds", "mutual"} {
		if s, _ := c.Nodes[id].TreeHead(); s != size {
			t.Errorf("%s accepted a future-dated entry", id)
		}
		if !c.Logged(id, "ahead of this node's clock") {
			t.Errorf("%s did not log the rejected entry", id)
		}
		if metric(c, id, "milepost_refused_entries_total") == 0 {
			t.Errorf("%s did not count the rejected entry", id)
		}
	}
	// Resubmitting the record to another node is safe.
	if ans := c.Ack("leeds", note); ans.Records[0].Status != "accepted" {
		t.Errorf("the record was already on the log: %+v", ans)
	}
	if _, now := c.Nodes["turin"].Ledger(); now <= committed {
		t.Error("the cluster made no progress")
	}
	// The former leader has the longest log because of its uncommitted entry. It must delay its campaign, or it
	// would repeatedly win and then fail.
	clock.Set("lyon", 0)
	c.StartNode("lyon")
	if !c.Logged("lyon", "deferring election") {
		t.Error("lyon did not delay its campaign")
	}
	c.WaitAgreed()
	c.StopNode("lyon")
	c.StartNode("lyon")
	if book, _ := c.Logs.Load("lyon"); strings.Count(book.(*nodetest.LogBuffer).String(), "deferring election") != 1 {
		t.Error("lyon delayed its campaign again after another restart")
	}
	c.WaitAgreed()
	sealed, err := c.Nodes["lyon"].SealTime()
	if err != nil || time.Until(sealed) > time.Minute {
		t.Errorf("the newest seal is dated %v (%v)", sealed, err)
	}
}

func TestClocksThatAreOff(t *testing.T) {
	t.Parallel()
	clock := nodetest.NewClocks()
	nodetest.Start(t, func(id string, cfg *node.Config) { cfg.Now = clock.Of(id) }).RunSubtests(t,
		nodetest.Subtest{Name: "a follower a year behind", Run: func(t *testing.T, c *nodetest.Harness) { followerAYearBehind(t, c, clock) }},
		nodetest.Subtest{Name: "a leader three minutes off", Run: func(t *testing.T, c *nodetest.Harness) { leaderThreeMinutesOff(t, c, clock) }},
		nodetest.Subtest{Name: "two voters ahead", Run: func(t *testing.T, c *nodetest.Harness) { twoVotersAhead(t, c, clock) }})
}

// A leader whose clock is slightly slow dates its batches accordingly. No valid record is rejected, and proof files
// reveal the lag through the cosignature times.
func TestLeaderAMinuteBehind(t *testing.T) {
	t.Parallel()
	clock := nodetest.NewClocks()
	for id := range clock {
		clock.Set(id, -time.Minute) // otherwise the genesis time would mask the lag
	}
	c := nodetest.Start(t, func(id string, cfg *node.Config) { cfg.Now = clock.Of(id) })
	lead(c, "lyon")
	for _, id := range []string{"turin", "leeds", "mutual"} {
		clock.Set(id, 0)
	}
	vin := nodetest.NewVIN()
	c.Ack("turin", c.Reading(vin, 50_000))
	data, err := c.As("leeds", nodetest.Dealer).Proof(t.Context(), record.VehicleSubject(vin))
	nodetest.Must(t, err)
	rep := verify.Verify(data, verify.Options{Policy: c.TrustPolicy(), Now: time.Now()})
	if !rep.Verified || rep.Records != 1 {
		t.Fatalf("%d records: %v", rep.Records, rep.Failure)
	}
	ahead := 0
	for _, s := range rep.Head.Cosigners {
		if s.Signed && s.Name != record.NodeName(c.Origin, "lyon") && time.Unix(s.Time, 0).Sub(time.UnixMilli(rep.SealTime)) > 50*time.Second {
			ahead++
		}
	}
	if ahead < 2 {
		t.Errorf("log time %v, cosigned %+v", time.UnixMilli(rep.SealTime), rep.Head.Cosigners)
	}
}

// A follower whose clock is a year behind rejects entries and logs this, without blocking the cluster.
func followerAYearBehind(t *testing.T, c *nodetest.Harness, clock nodetest.Clocks) {
	lead(c, "lyon")
	before, _ := c.WaitAgreed()
	clock.Set("leeds", -365*24*time.Hour)
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
	c.Eventually("leeds refusing", func() bool { return c.Logged("leeds", "ahead of this node's clock") })
	if s, _ := c.Nodes["leeds"].TreeHead(); s != before {
		t.Errorf("leeds stored the entry: size %d, was %d", s, before)
	}
	clock.Set("leeds", 0)
	c.WaitAgreed()
}

// A leader whose clock is three minutes off reports this and transfers leadership, even if the clock jumps mid-term.
func leaderThreeMinutesOff(t *testing.T, c *nodetest.Harness, clock nodetest.Clocks) {
	for _, off := range []time.Duration{3 * time.Minute, -3 * time.Minute} {
		lead(c, "turin")
		c.Ack("turin", c.Reading(nodetest.NewVIN(), 10_000))
		size, _ := c.WaitAgreed()
		note := c.Reading(nodetest.NewVIN(), 50_000)
		if off > 0 {
			lead(c, "lyon")
			c.Ack("lyon", c.Reading(nodetest.NewVIN(), 20_000))
			size, _ = c.WaitAgreed()
		}
		clock.Set("lyon", off)
		if off < 0 {
			lead(c, "lyon")
		}
		_, err := c.Nodes["lyon"].Submit(t.Context(), note)
		if code := fault.Code(err); code != "clock" {
			t.Fatalf("%v off: %v", off, err)
		}
		if s, _ := c.Nodes["lyon"].TreeHead(); s != size {
			t.Error("the leader proposed an entry despite its wrong clock")
		}
		c.Eventually("another leader", func() bool { return c.WaitLeader() != "lyon" })
		if ans := c.Ack("mutual", note); ans.Records[0].Status != "accepted" {
			t.Errorf("the record was already on the log: %+v", ans)
		}
		clock.Set("lyon", 0)
		c.WaitAgreed()
	}
}

// The leader's wrong clock is the median of the running nodes, and another voter would store its entry. Committing that
// entry would stop every node with a correct clock.
func twoVotersAhead(t *testing.T, c *nodetest.Harness, clock nodetest.Clocks) {
	lead(c, "lyon")
	size, _ := c.WaitAgreed()
	c.StopNode("mutual")
	clock.Set("turin", time.Hour)
	clock.Set("lyon", 23*time.Minute)
	note := c.Reading(nodetest.NewVIN(), 50_000)
	_, err := c.Nodes["lyon"].Submit(t.Context(), note)
	if now, _ := c.Nodes["lyon"].TreeHead(); err == nil || now != size {
		t.Fatalf("the tree grew from %d to %d leaves: %v", size, now, err)
	}
	clock.Set("turin", 0)
	clock.Set("lyon", 0)
	c.Ack("leeds", note)
}
