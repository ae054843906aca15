package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/verify"
)

// Growth holds the costs of a growing log, measured on a single-node cluster without the network. They include
// parsing, signature verification, synced ledger and tree writes, sealing and cosigning.
type Growth struct {
	Appends   []Append `json:"appends"`
	Flat      float64  `json:"flat"`               // CPU (or wall) time per record, last size divided by first
	Heap      float64  `json:"heap_and_stacks_mb"` // Go heap and stacks at the last size, in MB
	Restart   float64  `json:"restart_s"`          // time from start to ready, with a warm page cache
	RaftDB    float64  `json:"raft_db_bytes"`      // disk space per record
	TreeDB    float64  `json:"tree_db_bytes"`      // disk space per record
	History   int      `json:"history_records"`    // length of the history used for the proof figures
	ProofMake float64  `json:"proof_make_ms"`      // median time to fetch the proof over HTTPS
	Verify    float64  `json:"proof_verify_ms"`    // median time to verify the proof
	ProofSize int      `json:"proof_bytes"`        // size of the proof file

	Join        float64 `json:"join_s"`         // time for an empty node to cosign and publish the whole log
	JoinBytes   float64 `json:"join_mb"`        // network traffic of the join in both directions, in MB
	JoinRestart float64 `json:"join_restart_s"` // restart time of the joined node

	FirstLoad FirstLoad `json:"first_load"`
}

// Append is the cost per record at one log size. The cost is averaged over the second half of the log, or over the
// last measuredRecords records if those are fewer. Measurements at the smallest and largest sizes are interleaved.
type Append struct {
	Records int     `json:"records"` // log size
	Wall    float64 `json:"us"`      // wall time per record, in microseconds
	CPU     float64 `json:"cpu_us"`  // CPU time per record, in microseconds; 0 if unavailable
}

const (
	growRecords     = 2000    // records per submission, within the API's limit
	measuredRecords = 200_000 // maximum number of appends timed at each log size
	turnRecords     = 20_000  // records added to the large log between small-log measurements
)

// watched is the vehicle used for the proof measurements. It is outside the range of the random workload.
const watched = vehicles + 1

func grow(ctx context.Context, cfg *Config) (*Growth, error) {
	cfg.Progress("starting one node")
	last := cfg.Grow[len(cfg.Grow)-1]
	g, err := newGrowing(ctx, filepath.Join(cfg.Dir, "grow"), last)
	if err != nil {
		return nil, err
	}
	defer g.cluster.Stop()
	out := &Growth{}
	for i, size := range cfg.Grow {
		cfg.Progress("growing to %d records", size)
		var c, small cost
		if i == 0 || size < last {
			c, err = g.to(ctx, size)
		} else {
			c, small, err = g.interleave(ctx, size, cfg.Grow[0], filepath.Join(cfg.Dir, "small"))
			out.Appends[0] = small.each(cfg.Grow[0])
		}
		if err != nil {
			return nil, err
		}
		out.Appends = append(out.Appends, c.each(size))
	}
	first, now := out.Appends[0], out.Appends[len(out.Appends)-1]
	if out.Flat = round(now.Wall / first.Wall); first.CPU > 0 {
		out.Flat = round(now.CPU / first.CPU)
	}
	g.generator = nil
	out.Heap = round(heapAndStacks() / 1e6)
	if err := g.proof(ctx, out); err != nil {
		return nil, err
	}
	if err := g.restart(ctx, out); err != nil {
		return nil, err
	}
	cfg.Progress("a fresh node joins")
	return out, g.join(ctx, out)
}

// growing is the log under test in the growth benchmark.
type growing struct {
	cluster   *embed.Cluster
	id        string
	generator *generator
	records   int           // records appended so far
	every     int           // one record in this many belongs to the watched vehicle
	moved     *atomic.Int64 // bytes sent and received between the nodes
}

// newGrowing bootstraps a log that will grow to last records. Of those, 100 evenly spaced records belong to the
// watched vehicle.
func newGrowing(ctx context.Context, dir string, last int) (*growing, error) {
	starting, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	moved := new(atomic.Int64)
	c, err := embed.Start(starting, embed.Config{
		Dir: dir, Voters: true, LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] },
		Each: func(_ string, c *node.Config) { c.Dial = counted(moved) },
	})
	if err != nil {
		return nil, err
	}
	g := &growing{cluster: c, id: c.IDs()[0], moved: moved, every: max(last/100, 1)}
	if g.generator, err = newGenerator(c, vehicles); err != nil {
		c.Stop()
		return nil, err
	}
	return g, nil
}

func (g *growing) node() *node.Node { return g.cluster.Nodes[g.id] }

func measuredFrom(size int) int { return size - min(size/2, measuredRecords) }

// to grows the log to size and measures the final appends.
func (g *growing) to(ctx context.Context, size int) (cost, error) {
	if _, err := g.fill(ctx, measuredFrom(size)); err != nil {
		return cost{}, err
	}
	return g.fill(ctx, size)
}

