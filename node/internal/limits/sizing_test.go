package limits_test

import (
	"context"
	"flag"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
)

var sizing = flag.Bool("sizing", false, "take the measurements in docs/reference/performance.md")

// countingConn adds the bytes that pass in either direction to a total.
type countingConn struct {
	net.Conn
	total *atomic.Int64
}

func (c countingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.total.Add(int64(n))
	return n, err
}

func (c countingConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.total.Add(int64(n))
	return n, err
}

func TestIdleTrafficGrowsLinearly(t *testing.T) {
	if !*sizing {
		t.Skip("a slow measurement that needs an idle machine; run make sizing")
	}
	const startUp, window = 15 * time.Second, 30 * time.Second // nodes poll more often just after they start
	perFollower := map[int]float64{}
	for _, nodes := range []int{4, 8, 20} {
		var total atomic.Int64
		config := embed.Config{Text: nodetest.ClusterText(nodes, 3), Timeout: "3s"}
		c := nodetest.NewWith(t, config, func(_ string, cfg *node.Config) {
			cfg.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
				conn, err := new(net.Dialer).DialContext(ctx, network, address)
				if err != nil {
					return nil, err
				}
				return countingConn{conn, &total}, nil
			}
		})
		c.StartAll()
		nodetest.Pause(startUp)
		total.Store(0)
		nodetest.Pause(window)
		rate := float64(total.Load()) / window.Seconds() / 1000
		perFollower[nodes] = rate / float64(nodes-1)

		c.StopNode("mutual")
		stopped := time.Now()
		for id, n := range c.Nodes {
			c.Eventually("detection of the stopped node by "+id, func() bool {
				return slices.ContainsFunc(n.Status().Peers, func(p client.PeerStatus) bool {
					return p.Node == "mutual" && p.Error != nil
				})
			})
		}
		t.Logf("%d nodes: %.0f kB/s in total, %.1f kB/s per follower; all detected a stopped node within %.0f s",
			nodes, rate, perFollower[nodes], time.Since(stopped).Seconds())
		c.Stop()
	}
	if perFollower[20] > 1.25*perFollower[4] {
		t.Errorf("the traffic per follower grows with the cluster: %v", perFollower)
	}
}

func TestTwoThousandMembers(t *testing.T) {
	if !*sizing {
		t.Skip("a slow measurement that needs an idle machine; run make sizing")
	}
	c := nodetest.Start(t, nil)
	before := writeAndProve(c, "lyon", nodetest.VIN(1), 1)
	d := newDrafter(t, c.Cluster.Cluster)
	dealer := d.cluster.Members[0]
	admissions := &record.Proposal{}
	for i := range 2000 {
		dealer.Name = fmt.Sprint("dealer.example/site", i)
		q, err := cluster.NewRequest(cluster.AskMember, dealer.Name, c.Origin, dealer.Details(), dealer.Admins, d.key)
		must(t, err)
		p, err := d.draft("member.admitted/1", nodetest.JSONBody(t, `{"documents_checked":["register"]}`), q)
		must(t, err)
		admissions.Records = append(admissions.Records, p)
	}
	for _, governor := range admissions.Records[0].Missing() {
		signer, err := c.Key(governor, keyfile.UseGovernor).Signer()
		must(t, err)
		_, err = admissions.Sign(signer)
		must(t, err)
	}
	for _, p := range admissions.Records {
		note, err := p.Note()
		must(t, err)
		c.Ack("lyon", note)
	}
	reading := c.Draft(nodetest.VIN(2))
	reading.Author = dealer.Name
	signer, err := c.Signer(dealer.Name)
	must(t, err)
	c.AckAs("lyon", dealer.Name, c.Sign(reading, signer))
	after := writeAndProve(c, "lyon", nodetest.VIN(3), 1)
	t.Logf("a proof file has %d bytes with 4 members and %d bytes with 2,004", len(before), len(after))
	if len(after) > len(before)*5/4 {
		t.Error("proof files grow with the number of members")
	}
}
