package api_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// A read without a grant is logged once per member, vehicle and day, across nodes and restarts.
func TestReadsAreLogged(t *testing.T) {
	t.Parallel()
	clock := nodetest.NewClocks()
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.ReadLogInterval = 20 * time.Millisecond
		cfg.Now = clock.Of(id)
	})
	car, strange := nodetest.NewVIN(), nodetest.NewVIN()
	subject := record.VehicleSubject(car)
	own := c.Ack("leeds", c.Reading(car, 50_000)).Records[0].LeafHash
	c.Ack("leeds", c.Reading(strange, 50_000))
	_, err := c.As("leeds", nodetest.Dealer).Get(t.Context(), "/v1/records/"+own) // fetching one's own record is not logged
	nodetest.Must(t, err)
	_, err = c.Proof(c.As("leeds", nodetest.OtherDealer), subject) // a refused read is not logged either
	nodetest.WantCode(t, err, "no_access")
	want := func(when string, want ...string) {
		t.Helper()
		for _, id := range c.IDs() {
			c.Eventually(when+" at "+id, func() bool { return slices.Equal(c.Readers(id, car), want) })
		}
	}
	both := []string{nodetest.Dealer + " work", nodetest.Auditor + " audit"}
	read := func() {
		t.Helper()
		for _, id := range c.IDs() {
			for _, member := range []string{nodetest.Dealer, nodetest.Auditor} {
				_, err := c.As(id, member).Get(t.Context(), client.HistoryPath(subject))
				nodetest.Must(t, err)
			}
		}
	}
	read()
	want("both readers", both...)
	c.StopNode("turin")
	c.StartNode("turin")
	c.WaitReady()
	read()
	for _, id := range c.IDs() {
		c.Eventually("an empty read queue at "+id, func() bool { return !hasPendingReads(c, id) })
	}
	want("both readers, once", both...)
	if all := c.Readers("leeds", strange); len(all) != 0 {
		t.Errorf("the other car was never read, but the log lists the readers %q", all)
	}
	ans := nodetest.HistoryWithAccess(t, c, subject)
	if got := time.UnixMilli(ans.ReadsSince); ans.ReadsSince == 0 || got.After(time.Now()) {
		t.Errorf("unexpected start of read logging: %v", got)
	}

	for id := range clock { // the next day
		clock.Set(id, 24*time.Hour)
	}
	c.Eventually("a reading on the next day", func() bool {
		_, err := c.As("leeds", nodetest.Auditor).Get(t.Context(), client.HistoryPath(subject))
		return err == nil
	})
	c.Eventually("the auditor's second read", func() bool { return len(c.Readers("leeds", car)) == 3 })
	c.WaitAgreed()

	// The log refuses a duplicate, whichever node's member submits it.
	d := c.Draft(car)
	d.Type, d.Subjects = "access.read/1", []string{"access/" + car}
	body := func(member string) jcs.Value {
		return jcs.Make(jcs.Field{Name: "member", Value: jcs.Text(member)}, jcs.Field{Name: "right", Value: jcs.Text("audit")}, jcs.Field{Name: "size", Value: jcs.Number(1)})
	}
	d.EventTime = record.FormatUTC(time.Now())
	for member, code := range map[string]string{nodetest.Auditor: "read_twice", "nobody.example": "no_member"} {
		d.Body = body(member)
		_, err = c.As("leeds", nodetest.Dealer).Submit(t.Context(), c.Sign(d, c.DealerSigner))
		nodetest.WantCode(t, err, code)
	}
}

// Reads work without a majority. They are on disk before the response, and reach the log once the majority returns.
func TestReadsWaitForTheLog(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(id string, cfg *node.Config) { cfg.ReadLogInterval = 20 * time.Millisecond })
	car := nodetest.NewVIN()
	c.Ack("lyon", c.Reading(car, 50_000))
	c.WaitAgreed()
	c.StopNode("turin")
	c.StopNode("leeds")
	_, err := c.As("lyon", nodetest.Auditor).Get(t.Context(), client.HistoryPath(record.VehicleSubject(car)))
	nodetest.Must(t, err)
	path := filepath.Join(c.Cluster.Cluster.DataPath("lyon"), "reads.json")
	kept, err := os.ReadFile(path)
	nodetest.Must(t, err)
	if !strings.Contains(string(kept), car) {
		t.Error("the read was not saved in the queue's file")
	}
	c.StopNode("lyon")
	for _, id := range []string{"lyon", "turin", "leeds"} {
		c.StartNode(id)
	}
	c.WaitReady()
	c.Eventually("the read on the log", func() bool { return slices.Equal(c.Readers("leeds", car), []string{nodetest.Auditor + " audit"}) })
	c.Eventually("the deletion of the queue's file", func() bool { _, err := os.Stat(path); return os.IsNotExist(err) })
}

// A read made while a node's clock was ahead is logged as soon as the clock is corrected.
func TestReadIsLoggedAfterAClockCorrection(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.ReadLogInterval = 20 * time.Millisecond
		if id == "mutual" { // a non-voter, which never sets the log's time
			cfg.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		}
	})
	car := nodetest.NewVIN()
	c.Ack("lyon", c.Reading(car, 50_000))
	c.WaitAgreed()
	ahead.Store(int64(time.Hour))
	_, err := c.As("mutual", nodetest.Auditor).Get(t.Context(), client.HistoryPath(record.VehicleSubject(car)))
	nodetest.Must(t, err)
	ahead.Store(0)
	c.Eventually("the read on the log", func() bool {
		return slices.Equal(c.Readers("leeds", car), []string{nodetest.Auditor + " audit"})
	})
}

// hasPendingReads reports whether a node has reads that are not on the log yet.
func hasPendingReads(c *nodetest.Harness, id string) bool {
	_, err := os.Stat(filepath.Join(c.Cluster.Cluster.DataPath(id), "reads.json"))
	return err == nil
}
