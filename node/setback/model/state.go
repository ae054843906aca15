package main

import (
	"math/bits"

	"github.com/milepost-log/milepost/node/setback"
)

const (
	maxVoters, maxNodes = 3, 4

	// logCapacity exceeds the -entries flag, because the method heal appends further entries.
	logCapacity = 6
	nobody      = 9 // the vote of a node that abstains
)

// The shape of the cluster, which setShape takes from the flags.
var voters, nodes, quorum int

const ( // roles
	follower = iota
	candidate
	leader
)

const ( // modes of a node
	good      = iota
	asking    // just started: follows a leader and surveys its peers, but does not vote
	behind    // catching up: the node votes as if its own log had reached the floor
	rejoining // has lost its disk: copies entries from its peers and takes no part in Raft
	stopped   // stopped permanently after a request to rewrite committed entries
)

// place is the compact form of setback.Place.
type place struct{ term, n uint8 }

func (p place) full() setback.Place { return setback.Place{Term: uint64(p.term), Index: uint64(p.n)} }

func (p place) less(q place) bool { return p.full().Less(q.full()) }

// disk is a node's persistent state. Each entry encodes its term and its creator; Raft compares only the term.
type disk struct {
	term, vote, n, final uint8
	log                  [logCapacity]uint8
}

func (d *disk) at(n uint8) place {
	if n == 0 {
		return place{}
	}
	return place{d.log[n-1] >> 4, n}
}

// agree reports whether two nodes have the same entries up to the lower of their commit indices.
func (d *disk) agree(e *disk) bool {
	n := min(d.final, e.final)
	return string(d.log[:n]) == string(e.log[:n])
}

type peerReport struct {
	heard, back     bool // back is true if the responder was restored too, so its report does not count
	term            uint8
	applied, newest place // newest is only set for a voter
}

type node struct {
	disk
	role, votes uint8
	match       [maxVoters]uint8 // leader's match indices; as in hashicorp/raft, they never decrease
	mode        uint8
	known       bool // the node knows that it was restored and has not caught up
	floor       place
	bar         uint8                // highest term in which the node must not vote
	peerReport  [maxNodes]peerReport // survey responses
}

type state struct {
	node  [maxNodes]node
	copy  [2]disk // backups of nodes 0 and 1
	has   [2]bool
	backs uint8
	again bool // a node has restarted with its data intact
	acked disk // acknowledged entries
	wrong uint8
}

var broken = []string{"", "an honest node is asked to rewrite committed entries and stops permanently", "two nodes have committed different entries", "an ACKNOWLEDGED entry is lost"}

// strict reports whether every committed entry must survive. If several nodes were restored or a restore is
// undetectable, the guarantee covers only acknowledged entries.
func strict() bool { return (*kind == "files" || *kind == "lost") && *back == 1 }

// bounds returns a node's election bounds. The floor no longer applies once the node has reached it.
func (a *node) bounds() setback.Bounds {
	return setback.Bounds{Floor: a.floor.full(), Bar: uint64(a.bar)}
}

func (s *state) runs(i int) bool { return s.node[i].mode != stopped && s.node[i].mode != rejoining }

func (s *state) reached(i int) {
	if a := &s.node[i]; a.mode == behind && !a.at(a.n).less(a.floor) {
		a.mode, a.known, a.floor, a.peerReport = good, false, place{}, [maxNodes]peerReport{}
	}
}

func (s *state) startElection(c int) bool {
	a := &s.node[c]
	if a.mode != good || a.role == leader {
		return false
	}
	if a.term++; a.term <= a.bar {
		return true // the node may have voted in this term already, so it requests no votes
	}
	a.vote, a.role, a.votes, a.match = uint8(c+1), candidate, 1<<c, [maxVoters]uint8{}
	return true
}

