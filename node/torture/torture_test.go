//go:build unix

package torture

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/store"
)

var (
	duration = flag.Duration("torture.duration", 0, "how long to inject faults; 0 for a short run")
	seed     = flag.Uint64("torture.seed", 1, "seed of the fault schedule")
	nodes    = flag.Int("torture.nodes", 4, "number of initial nodes; all but one are voters")
)

// Nodes are killed, frozen, partitioned, slowed, given skewed clocks and full disks, emptied, added, removed and
// replaced while clients write and read. No acknowledged record may be lost or duplicated, all nodes must converge on
// one tree, every checkpoint must be consistent with it, and strict reads must be linearizable.
func TestTorture_Long(t *testing.T) {
	t.Parallel()
	length := *duration
	long := length > 0
	if !long {
		length = 9 * time.Second
		if testing.Short() { // as under the race detector
			length = 4 * time.Second
		}
	}
	if *nodes < 4 || *nodes > 9 {
		t.Fatal("4 to 9 nodes are expected")
	}
	begun := time.Now()
	logf := func(format string, args ...any) {
		line := fmt.Sprintf("%7.2fs ", time.Since(begun).Seconds()) + fmt.Sprintf(format, args...)
		if long {
			fmt.Println(line)
		} else {
			t.Log(line)
		}
	}
	w := newWorld(t, *nodes, logf)
	plan := schedule(*seed, length, w.founders())
	logf("seed %d, %d nodes, %v, %d faults", *seed, *nodes, length, len(plan))

	ctx := t.Context()
	retryCtx, giveUp := context.WithTimeout(ctx, length+recoveryTimeout)
	defer giveUp()
	stop, stopClients := context.WithCancel(retryCtx)
	watching, stopWatching := context.WithCancel(retryCtx)
	var watchers sync.WaitGroup
	defer watchers.Wait()
	defer stopWatching()
	var quiet leaderlessTimer
	watchers.Go(func() { w.supervise(watching) })
	watchers.Go(func() { w.watch(watching, &quiet) })
	diagnosed := make(chan struct{})
	cancelDiagnosis := context.AfterFunc(retryCtx, func() { defer close(diagnosed); w.diagnose() })
	defer func() {
		if !cancelDiagnosis() {
			<-diagnosed
		}
	}()
	w.ready(retryCtx)
	c := w.startClients(stop, retryCtx, *seed)
	g := c.governors()
	quiet.begin()
	w.play(retryCtx, plan, g)
	logf("the faults are over; %d membership changes were not started", g.stop())
	w.relay.HealAll()
	<-g.done
	stopClients()
	c.running.Wait()
	logf("the clients have finished")
	w.awaitConvergence(retryCtx)
	w.checkDocuments(retryCtx)
	w.awaitReadRecords(retryCtx)
	w.awaitConvergence(retryCtx)
	gone := quiet.end()
	stopWatching()
	watchers.Wait()
	logf("all nodes have the same tree size")
	w.gather(t)
	v := check(w.seen)
	report(w, c, v, gone, logf)
	for _, what := range v.violations {
		t.Errorf("seed %d: %s", *seed, what)
	}
	if w.seen.acked() == 0 || c.reads == 0 || w.seen.proofs == 0 {
		t.Errorf("seed %d: too little activity to check: %d records acknowledged, %d strict reads, %d proofs", *seed, w.seen.acked(), c.reads, w.seen.proofs)
	}
}

// play injects the scheduled faults.
func (w *world) play(ctx context.Context, plan []event, g *governors) {
	start := time.Now()
	var inProgress sync.WaitGroup
	defer inProgress.Wait()
	for _, e := range plan {
		pause(ctx, time.Until(start.Add(e.at)))
		if ctx.Err() != nil {
			return
		}
		if e.kind == added || e.kind == removed || e.kind == replaced {
			w.logf("%v", e)
			g.requests <- e
			continue
		}
		if e.kind == diskLost {
			inProgress.Go(func() { w.loseDisk(ctx, e) })
			continue
		}
		inProgress.Go(func() {
			end := w.inject(e)
			if end == nil {
				w.logf("%v: does not apply now", e)
				return
			}
			w.logf("%v", e)
			pause(ctx, e.length)
			end()
		})
	}
}

