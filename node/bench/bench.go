package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/verify"
)

// Config configures a benchmark run.
type Config struct {
	Dir      string                           // an empty or absent directory for keys and data
	Seconds  float64                          // duration of each phase (default 5)
	Inflight []int                            // numbers of concurrent requests to test; nil selects 1, 64 and 1,024
	Grow     []int                            // ascending log sizes, in records, for the growth benchmark; nil skips it
	Progress func(format string, args ...any) // optional progress callback
}

// GrowSizes are the sizes that `milepost bench --grow` measures at.
var GrowSizes = []int{10_000, 100_000, 1_000_000}

// Figures holds the benchmark results.
type Figures struct {
	Inflight  map[string]Phase `json:"inflight"` // single-record requests, keyed by concurrency
	Bulk      Phase            `json:"bulk"`     // bulkInflight concurrent requests, each with bulkRecords records
	Fdatasync float64          `json:"fdatasync_per_s"`
	Ed25519   float64          `json:"ed25519_verify_per_s"` // measured with the circl library on one core
	Grow      *Growth          `json:"grow,omitempty"`

	Expanded float64 `json:"-"` // verifications per second with expanded keys, on one core
}

// Phase is one measurement.
type Phase struct {
	Acked float64 `json:"acked_per_s"` // records acknowledged per second
	P50   float64 `json:"p50_ms"`      // median request latency
	P99   float64 `json:"p99_ms"`
	CPU   float64 `json:"cpu_us"` // CPU microseconds per record for nodes and clients; 0 if unavailable
}

// A bulk request is smaller than a Raft batch, so each batch combines several requests.
const (
	bulkRecords  = 256
	bulkInflight = 8
)

// machineTime is the duration of each baseline sample taken between phases. The median sample is reported.
const machineTime = 300 * time.Millisecond

// Run runs the benchmark, which takes minutes if Config.Grow is set.
func Run(ctx context.Context, cfg Config) (*Figures, error) {
	if cfg.Seconds <= 0 {
		cfg.Seconds = 5
	}
	if cfg.Inflight == nil {
		cfg.Inflight = []int{1, 64, 1024}
	}
	if cfg.Progress == nil {
		cfg.Progress = func(string, ...any) {}
	}
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("make the directory: %w", err)
	}
	f := &Figures{Inflight: map[string]Phase{}}
	m := &machine{dir: cfg.Dir}
	if err := run(ctx, &cfg, f, m); err != nil {
		return nil, err
	}
	if len(cfg.Grow) > 0 {
		var err error
		if f.Grow, err = grow(ctx, &cfg); err != nil {
			return nil, fmt.Errorf("growth: %w", err)
		}
		if f.Grow.FirstLoad, err = firstLoad(ctx, &cfg); err != nil {
			return nil, fmt.Errorf("first load: %w", err)
		}
	}
	f.Fdatasync, f.Ed25519, f.Expanded = median(m.fdatasync), median(m.ed25519), median(m.expanded)
	return f, nil
}

func run(ctx context.Context, cfg *Config, f *Figures, m *machine) error {
	b, err := newLoad(ctx, cfg, "cluster")
	if err != nil {
		return err
	}
	defer b.close()
	for _, n := range cfg.Inflight {
		if err := m.measure(); err != nil {
			return err
		}
		cfg.Progress("%d requests in flight", n)
		p, err := b.phase(ctx, shape{clients: n, records: 1}, cfg.Seconds)
		if err != nil {
			return fmt.Errorf("%d requests in flight: %w", n, err)
		}
		f.Inflight[strconv.Itoa(n)] = p
	}
	if err := m.measure(); err != nil {
		return err
	}
	cfg.Progress("%d requests of %d records in flight", bulkInflight, bulkRecords)
	if f.Bulk, err = b.phase(ctx, shape{clients: bulkInflight, records: bulkRecords}, cfg.Seconds); err != nil {
		return fmt.Errorf("bulk: %w", err)
	}
	if err := m.measure(); err != nil {
		return err
	}
	return b.agree(ctx)
}

// load holds a running cluster and its clients.
type load struct {
	cluster   *embed.Cluster
	policy    *verify.Policy
	generator *generator
	clients   map[string]*client.Client // one client per node, for verification
	senders   []*sender                 // connections to the leader, one per concurrent request
	leader    string
	acked     int // records acknowledged in all phases
}

// newLoad starts three voters in a subdirectory of the benchmark directory.
func newLoad(ctx context.Context, cfg *Config, dir string) (_ *load, err error) {
	cfg.Progress("starting three nodes")
	starting, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	c, err := embed.Start(starting, embed.Config{Dir: filepath.Join(cfg.Dir, dir), Voters: true})
	if err != nil {
		return nil, err
	}
	b := &load{cluster: c, leader: c.Leader(), clients: map[string]*client.Client{}}
	defer func() {
		if err != nil {
			b.close()
		}
	}()
	if b.policy, err = c.Policy(); err != nil {
		return nil, err
	}
	if b.generator, err = newGenerator(c, vehicles); err != nil {
		return nil, err
	}
	for _, id := range c.IDs() {
		if b.clients[id], err = c.Client(id, b.generator.authors[0]); err != nil {
			return nil, err
		}
	}
	return b, nil
}

func (b *load) close() {
	for _, c := range b.clients {
		c.Close()
	}
	for _, s := range b.senders {
		s.close()
	}
	b.cluster.Stop()
}

// agree checks that all nodes converge on one tree that is large enough to hold every acknowledged record.
func (b *load) agree(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for {
		sizes := map[uint64]bool{}
		for _, n := range b.cluster.Nodes {
			s := n.Status()
			sizes[s.TreeSize], sizes[s.Published] = true, true
		}
		// Each node cosigns only its own root, so equal sizes cosigned by all nodes imply equal roots.
		if len(sizes) == 1 {
			for size := range sizes {
				if size < uint64(b.acked) {
					return fmt.Errorf("%d records were acknowledged, the tree has %d leaves", b.acked, size)
				}
			}
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the nodes did not converge on one tree: %w", ctx.Err())
		case <-time.After(10 * time.Millisecond):
		}
	}
}
