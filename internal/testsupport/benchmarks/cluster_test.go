package benchmarks

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/wire/wiretest"
	"github.com/milepost-log/milepost/record"
)

const (
	roundTrip = 30 * time.Millisecond
	inFlight  = 256 // requests in flight when throughput is measured
	samples   = 61  // requests for each latency
)

// consortium is a cluster with the same round-trip time between any two nodes, and between the client and any node.
type consortium struct {
	*nodetest.Harness
	dial client.DialFunc
}

func startConsortium(b *testing.B, nodes int, roundTrip time.Duration) consortium {
	network := wiretest.New()
	dialer := func(from string) client.DialFunc {
		if roundTrip == 0 {
			return nil // the simulated network costs CPU time
		}
		return network.Dialer(from)
	}
	voters := 5
	if nodes < 8 {
		voters = 3
	}
	config := embed.Config{Text: nodetest.ClusterText(nodes, voters), Timeout: "3s"}
	c := nodetest.NewWith(b, config, func(id string, cfg *node.Config) {
		cfg.Dial, cfg.ReadLogInterval = dialer(id), 0
	})
	for _, n := range c.Cluster.Cluster.Nodes {
		network.Name(n.Address, n.ID)
		network.Delay("client", n.ID, roundTrip/2)
		for _, peer := range c.Cluster.Cluster.Nodes {
			network.Delay(n.ID, peer.ID, roundTrip/2)
		}
	}
	c.StartAll()
	return consortium{c, dialer("client")}
}

// connect returns a dealer's client for a node.
func (c consortium) connect(id string) *client.Client {
	identity, err := c.Key(nodetest.Dealer, keyfile.UseTLS).TLS()
	nodetest.Must(c.T, err)
	entry, err := c.Cluster.Cluster.Node(id)
	nodetest.Must(c.T, err)
	pin, err := c.Key("node/"+id, keyfile.UseTLS).Public()
	nodetest.Must(c.T, err)
	cl := client.NewClient(entry.Address, pin, identity, c.dial)
	c.T.Cleanup(cl.Close)
	return cl
}

func submit(ctx context.Context, cl *client.Client, note []byte) error {
	response, err := cl.Submit(ctx, note)
	if err == nil && response.Records[0].Status != "accepted" {
		err = fmt.Errorf("the record was not accepted: %+v", response.Records[0])
	}
	return err
}

// medianMillis times do(0) to do(samples-1), and returns the median.
func (c consortium) medianMillis(do func(i int) error) float64 {
	var times []float64
	for i := range samples {
		start := time.Now()
		nodetest.Must(c.T, do(i))
		times = append(times, time.Since(start).Seconds()*1000)
		c.WaitAgreed() // nodes outside the quorum finish later, and would compete with the next request for the CPUs
	}
	slices.Sort(times)
	return times[samples/2]
}

// latency returns the time from submitting one record to its acknowledgement, in milliseconds.
func (c consortium) latency(id string) float64 {
	cl, notes := c.connect(id), c.Readings(samples)
	return c.medianMillis(func(i int) error { return submit(c.T.Context(), cl, notes[i]) })
}

// measuredRoundTrip returns the duration of a trivial request, in milliseconds. It exceeds the configured round-trip
// time, because the simulated network's timers fire late.
func (c consortium) measuredRoundTrip() float64 {
	cl := c.connect(c.WaitLeader())
	return c.medianMillis(func(int) error {
		_, err := cl.Get(c.T.Context(), "/healthz")
		return err
	})
}

// rate calls do(0) to do(n-1) from several goroutines, until all calls are done or ctx ends. It returns the number of
// calls per second.
func (c consortium) rate(ctx context.Context, n, goroutines int, do func(i int) error) float64 {
	var next, done atomic.Int64
	var wg sync.WaitGroup
	start := time.Now()
	for range goroutines {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := do(i); err != nil {
					c.T.Error(err)
					return
				}
				done.Add(1)
			}
		})
	}
	wg.Wait()
	return float64(done.Load()) / time.Since(start).Seconds()
}

// writeRate submits each note in a request of its own, and returns the acknowledged records per second.
func (c consortium) writeRate(cl *client.Client, notes [][]byte) float64 {
	ctx := c.T.Context()
	return c.rate(ctx, len(notes), inFlight, func(i int) error { return submit(ctx, cl, notes[i]) })
}

// connectedToLeader returns a client that has already opened its connections.
func (c consortium) connectedToLeader() *client.Client {
	cl := c.connect(c.WaitLeader())
	c.writeRate(cl, c.Readings(2*inFlight))
	return cl
}

func BenchmarkWrites(b *testing.B) {
	for _, nodes := range []int{4, 8, 20} {
		for _, delay := range []time.Duration{0, roundTrip} {
			b.Run(fmt.Sprintf("nodes=%d/round-trip=%s", nodes, delay), func(b *testing.B) {
				c := startConsortium(b, nodes, delay)
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(c.measuredRoundTrip(), "ms-round-trip")
				b.ReportMetric(c.latency(c.WaitLeader()), "ms-at-leader")
				b.ReportMetric(c.latency(c.Followers()[0]), "ms-at-follower")
				b.ReportMetric(c.writeRate(c.connectedToLeader(), c.Readings(60_000/nodes)), "records/s")
			})
		}
	}
}

// BenchmarkProofsDuringWrites reads proof files of 20 records from a follower, alone and while the leader is saturated
// with writes. Each proof is the day's first read of its vehicle, so the node also has to log the read.
func BenchmarkProofsDuringWrites(b *testing.B) {
	const vehicles, historyLength, readers, writes = 3000, 20, 8, 10_000
	c := startConsortium(b, 4, 0)
	for i := range historyLength {
		var notes [][]byte
		for v := range vehicles {
			notes = append(notes, c.Reading(nodetest.VIN(v), int64(1000*(i+1))))
		}
		for submission := range slices.Chunk(notes, 1000) {
			c.Ack(c.WaitLeader(), submission...)
		}
	}
	c.WaitAgreed()
	follower, leader := c.connect(c.Followers()[0]), c.connectedToLeader()
	proofRate := func(ctx context.Context, first, n int) float64 {
		return c.rate(ctx, n, readers, func(i int) error {
			_, err := follower.Proof(b.Context(), record.VehicleSubject(nodetest.VIN(first+i)))
			return err
		})
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(c.writeRate(leader, c.Readings(writes)), "records/s-alone")
	b.ReportMetric(proofRate(b.Context(), 0, vehicles/3), "proofs/s-alone")

	notes := c.Readings(writes)
	writing, stop := context.WithCancel(b.Context())
	proofs := make(chan float64)
	go func() { proofs <- proofRate(writing, vehicles/3, vehicles*2/3) }()
	b.ReportMetric(c.writeRate(leader, notes), "records/s-together")
	stop()
	b.ReportMetric(<-proofs, "proofs/s-together")
}
