//go:build unix

package torture

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// kind is a kind of fault.
type kind string

const (
	killed          kind = "kill -9"
	frozen          kind = "SIGSTOP"
	restarted       kind = "restart"
	partitioned     kind = "partition"            // all packets between two groups are lost
	oneWay          kind = "one-way loss"         // one node receives but cannot send
	isolated        kind = "leader isolated"      // the leader's connections are cut
	slowed          kind = "slow network"         // one node's connections are delayed
	jumped          kind = "clock jump"           // forwards or backwards
	full            kind = "disk full"            // no file may grow
	staleRestore    kind = "stale restore"        // a voter restarts from stale files
	diskLost        kind = "disk lost"            // an initial node loses all its data, rejoins, and is killed meanwhile
	added           kind = "node added"           // the new node is a non-voter
	removed         kind = "node removed"         // the node is removed while it is running
	replaced        kind = "node replaced"        // killed, wiped and replaced by a new node
	leader               = "the leader"           // resolved when the fault starts
	longest              = 90 * time.Minute       // maximum clock jump
	recoveryTimeout      = 2 * time.Minute        // recovery timeout; never reached in a passing run
	settle               = 500 * time.Millisecond // minimum gap between faults on one node
	surveyTime           = 3 * time.Second        // time allowed for a starting node to query its peers
)

var kinds = []kind{killed, frozen, restarted, partitioned, oneWay, isolated, slowed, jumped, full, staleRestore, diskLost, added, removed, replaced}

// event is a fault with a start time and duration.
type event struct {
	at, length time.Duration // at is relative to the start of the run
	kind       kind
	who        []string // affected nodes; for replaced, the old and new node
	by         time.Duration
	mark       bool // for staleRestore: whether the markers are also restored; for diskLost: also lost
}

func (e event) String() string {
	s := fmt.Sprintf("%6.2fs %s %v", e.at.Seconds(), e.kind, e.who)
	if e.by != 0 {
		s += fmt.Sprintf(" by %v", e.by)
	}
	if e.mark {
		s += " with its markers"
	}
	if e.length > 0 {
		s += fmt.Sprintf(" for %v", e.length)
	}
	return s
}

// schedule is a pure function that plans the faults. Each kind occurs once before any kind repeats, and each node
// has one fault at a time. A restore that includes the progress marker never overlaps another fault. The node cannot
// detect such a restore locally, so the threat model guarantees safety only if the node can reach its peers.
func schedule(seed uint64, duration time.Duration, founders []string) []event {
	r := rand.New(rand.NewPCG(seed, 0x6d696c65))
	between := func(lo, hi time.Duration) time.Duration {
		return (lo + rand64(r, hi-lo)).Round(10 * time.Millisecond)
	}
	nodes := slices.Clone(founders)
	// Voters are never removed: with only two left, the next kill would simply stop the cluster.
	extra := []string{founders[len(founders)-1]} // removable nodes, including those added later
	busy := map[string]time.Duration{}           // end time of each node's last fault
	free := func(at time.Duration, among []string) string {
		var idle []string
		for _, id := range among {
			if busy[id] <= at {
				idle = append(idle, id)
			}
		}
		if len(idle) == 0 {
			return ""
		}
		return idle[r.IntN(len(idle))]
	}
	var out []event
	var bag []kind
	var over time.Duration // end time of all faults so far
	number := 0
	for at := between(300*time.Millisecond, time.Second); at < duration; at += between(400*time.Millisecond, 1600*time.Millisecond) {
		if len(bag) == 0 {
			bag = slices.Clone(kinds)
			r.Shuffle(len(bag), func(i, j int) { bag[i], bag[j] = bag[j], bag[i] })
		}
		e := event{at: at, length: between(500*time.Millisecond, 4*time.Second), kind: bag[0]}
		bag = bag[1:]
		switch e.kind {
		case isolated:
			e.who = []string{leader}
		case partitioned:
			side := slices.Clone(nodes)
			r.Shuffle(len(side), func(i, j int) { side[i], side[j] = side[j], side[i] })
			e.who = side[:1+r.IntN(len(side)-1)]
			slices.Sort(e.who)
		case added:
			number++
			e.length, e.who = 0, []string{fmt.Sprintf("extra%d", number)}
			nodes, extra = append(nodes, e.who[0]), append(extra, e.who[0])
			busy[e.who[0]] = at + 3*time.Second
		case removed, replaced:
			old := free(at, extra)
			if old == "" || e.kind == removed && len(nodes) < len(founders) {
				bag = append(bag, e.kind) // retry later
				continue
			}
			e.length, e.who = 0, []string{old}
			gone := func(id string) bool { return id == old }
			nodes, extra = slices.DeleteFunc(nodes, gone), slices.DeleteFunc(extra, gone)
			if e.kind == replaced {
				number++
				e.who = append(e.who, fmt.Sprintf("extra%d", number))
				nodes, extra = append(nodes, e.who[1]), append(extra, e.who[1])
				busy[e.who[1]] = at + 3*time.Second
			}
		default:
			among := nodes
			if e.kind == staleRestore {
				among = founders[:len(founders)-1] // voters
			}
			if e.kind == diskLost {
				among = slices.DeleteFunc(slices.Clone(founders), func(id string) bool { return !slices.Contains(nodes, id) })
			}
			id := free(at, among)
			if id == "" {
				bag = append(bag, e.kind)
				continue
			}
			e.who = []string{id}
			switch e.kind {
			case restarted:
				e.length = 0
			case jumped:
				e.by = between(-longest, longest)
			case staleRestore:
				if e.mark = r.IntN(2) == 0; e.mark {
					e.at = max(at, over+surveyTime)
					at = e.at + e.length + surveyTime
				}
			case diskLost:
				e.mark, e.by = r.IntN(2) == 0, between(50*time.Millisecond, e.length) // by is the time until the kill
			case slowed:
				e.by = between(20*time.Millisecond, 400*time.Millisecond)
			}
			busy[id] = e.at + e.length + settle
		}
		over = max(over, e.at+e.length)
		out = append(out, e)
	}
	return out
}

func rand64(r *rand.Rand, n time.Duration) time.Duration { return time.Duration(r.Int64N(int64(n))) }
