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

// Growth says what a log costs as it grows. It is of one node that is a
// cluster by itself, without the network: records are opened, their
// signatures checked, written to the ledger, appended to the tree and
// sealed, all of it synced, and the heads cosigned.
type Growth struct {
	Appends   []Append `json:"appends"`
	Flat      float64  `json:"flat"`               // processor time at the last size against the first; of wall time where the system does not tell
	Heap      float64  `json:"heap_and_stacks_mb"` // Go heap and stacks of the process at the last size, in 10^6 bytes
	Restart   float64  `json:"restart_s"`          // from nothing to ready for records, files in the page cache
	RaftDB    float64  `json:"raft_db_bytes"`      // on disk, a record
	TreeDB    float64  `json:"tree_db_bytes"`      // on disk, a record
	History   int      `json:"history_records"`    // records of the history that the following is about
	ProofMake float64  `json:"proof_make_ms"`      // median, by HTTPS
	Verify    float64  `json:"proof_verify_ms"`    // median
	ProofSize int      `json:"proof_bytes"`        // of the file

	Join        float64 `json:"join_s"`         // until a node that began with nothing has cosigned and published all of it
	JoinBytes   float64 `json:"join_mb"`        // that went over the network for it, both ways, in 10^6 bytes
	JoinRestart float64 `json:"join_restart_s"` // of that node

	FirstLoad FirstLoad `json:"first_load"`
}

// Append is the cost of a record at a size of the log, over the last half of it,
// but at most measuredRecords. The first and the last size are measured in turn.
type Append struct {
	Records int     `json:"records"` // in the log
	Wall    float64 `json:"us"`      // time a record, in microseconds
	CPU     float64 `json:"cpu_us"`  // processor time a record, in microseconds; 0 where the system does not tell
}

const (
	growRecords     = 2000    // in a submission; a request of the API can be as large
	measuredRecords = 200_000 // before each size
	turnRecords     = 20_000  // of those at the last size, between two logs of the first
)

// watched is the vehicle whose history the proof is made of: a vehicle
// beyond those that the rest is spread over.
const watched = vehicles + 1

func grow(ctx context.Context, cfg *Config) (*Growth, error) {
	cfg.Progress("founding one node")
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
			c, small, err = g.inTurn(ctx, size, cfg.Grow[0], filepath.Join(cfg.Dir, "small"))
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
	g.forge = nil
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

// growing is a log that grows.
type growing struct {
	cluster *embed.Cluster
	id      string
	forge   *forge
	records int           // so far
	every   int           // so many records, one is of the watched vehicle
	moved   *atomic.Int64 // bytes on the connections that nodes open
}

// newGrowing founds a log. The history of 100 records is spread evenly over its last size.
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
	if g.forge, err = newForge(c, vehicles); err != nil {
		c.Stop()
		return nil, err
	}
	return g, nil
}

func (g *growing) node() *node.Node { return g.cluster.Nodes[g.id] }

func measuredFrom(size int) int { return size - min(size/2, measuredRecords) }

// to grows the log to a size and measures the last part of the way.
func (g *growing) to(ctx context.Context, size int) (cost, error) {
	if _, err := g.fill(ctx, measuredFrom(size)); err != nil {
		return cost{}, err
	}
	return g.fill(ctx, size)
}

// inTurn grows and measures the log in turn with fresh logs of the first size, in dir.
// One of those takes a fraction of a second, and a machine's speed drifts over minutes.
func (g *growing) inTurn(ctx context.Context, size, first int, dir string) (large, small cost, err error) {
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

// cost is that of some records.
type cost struct {
	records   int
	wall, cpu time.Duration
}

func (c cost) plus(d cost) cost { return cost{c.records + d.records, c.wall + d.wall, c.cpu + d.cpu} }

func (c cost) each(size int) Append {
	n := float64(c.records)
	return Append{Records: size, Wall: round(float64(c.wall.Microseconds()) / n), CPU: round(float64(c.cpu.Microseconds()) / n)}
}

// submit appends fresh records in one submission. What counts is from the
// signed bytes to the answer.
func (g *growing) submit(ctx context.Context, n int) (cost, error) {
	notes, err := g.forge.sign(n)
	if err != nil {
		return cost{}, err
	}
	for i := range notes {
		if (g.records+i)%g.every == 0 {
			if notes[i], err = g.forge.note(i, vehicle(watched), time.Now()); err != nil {
				return cost{}, err
			}
		}
	}
	start, cpu := time.Now(), processorTime()
	ans, err := g.node().Submit(ctx, notes...)
	if err != nil {
		return cost{}, err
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

// heapAndStacks is what Go holds for data and goroutines, in bytes, after a
// collection.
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
		return errors.New("the node came back with another tree")
	}
	return nil
}