// ready waits for the bootstrap to complete.
func (w *world) ready(ctx context.Context) {
	w.t.Helper()
	for _, id := range w.founders() {
		for {
			once, cancel := context.WithTimeout(ctx, time.Second)
			s, err := w.client(id).Status(once)
			cancel()
			if err == nil && s.Published > 0 && len(s.NotReady) == 0 {
				break
			}
			if ctx.Err() != nil {
				w.t.Fatalf("%s does not become ready: %v, %+v", id, err, s)
			}
			pause(ctx, 20*time.Millisecond)
		}
	}
}

// awaitConvergence waits until all remaining nodes have published the same tree.
func (w *world) awaitConvergence(ctx context.Context) {
	w.t.Helper()
	for {
		sizes := map[uint64]bool{}
		var output []string
		for _, id := range w.ids() {
			once, cancel := context.WithTimeout(ctx, time.Second)
			s, err := w.client(id).Status(once)
			cancel()
			if err != nil {
				sizes[0] = true
				output = append(output, fmt.Sprintf("%s: %v", id, err))
				continue
			}
			sizes[s.TreeSize], sizes[s.Published] = true, true
			output = append(output, fmt.Sprintf("%s, %s: tree %d, published %d", id, s.Role, s.TreeSize, s.Published))
		}
		if len(sizes) == 1 && !sizes[0] {
			return
		}
		if ctx.Err() != nil {
			w.t.Fatalf("seed %d: the nodes did not reach the same tree size: %s; violations so far: %s", *seed, strings.Join(output, "; "), strings.Join(w.seen.violations, "; "))
		}
		pause(ctx, 100*time.Millisecond)
	}
}

// diagnose logs each node's state, to help debug a stalled cluster.
func (w *world) diagnose() {
	for _, id := range w.ids() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		status, err := w.client(id).Get(ctx, "/v1/status")
		cancel()
		w.logf("%s: %s %v", id, status, err)
	}
	w.each(func(m *machine) {
		if m.run != nil {
			w.logf("last output of %s:\n%s", m.id, m.run.output.last(60))
		}
	})
}

// leaderlessTimer measures the longest time without a leader.
type leaderlessTimer struct {
	mu      sync.Mutex
	counts  bool
	since   time.Time // when a leader was seen last
	longest time.Duration
}

func (s *leaderlessTimer) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts, s.since, s.longest = true, time.Now(), 0
}

func (s *leaderlessTimer) sawLeader() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.counts {
		s.longest = max(s.longest, time.Since(s.since))
		s.since = time.Now()
	}
}

func (s *leaderlessTimer) end() time.Duration {
	s.sawLeader()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts = false
	return s.longest
}

// watch polls each node's role and checkpoint.
func (w *world) watch(ctx context.Context, quiet *leaderlessTimer) {
	var all sync.WaitGroup
	defer all.Wait()
	watched := map[string]bool{}
	for ctx.Err() == nil {
		for _, id := range w.ids() {
			if watched[id] {
				continue
			}
			watched[id] = true
			all.Go(func() {
				client := w.client(id)
				for ctx.Err() == nil {
					once, cancel := context.WithTimeout(ctx, 2*time.Second)
					if s, err := client.Status(once); err == nil && s.Role == "leader" {
						quiet.sawLeader()
					}
					if note, err := client.Get(once, "/checkpoint"); err == nil {
						w.signedHead(note, id)
					}
					cancel()
					pause(ctx, 100*time.Millisecond)
				}
			})
		}
		pause(ctx, 100*time.Millisecond)
	}
}

