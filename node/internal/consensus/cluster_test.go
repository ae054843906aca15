package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/election"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
)

// progressLimit is the simulated time within which a cluster without faults must make progress.
const progressLimit = time.Minute

var errRestart = errors.New("restart requested by the test")

// simCluster runs the production engine, election guard, transport guard and ledger on a simulated network and clock.
// The voters are named a, b, c and so on; the last node has no vote.
type simCluster struct {
	t           *testing.T
	timeout     time.Duration
	ids, voters []string
	servers     raft.Configuration
	nodes       map[string]*simNode
	history     *history
	interceptor atomic.Pointer[interceptor]
	writes      atomic.Int64    // makes each entry unique
	ctx         context.Context // ends with the scenario
}

type simNode struct {
	cluster  *simCluster
	id, dir  string
	ledger   *slowLedger
	state    *merkleState
	engine   atomic.Pointer[Engine]
	endpoint atomic.Pointer[endpoint]
	exits    atomic.Int64 // times that the node has stopped
}

// slowLedger adds latency to appends.
type slowLedger struct {
	*store.Store
	latency atomic.Int64 // nanoseconds
}

func (l *slowLedger) StoreLogs(entries []*raft.Log) error {
	defer time.Sleep(time.Duration(l.latency.Load()))
	return l.Store.StoreLogs(entries)
}

// simulate runs a scenario on a new cluster. Simulations must not run in parallel: they share fair.Go's goroutines.
func simulate(t *testing.T, voters int, timeout time.Duration, scenario func(*simCluster)) {
	defer func() {
		// The library leaks the goroutines of stuck transfers, and some of its futures never resolve after a shutdown.
		if r := recover(); r != nil && !strings.Contains(fmt.Sprint(r), "main bubble goroutine has exited") {
			panic(r)
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		c := newSimCluster(ctx, t, voters, timeout)
		var running sync.WaitGroup
		for _, n := range c.nodes {
			running.Go(n.run)
		}
		defer func() {
			cancel()
			running.Wait()
			time.Sleep(time.Hour) // lets delayed messages and pooled goroutines finish
		}()
		// The nodes' timers keep simulated time running, so a blocked scenario would otherwise spin indefinitely.
		overdue := time.AfterFunc(20*progressLimit, func() {
			t.Error("no progress: the scenario is blocked")
			cancel()
		})
		defer overdue.Stop()
		synctest.Wait()
		c.requireProgress()
		scenario(c)
	})
}

func newSimCluster(ctx context.Context, t *testing.T, voters int, timeout time.Duration) *simCluster {
	c := &simCluster{
		t: t, ctx: ctx, timeout: timeout, nodes: map[string]*simNode{}, ids: strings.Split("abcdef", "")[:voters+1],
		history: &history{t: t, leaders: map[uint64]string{}, roots: map[uint64]string{}},
	}
	c.voters = c.ids[:voters]
	for _, id := range c.ids {
		c.servers.Servers = append(c.servers.Servers, server(id))
	}
	c.servers.Servers[voters].Suffrage = raft.Nonvoter
	c.heal()
	for _, id := range c.ids {
		n := &simNode{cluster: c, id: id, dir: t.TempDir()}
		ledger, err := store.Open(filepath.Join(n.dir, "raft.db"), store.Config{
			Storing: n.storing,
			Failed:  func(err error) { t.Errorf("ledger of %s: %v", id, err) },
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { ledger.Close() })
		n.ledger, n.state = &slowLedger{Store: ledger}, newMerkleState(n)
		c.nodes[id] = n
	}
	return c
}

func server(id string) raft.Server {
	return raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)}
}

func (n *simNode) peers() []string {
	return slices.DeleteFunc(slices.Clone(n.cluster.ids), func(id string) bool { return id == n.id })
}

func (n *simNode) storing(before, term uint64, entries []*raft.Log) {
	for _, entry := range entries {
		if entry.Type == raft.LogCommand {
			proposer, _, _ := strings.Cut(string(entry.Data), " ")
			n.cluster.history.actsAsLeader(proposer, entry.Term)
		}
	}
	n.engine.Load().SendEarly(before, term, entries)
}

