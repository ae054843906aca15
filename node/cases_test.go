package node_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/record"
)

func TestCases(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nil).RunSubtests(t, nodetest.Subtest{Name: "cases are enforced", Run: casesAreEnforced})
}

// The state machine applies a case's records in order, even within one submission, and rejects invalid transitions.
func casesAreEnforced(t *testing.T, c *nodetest.Harness) {
	car := nodetest.NewVIN()
	reading := c.Reading(car, 48_210)
	asked := c.CorrectionRequest(nodetest.OtherDealer, car, reading, 148_210)
	evidence := c.CaseStep(nodetest.Dealer, "case.evidence/1", car, asked, asked)
	c.Ack("turin", reading, asked, evidence) // each refers to the one before it
	for code, note := range map[string][]byte{
		"case_author":  c.CaseStep(nodetest.Dealer, "case.withdrawn/1", car, asked, evidence),
		"case_moved":   c.CaseStep(nodetest.OtherDealer, "case.withdrawn/1", car, asked, asked),
		"case_open":    c.CorrectionRequest(nodetest.OtherDealer, car, reading, 150_000),
		"case_unknown": c.CaseStep(nodetest.OtherDealer, "case.withdrawn/1", car, reading, reading),
		"reference":    c.CorrectionRequest(nodetest.OtherDealer, car, c.Reading(car, 60_000), 61_000), // refers to an unknown reading
	} {
		_, err := c.As("turin", nodetest.Dealer).Submit(t.Context(), note)
		nodetest.WantCode(t, err, code)
	}
	withdrawn := c.CaseStep(nodetest.OtherDealer, "case.withdrawn/1", car, asked, evidence)
	c.Ack("leeds", withdrawn)
	c.Ack("leeds", withdrawn) // resubmission is harmless
	_, err := c.As("leeds", nodetest.Dealer).Submit(t.Context(), c.CaseStep(nodetest.OtherDealer, "case.evidence/1", car, asked, withdrawn))
	nodetest.WantCode(t, err, "case_state")
	// The author corrects its reading within the same submission.
	own := c.Reading(nodetest.NewVIN(), 1_210)
	r, err := record.Open(own)
	nodetest.Must(t, err)
	c.Ack("lyon", own, c.CorrectionRequest(nodetest.Dealer, strings.TrimPrefix(r.Subjects[0], "vehicle/"), own, 11_210))
	c.WaitAgreed()
}

// A node that accepts a forbidden case transition diverges. The others skip the record and do not cosign its tree,
// and an audit of its data identifies the record.
func TestForgedTransition(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(id string, cfg *node.Config) { cfg.Lie(node.Lies{Lawless: id == "lyon"}) })
	car := nodetest.NewVIN()
	reading := c.Reading(car, 48_210)
	asked := c.CorrectionRequest(nodetest.OtherDealer, car, reading, 148_210)
	c.Ack("turin", reading, asked)
	size, _ := c.WaitAgreed()
	lead(c, "lyon")
	forged := c.CaseStep(nodetest.Dealer, "case.withdrawn/1", car, asked, asked) // signed by the author of the corrected record
	reasons, err := c.Nodes["lyon"].Force(time.Now(), forged)
	nodetest.Must(t, err)
	if reasons[0] != nil {
		t.Fatalf("the dishonest node refused the record: %v", reasons[0])
	}
	for _, id := range c.Followers() {
		c.Eventually(id+" skipping the record", func() bool { return c.Logged(id, "code=case_author") })
		if now, _ := c.Nodes[id].TreeHead(); now != size {
			t.Errorf("the tree of %s has grown from %d to %d", id, size, now)
		}
	}
	// The next record brings the honest nodes to the size at which the roots differ.
	_, err = c.Nodes["lyon"].Force(time.Now(), c.Reading(nodetest.NewVIN(), 50_000))
	nodetest.Must(t, err)
	if err := c.WaitStopped("lyon"); fault.Code(err) != "root_mismatch" {
		t.Errorf("the node stopped with %v", err)
	}
	c.Ack("turin", c.CaseStep(nodetest.OtherDealer, "case.withdrawn/1", car, asked, asked)) // the requester is allowed to do this
	c.WaitAgreed()

	rep, err := datadir.Audit(t.Context(), c.Cluster.Cluster.DataPath("lyon"), datadir.AuditOptions{Policy: c.TrustPolicy(), Now: time.Now()})
	nodetest.Must(t, err)
	wrong := strings.Join(rep.Wrong, "\n")
	if rep.FirstLeaf == nil || *rep.FirstLeaf != size || !strings.Contains(wrong, "is not allowed on the log") || !strings.Contains(wrong, "may not submit case.withdrawn/1") {
		t.Errorf("the audit of %d leaves finds: %s", size, wrong)
	}
	c.StopNode("turin")
	rep, err = datadir.Audit(t.Context(), c.Cluster.Cluster.DataPath("turin"), datadir.AuditOptions{Policy: c.TrustPolicy(), Now: time.Now()})
	nodetest.Must(t, err)
	if len(rep.Wrong) > 0 || rep.Skipped != 1 {
		t.Errorf("the audit of an honest node finds %v, %d skipped", rep.Wrong, rep.Skipped)
	}
}

// A member's pending cases are listed as of the checkpoint named in the response.
func TestCasesMatchTheReportedCheckpoint(t *testing.T) {
	t.Parallel()
	var mute atomic.Bool
	c := nodetest.Start(t, func(_ string, cfg *node.Config) { cfg.Lie(node.Lies{Rounds: func() bool { return !mute.Load() }}) })
	car := nodetest.NewVIN()
	reading := c.Reading(car, 50_000)
	c.Ack("leeds", reading)
	at := c.WaitLeader()
	mute.Store(true)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	_, err := c.As(at, nodetest.Dealer).Submit(ctx, c.CorrectionRequest(nodetest.OtherDealer, car, reading, 5_000))
	nodetest.WantCode(t, err, "unknown")
	c.Eventually("the tree to be ahead of the published checkpoint", func() bool { s := c.Nodes[at].Status(); return s.TreeSize > s.Published })
	ans, err := c.As(at, nodetest.Dealer).Cases(t.Context())
	nodetest.Must(t, err)
	if len(ans.Cases) != 0 {
		t.Errorf("as of size %d: %+v", ans.Size, ans.Cases)
	}
	mute.Store(false)
	c.Ack(at, c.Reading(nodetest.NewVIN(), 10))
	if ans, err = c.As(at, nodetest.Dealer).Cases(t.Context()); err != nil || len(ans.Cases) != 1 {
		t.Errorf("after the checkpoint was published: %+v, %v", ans, err)
	}
}