// ask models a vote request from candidate c to voter v.
func (s *state) ask(c, v int) bool {
	a, b := &s.node[c], &s.node[v]
	if c == v || a.role != candidate || !s.runs(c) || !s.runs(v) || a.votes>>v&1 == 1 || b.term > a.term {
		return false
	}
	if b.mode == asking || !b.bounds().Elects(uint64(a.term), a.at(a.n).full()) {
		return false // the election guard intercepts the request
	}
	if b.term < a.term {
		b.term, b.vote, b.role, b.votes, b.match = a.term, 0, follower, 0, [maxVoters]uint8{}
	}
	if b.vote != 0 && b.vote != uint8(c+1) || a.at(a.n).less(b.at(b.n)) {
		return true
	}
	b.vote = uint8(c + 1)
	if a.votes |= 1 << v; bits.OnesCount8(a.votes) > voters/2 {
		a.role, a.votes = leader, 0
	}
	return true
}

func (s *state) propose(l int) bool {
	a := &s.node[l]
	if a.role != leader || !s.runs(l) || a.n == logCapacity {
		return false
	}
	a.log[a.n] = a.term<<4 | uint8(l)
	a.n++
	return true
}

// send models an AppendEntries request that carries the leader's entries up to the given index.
func (s *state) send(l, f int, upTo uint8) bool {
	a, b := &s.node[l], &s.node[f]
	if l == f || a.role != leader || !s.runs(l) || !s.runs(f) || b.term > a.term || !b.bounds().Follows(uint64(a.term)) {
		return false
	}
	same := uint8(0)
	for same < min(a.n, b.n) && a.log[same]>>4 == b.log[same]>>4 {
		same++
	}
	if upTo < same || upTo > a.n {
		return false
	}
	if b.term < a.term {
		b.term, b.vote = a.term, 0
	}
	b.role, b.votes, b.match = follower, 0, [maxVoters]uint8{}
	if upTo > same {
		if b.final > same {
			if b.mode = stopped; strict() {
				s.wrong = 1
			}
			return true
		}
		b.log = [logCapacity]uint8{}
		copy(b.log[:], a.log[:upTo])
		b.n = upTo
	}
	b.final = max(b.final, min(a.final, upTo))
	if f < voters {
		a.match[f] = max(a.match[f], upTo)
		if i := a.match[f]; i > a.final && a.log[i-1]>>4 == a.term { // leader and follower form a majority
			a.final = i
		}
	}
	s.reached(f)
	return true
}

// publish acknowledges the leader's applied entries. The signers are given as a bit set.
func (s *state) publish(l int, who uint8) bool {
	a := &s.node[l]
	if a.role != leader || !s.runs(l) || a.final <= s.acked.final {
		return false
	}
	for i := range nodes {
		if b := &s.node[i]; who>>i&1 == 1 && (b.final < a.final || !s.runs(i) || !b.agree(&a.disk)) {
			return false
		}
	}
	for i := range s.node {
		if !s.node[i].agree(&a.disk) {
			s.node[i].mode = stopped // the node receives the conflicting checkpoint
		}
	}
	s.acked = disk{final: a.final}
	copy(s.acked.log[:], a.log[:a.final])
	return true
}

func (s *state) backup(x int) bool {
	if s.has[x] || int(s.backs) == *times {
		return false
	}
	s.has[x], s.copy[x] = true, s.node[x].disk
	return true
}

// start restarts a node, from its backup if old is true.
func (s *state) start(x int, old bool) bool {
	a := &s.node[x]
	if a.mode == stopped || old && (!s.has[x] || int(s.backs) == *times) || !old && s.again {
		return false
	}
	n := node{disk: a.disk, known: a.known}
	if old {
		s.backs++
		n.disk = s.copy[x]
		if *kind != "machine" && a.term > n.term {
			n.term, n.vote = a.term, nobody
		}
		n.known = a.known || *kind == "files" && n.disk != a.disk
	}
	s.again = s.again || !old
	if int(s.backs) == *times {
		s.copy = [2]disk{} // no restores are left
	}
	switch {
	case *kind == "lost" && a.known:
		n.mode = rejoining // the marker in the data directory is still there
	case *rule != "none":
		n.mode = asking
	}
	*a = n
	return true
}

