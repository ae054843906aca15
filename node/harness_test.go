package node_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/client"
)

// lead makes a voter the leader.
func lead(c *nodetest.Harness, id string) {
	c.T.Helper()
	c.Eventually(id+" leading", func() bool {
		if now := c.WaitLeader(); now != id {
			c.Nodes[now].LeadershipTo(id)
		}
		return c.Nodes[id].Status().Role == "leader" && c.WaitLeader() == id
	})
}

// ackOnce submits a reading that appears in exactly one ledger entry. After a lost response it signs a new one.
func ackOnce(c *nodetest.Harness, id, vin string, km int64) (note []byte, answer *client.SubmitAnswer) {
	c.T.Helper()
	err := nodetest.Retry(func() (err error) {
		note = c.Reading(vin, km)
		answer, err = c.As(id, nodetest.Dealer).Submit(context.Background(), note)
		return err
	})
	nodetest.Must(c.T, err)
	return note, answer
}

// metric reads a counter or gauge of a node, summed over its labels.
func metric(c *nodetest.Harness, id, name string) (sum float64) {
	c.T.Helper()
	data, err := c.As(id, nodetest.Dealer).Get(c.T.Context(), "/metrics")
	nodetest.Must(c.T, err)
	for line := range strings.Lines(string(data)) {
		var v float64
		if i := strings.LastIndexByte(line, ' '); strings.HasPrefix(line, name) && (line[len(name)] == '{' || line[len(name)] == ' ') {
			fmt.Sscan(line[i+1:], &v)
			sum += v
		}
	}
	return sum
}

// metricOf reads the counter or gauge with exactly the given label text.
func metricOf(c *nodetest.Harness, id, name, labels string) (v float64) {
	c.T.Helper()
	data, err := c.As(id, nodetest.Dealer).Get(c.T.Context(), "/metrics")
	nodetest.Must(c.T, err)
	for line := range strings.Lines(string(data)) {
		if rest, ok := strings.CutPrefix(line, name+labels+" "); ok {
			fmt.Sscan(rest, &v)
		}
	}
	return v
}
