package node_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// readers are who read about a car without a grant, as this node has it.
func (c *testCluster) readers(id, car string) []string {
	var all []string
	for _, r := range c.Nodes[id].AccessHistory(car) {
		if r.Type == "access.read/1" {
			all = append(all, r.Body.Get("member").Str+" "+r.Body.Get("right").Str)
		}
	}
	slices.Sort(all)
	return all
}

// Who reads by right is on the log once a member, car and day, whichever nodes
// are asked and whether they start again in between.
func TestReadsAreWrittenDown(t *testing.T) {
	t.Parallel()
	clock := newClocks()
	c := startCluster(t, func(id string, cfg *node.Config) {
		cfg.ReadsEvery(20 * time.Millisecond)
		cfg.Now = clock.of(id)
	})
	car, strange := newVIN(), newVIN()
	subject := record.VehicleSubject(car)
	own := c.ack("leeds", c.reading(car, 50_000)).Records[0].LeafHash
	c.ack("leeds", c.reading(strange, 50_000))
	_, err := c.as("leeds", dealer).Get(t.Context(), "/v1/records/"+own) // what one wrote oneself
	must(t, err)
	_, err = c.proof(c.as("leeds", other), subject) // what one may not read
	refused(t, err, "no_access")
	want := func(when string, want ...string) {
		t.Helper()
		for _, id := range c.IDs() {
			c.eventually(when+" at "+id, func() bool { return slices.Equal(c.readers(id, car), want) })
		}
	}
	both := []string{dealer + " work", auditor + " audit"}
	read := func() {
		t.Helper()
		for _, id := range c.IDs() {
			for _, member := range []string{dealer, auditor} {
				_, err := c.as(id, member).Get(t.Context(), client.HistoryPath(subject))
				must(t, err)
			}
		}
	}
	read()
	want("both readers", both...)
	c.StopNode("turin")
	c.run("turin")
	c.ready()
	read()
	for _, id := range c.IDs() {
		c.eventually("nothing waiting at "+id, func() bool { return c.Nodes[id].ReadsWaiting() == 0 })
	}
	want("both readers, once", both...)
	if all := c.readers("leeds", strange); len(all) != 0 {
		t.Errorf("nobody read the other car, and the log says %q", all)
	}
	ans := historyWith(t, c, subject)
	if got := time.UnixMilli(ans.ReadsSince); ans.ReadsSince == 0 || got.After(time.Now()) {
		t.Errorf("written down since %v", got)
	}

	for id := range clock { // the next day
		clock.set(id, 24*time.Hour)
	}
	c.eventually("a reading the day after", func() bool {
		_, err := c.as("leeds", auditor).Get(t.Context(), client.HistoryPath(subject))
		return err == nil
	})
	c.eventually("the auditor twice", func() bool { return len(c.readers("leeds", car)) == 3 })
	c.agree()

	// The log itself takes no second one, whoever runs the node that sends it.
	d := c.draft(car)
	d.Type, d.Subjects = "access.read/1", []string{"access/" + car}
	body := func(member string) jcs.Value {
		return jcs.Make(jcs.Field{Name: "member", Value: jcs.Text(member)}, jcs.Field{Name: "right", Value: jcs.Text("audit")}, jcs.Field{Name: "size", Value: jcs.Number(1)})
	}
	d.EventTime = record.FormatUTC(time.Now())
	for member, code := range map[string]string{auditor: "read_twice", "nobody.example": "no_member"} {
		d.Body = body(member)
		_, err = c.as("leeds", dealer).Submit(t.Context(), c.sign(d, c.signer))
		refused(t, err, code)
	}
}

func historyWith(t *testing.T, c *testCluster, subject string) (h client.HistoryAnswer) {
	t.Helper()
	data, err := c.as("leeds", dealer).Get(t.Context(), client.HistoryPath(subject)+"?with=access")
	must(t, err)
	must(t, json.Unmarshal(data, &h))
	return h
}

// Without a majority a car is read as before. What waits is on disk when the node
// stops, and on the log once it can be.
func TestReadsWaitForTheLog(t *testing.T) {
	t.Parallel()
	c := startCluster(t, func(id string, cfg *node.Config) { cfg.ReadsEvery(20 * time.Millisecond) })
	car := newVIN()
	c.ack("lyon", c.reading(car, 50_000))
	c.agree()
	c.StopNode("turin")
	c.StopNode("leeds")
	_, err := c.as("lyon", auditor).Get(t.Context(), client.HistoryPath(record.VehicleSubject(car)))
	must(t, err)
	path := filepath.Join(c.Cluster.Cluster.DataPath("lyon"), "reads.json")
	kept, err := os.ReadFile(path)
	must(t, err)
	if !strings.Contains(string(kept), car) {
		t.Error("the read is not in the file that is kept")
	}
	c.StopNode("lyon")
	for _, id := range []string{"lyon", "turin", "leeds"} {
		c.run(id)
	}
	c.ready()
	c.eventually("the read on the log", func() bool { return slices.Equal(c.readers("leeds", car), []string{auditor + " audit"}) })
	c.eventually("the file gone", func() bool { _, err := os.Stat(path); return os.IsNotExist(err) })
}