// run acts as the service manager: it restarts the node one second after each exit.
func (n *simNode) run() {
	c := n.cluster
	for {
		engine := n.newEngine()
		n.engine.Store(engine)
		if err := engine.Start(); err != nil {
			c.t.Errorf("start %s: %v", n.id, err)
		}
		life := engine.cfg.Life
		select {
		case <-c.ctx.Done():
		case <-life.Done():
			n.exits.Add(1)
			if err := life.Err(); err != errRestart && fault.Code(err) != "no_majority" {
				c.t.Errorf("%s stopped: %v", n.id, err)
			}
		}
		life.Cancel()
		life.Wait()
		if !engine.Stop() {
			c.t.Errorf("Raft on %s did not stop", n.id)
		}
		if !lifecycle.Sleep(c.ctx, time.Second) {
			return
		}
	}
}

func (n *simNode) newEngine() *Engine {
	c := n.cluster
	logger := slog.New(slog.DiscardHandler)
	if *showLogs {
		logger = slog.New(slog.NewTextHandler(c.t.Output(), nil)).With("node", n.id)
	}
	life := lifecycle.New(logger, func(context.Context) {})
	guard := election.New(election.Config{
		ID: n.id, Origin: "simulation", MarkPath: filepath.Join(n.dir, "reached"), Ledger: n.ledger.Store,
		Life: life, Log: logger, Peers: n.peers, Query: c.queryProgress, OnTerm: func() {},
		CommitIndex: func() uint64 { return n.engine.Load().CommitIndex() },
		Servers:     func() []raft.Server { return c.servers.Servers },
		Quorums:     func() []election.Quorum { return []election.Quorum{{Cosigners: c.ids, Needed: len(c.voters)}} },
		Applied: func() (uint64, uint64) {
			at := n.state.position()
			return at.Index, at.Term
		},
	})
	return New(Config{
		ID: n.id, Address: n.id, Timeout: c.timeout, Bootstrap: &c.servers, Ledger: n.ledger, State: n.state,
		Election: guard, Life: life, Log: logger, Now: time.Now, Connect: n.connect,
		Applied:  func() (store.Applied, error) { return n.state.position(), nil },
		Rejected: func(peer string, err error) { c.t.Errorf("%s blamed honest node %s: %v", n.id, peer, err) },
	})
}

func (c *simCluster) queryProgress(_ context.Context, id string) (*setback.Reach, bool) {
	if e := c.engine(id); e != nil && e.Raft() != nil {
		if reach, err := e.cfg.Election.Reach(); err == nil {
			return &reach, false
		}
	}
	return nil, false
}

func (c *simCluster) engine(id string) *Engine { return c.nodes[id].engine.Load() }

func (c *simCluster) intercept(i interceptor) { c.interceptor.Store(&i) }

func (c *simCluster) heal() {
	c.intercept(func(_ message, deliver func() error) error { return deliver() })
}

// leader returns the node that leads in the highest term, or the first voter if no node leads.
func (c *simCluster) leader() string {
	leader, term := c.voters[0], uint64(0)
	for _, id := range c.voters {
		if e := c.engine(id); e.Leads() && e.Term() > term {
			leader, term = id, e.Term()
		}
	}
	return leader
}

// write proposes a new entry at a node and reports whether it was acknowledged.
func (c *simCluster) write(id string) bool {
	leaf := fmt.Sprintf("%s %d", id, c.writes.Add(1))
	_, err := c.engine(id).Apply([]byte(leaf), func() {})
	if err == nil {
		c.history.acknowledge(leaf)
	}
	return err == nil
}

func (c *simCluster) await(what string, condition func() bool) {
	c.t.Helper()
	for deadline := time.Now().Add(progressLimit); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			c.t.Fatalf("no progress: waited %s for %s", progressLimit, what)
		}
	}
}

// campaign delivers a TimeoutNow request, as if left over from an earlier transfer. The node starts an election.
func (c *simCluster) campaign(id string) {
	m := message{from: c.nodes[id].peers()[0], to: id, kind: timeoutNow}
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(m.from)}
	c.nodes[id].endpoint.Load().receive(m, &raft.TimeoutNowRequest{RPCHeader: header})
}

func (c *simCluster) makeLeader(id string) {
	c.t.Helper()
	c.await(id+" to lead", func() bool {
		if leader := c.leader(); leader != id {
			c.engine(leader).HandOverTo(c.ctx, server(id))
			time.Sleep(100 * time.Millisecond)
		}
		return c.engine(id).Leads() && c.leader() == id
	})
}

// requireProgress waits until a new write succeeds and every node holds all acknowledged writes.
func (c *simCluster) requireProgress() {
	c.t.Helper()
	c.await("a successful write", func() bool { return c.write(c.leader()) })
	for id, n := range c.nodes {
		c.await("every acknowledged write to reach "+id, func() bool { return c.history.isContainedIn(n.state) })
	}
}
