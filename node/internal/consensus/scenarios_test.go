package consensus

import (
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// A candidate's votes arrive after a heartbeat from the leader of a later term (hashicorp/raft#695).
func TestLateVoteElectsNobody(t *testing.T) {
	simulate(t, 3, 3*time.Second, func(c *simCluster) {
		c.makeLeader("b")
		c.requireProgress()
		beaten := make(chan struct{})
		beat := sync.OnceFunc(func() { close(beaten) })
		c.intercept(func(m message, deliver func() error) error {
			switch {
			case m.from == "a" && m.kind == vote:
				defer func() { <-beaten }()
			case m.from == "c" && m.to == "a" && m.kind == heartbeat:
				defer beat()
			case m.to == "a" && m.kind != timeoutNow:
				return errLost
			}
			return deliver()
		})
		c.engine("b").HandOverTo(c.ctx, server("a"))
		time.Sleep(100 * time.Millisecond)
		c.campaign("c")
		<-beaten
		time.Sleep(100 * time.Millisecond)
		if c.engine("a").Leads() || !c.engine("c").Leads() {
			c.t.Error("c must be the only leader")
		}
		c.heal()
		c.requireProgress()
	})
}

// A leader learns of its successor through a heartbeat, just before a write (hashicorp/raft#695).
func TestDeposedLeaderWritesNothingInTheNewTerm(t *testing.T) {
	simulate(t, 3, time.Second, func(c *simCluster) {
		c.makeLeader("a")
		c.requireProgress()
		before, _ := c.nodes["a"].ledger.Last()
		beaten := make(chan struct{})
		beat := sync.OnceFunc(func() { close(beaten) })
		c.intercept(func(m message, deliver func() error) error {
			if m.to == "a" && m.kind == heartbeat {
				defer beat()
			} else if m.from == "a" || m.to == "a" {
				return errLost
			}
			return deliver()
		})
		c.campaign("b")
		<-beaten
		c.write("a")
		if last, term := c.nodes["a"].ledger.Last(); last != before {
			c.t.Errorf("the deposed leader stored entry %d in term %d", last, term)
		}
		c.heal()
		c.requireProgress()
	})
}

func TestSlowFollowerDisksDoNotDeposeTheLeader(t *testing.T) {
	for _, timeout := range []time.Duration{time.Second, 3 * time.Second, 20 * time.Second} {
		simulate(t, 3, timeout, func(c *simCluster) {
			c.makeLeader("a")
			c.requireProgress()
			term := c.engine("a").Term()
			for _, id := range []string{"b", "c"} {
				c.nodes[id].ledger.latency.Store(int64(4 * raftLease))
			}
			for range 5 {
				if !c.write("a") || c.engine("a").Term() != term {
					c.t.Fatalf("the leader lost its lease with an election timeout of %s", timeout)
				}
			}
		})
	}
}

// Two transfers fail while replication hangs, and the leader is then deposed (hashicorp/raft#696).
func TestRecoveryFromTwoFailedTransfers(t *testing.T) {
	simulate(t, 3, time.Second, func(c *simCluster) {
		a := c.engine("a")
		// Whether the library's flag sticks depends on a select statement, so repeat until it does.
		for attempt := 0; a.WriteError() == nil; attempt++ {
			if attempt == 100 {
				c.t.Fatal("WriteError never reported a stuck transfer")
			}
			c.makeLeader("a")
			c.requireProgress()
			release := make(chan struct{})
			c.intercept(func(m message, deliver func() error) error {
				if m.from == "a" && m.to == "b" && m.kind == appendEntries {
					<-release
				}
				return deliver()
			})
			c.write("a")
			for range 2 {
				a.HandOverTo(c.ctx, server("b"))
				time.Sleep(10 * time.Millisecond)
			}
			c.campaign("c")
			time.Sleep(time.Second)
			close(release)
			c.makeLeader("a")
			time.Sleep(2 * probeEvery)
		}
		if c.write("a") {
			c.t.Error("a write succeeded although WriteError reports a failure")
		}
		c.requireProgress()
		c.makeLeader("a")
		if !c.write("a") || a.WriteError() != nil || c.nodes["a"].exits.Load() != 0 {
			c.t.Error("the node did not recover within its process")
		}
	})
}

func TestLeaderReportsThatItCannotCommit(t *testing.T) {
	simulate(t, 3, time.Second, func(c *simCluster) {
		id := c.leader()
		release := make(chan struct{})
		c.intercept(func(m message, deliver func() error) error {
			if m.kind == appendEntries {
				<-release
			}
			return deliver()
		})
		go c.write(id)
		c.await("a write error", func() bool { return c.engine(id).WriteError() != nil })
		close(release)
		c.await("the error to clear", func() bool { return c.engine(id).WriteError() == nil })
		if !c.write(id) {
			c.t.Error("the leader still cannot write")
		}
	})
}

// Without nudges, followers would learn of a commit only after Raft's CommitTimeout of at least 50 ms.
func TestNudgesUseTheTransport(t *testing.T) {
	simulate(t, 3, time.Second, func(c *simCluster) {
		c.write(c.leader())
		time.Sleep(10 * time.Millisecond)
		for id, n := range c.nodes {
			if !c.history.isContainedIn(n.state) {
				c.t.Errorf("%s has not applied the entry", id)
			}
		}
	})
}

func TestFenceDropsRequestsFromEndedTerms(t *testing.T) {
	fence := &termFence{}
	fence.term.Store(5)
	if err := fence.AppendEntries("b", "b", &raft.AppendEntriesRequest{Term: 4}, nil); err != raft.ErrNotLeader {
		t.Errorf("got %v, want %v", err, raft.ErrNotLeader)
	}
}