// interleave alternates between two measurements: growing this log, and growing a new small log in dir to the size
// given by first. A small log takes under a second to measure, so a single measurement would be distorted by drift
// in the machine's speed.
func (g *growing) interleave(ctx context.Context, size, first int, dir string) (large, small cost, err error) {
	if _, err := g.fill(ctx, measuredFrom(size)); err != nil {
		return large, small, err
	}
	for g.records < size {
		fresh, err := newGrowing(ctx, dir, size)
		if err != nil {
			return large, small, err
		}
		s, errSmall := fresh.to(ctx, first)
		l, errLarge := g.fill(ctx, min(g.records+turnRecords, size))
		fresh.cluster.Stop()
		if err := errors.Join(errSmall, errLarge, os.RemoveAll(dir)); err != nil {
			return large, small, err
		}
		large, small = large.plus(l), small.plus(s)
	}
	return large, small, nil
}

func (g *growing) fill(ctx context.Context, size int) (total cost, err error) {
	for g.records < size {
		c, err := g.submit(ctx, min(growRecords, size-g.records))
		if err != nil {
			return total, err
		}
		total = total.plus(c)
	}
	return total, nil
}

// cost is the time taken to append a number of records.
type cost struct {
	records   int
	wall, cpu time.Duration
}

func (c cost) plus(d cost) cost { return cost{c.records + d.records, c.wall + d.wall, c.cpu + d.cpu} }

func (c cost) each(size int) Append {
	n := float64(c.records)
	return Append{Records: size, Wall: round(float64(c.wall.Microseconds()) / n),
		CPU: round(float64(c.cpu.Microseconds()) / n)}
}

// submit appends new records in one submission. The measured time excludes signing.
func (g *growing) submit(ctx context.Context, n int) (cost, error) {
	notes, err := g.generator.sign(n)
	if err != nil {
		return cost{}, err
	}
	for i := range notes {
		if (g.records+i)%g.every == 0 {
			if notes[i], err = g.generator.note(i, vehicle(watched), time.Now()); err != nil {
				return cost{}, err
			}
		}
	}
	start, cpu := time.Now(), processorTime()
	ans, err := g.node().Submit(ctx, notes...)
	if err != nil {
		return cost{}, fmt.Errorf("append to a log of %d records: %w", g.records, err)
	}
	c := cost{n, time.Since(start), processorTime() - cpu}
	for _, r := range ans.Records {
		if r.Status != "accepted" {
			return cost{}, fmt.Errorf("a record was not accepted: %+v", r)
		}
	}
	g.records += n
	return c, nil
}

// heapAndStacks returns the size of the Go heap and stacks after a garbage collection, in bytes.
func heapAndStacks() float64 {
	runtime.GC()
	debug.FreeOSMemory()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc + m.StackInuse)
}

// proof makes and verifies the proof of the watched vehicle's history.
func (g *growing) proof(ctx context.Context, out *Growth) error {
	policy, err := g.cluster.Policy()
	if err != nil {
		return err
	}
	client, err := g.cluster.Client(g.id, g.cluster.Cluster.Members[0].Name)
	if err != nil {
		return err
	}
	defer client.Close()
	var makes, checks []float64
	for range 21 {
		start := time.Now()
		file, err := client.Proof(ctx, vehicle(watched))
		if err != nil {
			return err
		}
		made := time.Now()
		rep := verify.Verify(file, verify.Options{Policy: policy, Now: time.Now(), Subject: vehicle(watched)})
		checked := time.Now()
		if !rep.Verified {
			return fmt.Errorf("the proof does not verify: %w", rep.Failure)
		}
		out.History, out.ProofSize = rep.Records, len(file)
		makes = append(makes, float64(made.Sub(start).Microseconds())/1000)
		checks = append(checks, float64(checked.Sub(made).Microseconds())/1000)
	}
	out.ProofMake, out.Verify = round(median(makes)), round(median(checks))
	return nil
}

// restart stops the node and measures how long it takes to be ready again.
func (g *growing) restart(ctx context.Context, out *Growth) error {
	before := g.node().Status()
	g.cluster.StopNode(g.id)
	data := g.cluster.Cluster.DataPath(g.id)
	for name, to := range map[string]*float64{"raft.db": &out.RaftDB, "tree.db": &out.TreeDB} {
		info, err := os.Stat(filepath.Join(data, name))
		if err != nil {
			return err
		}
		*to = round(float64(info.Size()) / float64(g.records))
	}
	start := time.Now()
	if err := g.cluster.Run(g.id); err != nil {
		return err
	}
	if err := g.cluster.Ready(ctx); err != nil {
		return err
	}
	out.Restart = round(time.Since(start).Seconds())
	if after := g.node().Status(); after.TreeSize != before.TreeSize || after.Published != before.Published {
		return errors.New("the node restarted with a different tree")
	}
	return nil
}