// gather stops the nodes and reads their trees from disk.
func (w *world) gather(t *testing.T) {
	t.Helper()
	var ending sync.WaitGroup
	w.each(func(m *machine) {
		if m.run != nil {
			ending.Go(func() {
				err := m.run.stop()
				if code, _ := m.run.exitReason(); m.leaves && code == "node_removed" { // it has just learnt of its removal
					return
				}
				if err != nil {
					w.seen.addViolation(fmt.Sprintf("%s did not shut down cleanly: %v", m.id, err))
				}
			})
		}
	})
	ending.Wait()
	w.each(func(m *machine) {
		dir := w.cluster.DataPath(m.id)
		tree, ledger, err := openBoth(dir)
		if err != nil {
			if !m.gone && !m.leaves { // a removed node may have been wiped or never started
				w.seen.addViolation(fmt.Sprintf("cannot open the data of %s: %v", m.id, err))
			}
			return
		}
		defer tree.Close()
		defer ledger.Close()
		leaves, err := leavesOf(tree)
		if err != nil {
			w.seen.addViolation(fmt.Sprintf("the tree of %s: %v", m.id, err))
			return
		}
		w.seen.trees[m.id] = leaves
		w.seen.partial[m.id] = m.gone || m.leaves
	})
	for _, id := range w.founders() {
		if rep, err := datadir.Check(t.Context(), w.cluster.DataPath(id), datadir.CheckOptions{Node: id}); err != nil || len(rep.Damage) > 0 {
			w.seen.addViolation(fmt.Sprintf("node check of %s: %v, %+v", id, err, rep))
		}
	}
	id := w.founders()[0]
	rep, err := datadir.Audit(t.Context(), w.cluster.DataPath(id), datadir.AuditOptions{Now: time.Now().Add(2 * longest), Temp: t.TempDir()})
	if err != nil || len(rep.Wrong) > 0 {
		w.seen.addViolation(fmt.Sprintf("audit of %s: %v, %+v", id, err, rep))
	}
}

func openBoth(dir string) (*log.Log, *store.Store, error) {
	ledger, err := store.Open(filepath.Join(dir, "raft.db"), store.Config{ReadOnly: true})
	if err != nil {
		return nil, nil, err
	}
	tree, err := log.Open(filepath.Join(dir, "tree.db"), log.Config{ReadOnly: true})
	if err != nil {
		ledger.Close()
		return nil, nil, err
	}
	return tree, ledger, nil
}

// leavesOf reads all leaf hashes of a tree and checks them against its root.
func leavesOf(tree *log.Log) ([]leaf, error) {
	v := tree.View()
	if v == nil {
		return nil, nil
	}
	defer v.Release()
	out := make([]leaf, v.Size)
	for i := range out {
		_, _, seal, err := v.Place(uint64(i))
		if err != nil {
			return nil, err
		}
		h, err := v.LeafHash(uint64(i))
		if err != nil {
			return nil, err
		}
		out[i] = leaf{h, seal}
	}
	return out, nil
}

// report prints the injected faults and the results.
func report(w *world, c *clients, v *verdict, leaderless time.Duration, logf func(string, ...any)) {
	var b bytes.Buffer
	fmt.Fprintf(&b, "seed %d\nfaults injected:", *seed)
	total := 0
	for _, k := range kinds {
		fmt.Fprintf(&b, " %s %d,", k, w.faults[k])
		total += w.faults[k]
	}
	fmt.Fprintf(&b, " in all %d\n", total)
	fmt.Fprintf(&b, "nodes that stopped themselves: %v\n", w.selfStops)
	fmt.Fprintf(&b, "records acknowledged: %d, %d submissions sent again\n", w.seen.acked(), c.resubmissions)
	fmt.Fprintf(&b, "records lost: %d\n", v.lost)
	fmt.Fprintf(&b, "strict reads: %d; proof files and receipts verified: %d; tree heads seen: %d; leaves: %d\n",
		c.reads, w.seen.proofs, len(w.seen.heads), len(w.seen.trees[w.founders()[0]]))
	fmt.Fprintf(&b, "longest time without a leader: %.1f s\n", leaderless.Seconds())
	fmt.Fprintf(&b, "client errors: %v\n", c.errors)
	fmt.Fprintf(&b, "inconsistent: %d", len(v.violations))
	logf("%s", b.String())
}