// answer models node i's response to the survey of node x.
func (s *state) answer(i, x int) bool {
	a, b := &s.node[x], &s.node[i]
	if a.mode == good || a.mode == stopped || i == x || b.mode == stopped {
		return false
	}
	t := peerReport{heard: true, back: b.known, term: b.term, applied: b.at(b.final)}
	if i < voters {
		t.newest = b.at(b.n)
	}
	if a.peerReport[i] == t || a.peerReport[i].heard && !a.peerReport[i].back {
		return false
	}
	a.peerReport[i] = t
	return true
}

// begin admits a node to elections once enough peers have responded. Later responses update the node's voting
// restrictions until its log reaches the floor.
func (s *state) begin(x int) bool {
	a := &s.node[x]
	if a.mode != asking && a.mode != behind {
		return false
	}
	reach := func(t peerReport) *setback.Reach {
		return &setback.Reach{Term: uint64(t.term), Applied: t.applied.full(), Stored: t.newest.full(), SetBack: t.back}
	}
	q := setback.Inquiry{Cosigners: nodes, Quorum: quorum, Others: make([]setback.Node, 0, nodes-1)}
	for i, t := range a.peerReport[:nodes] {
		n := setback.Node{Votes: i < voters, Cosigns: true}
		switch {
		case i == x:
			n.Reach = reach(peerReport{back: a.known, term: a.term, applied: a.at(a.final), newest: a.at(a.n)})
			q.Own = n
			continue
		case t.heard:
			n.Reach = reach(t)
		}
		q.Others = append(q.Others, n)
	}
	b, ok := q.Judge()
	if !ok {
		return false
	}
	a.floor, a.bar = place{uint8(b.Floor.Term), uint8(b.Floor.Index)}, uint8(b.Bar)
	a.mode = behind
	s.reached(x)
	return true
}

// moves calls next for every possible successor of a state.
func (s state) moves(next func(n state, format string, args ...any)) {
	try := func(fn func(*state) bool, format string, args ...any) {
		if n := s; fn(&n) && n != s {
			n.check()
			next(n, format, args...)
		}
	}
	members := nodes
	// If all committed entries survive, so do all acknowledged entries, so the non-voting cosigner need not be
	// modelled.
	if strict() {
		members = voters
	}
	for i := range voters {
		a := &s.node[i]
		if int(a.term) < *terms {
			try(func(n *state) bool { return n.startElection(i) }, "%d campaigns in term %d", i, a.term+1)
		}
		if int(a.n) < *entries {
			try(func(n *state) bool { return n.propose(i) }, "%d proposes entry %d in term %d", i, a.n+1, a.term)
		}
		for j := range members {
			if j < voters {
				try(func(n *state) bool { return n.ask(i, j) }, "%d asks %d for its vote in term %d", i, j, a.term)
			}
			for k := range a.n + 1 {
				try(func(n *state) bool { return n.send(i, j, k) }, "%d sends %d its entries up to %d, in term %d", i, j, k, a.term)
			}
			try(func(n *state) bool { return n.answer(j, i) }, "%d answers %d", j, i)
		}
		for who := range uint8(1) << nodes {
			if !strict() && bits.OnesCount8(who) == quorum {
				try(func(n *state) bool { return n.publish(i, who) }, "%d publishes size %d, signed by %04b", i, a.final, who)
			}
		}
		try(func(n *state) bool { return n.begin(i) }, "%d has enough responses to vote", i)
	}
	for x := range *back {
		try(func(n *state) bool { return n.start(x, false) }, "%d starts again", x)
		if *kind == "lost" {
			try(func(n *state) bool { return n.lose(x) }, "%d LOSES ITS DISK and starts", x)
			try(func(n *state) bool { return n.confirm(x) }, "%d is confirmed and starts Raft", x)
			for i := range nodes {
				try(func(n *state) bool { return n.copyEntry(i, x) }, "%d copies an entry from %d", x, i)
				if i >= members && s.node[x].mode == rejoining {
					try(func(n *state) bool { return n.answer(i, x) }, "%d answers %d", i, x)
				}
			}
			continue
		}
		try(func(n *state) bool { return n.backup(x) }, "%d is backed up", x)
		try(func(n *state) bool { return n.start(x, true) }, "%d is RESTORED and starts", x)
	}
}
