package main

import "github.com/milepost-log/milepost/node/internal/rejoin"

// lose restarts a node with an empty disk and no markers.
func (s *state) lose(x int) bool {
	if s.node[x].mode == stopped || int(s.backs) == *times {
		return false
	}
	s.backs++
	s.node[x] = node{}
	switch *rule {
	case "full":
		s.node[x] = node{mode: rejoining, known: true}
	case "survey":
		s.node[x].mode = asking
	}
	return true
}

// copyEntry models node x copying its next entry from node i, which must have applied that entry.
func (s *state) copyEntry(i, x int) bool {
	a, b := &s.node[x], &s.node[i]
	if a.mode != rejoining || !s.runs(i) || b.known || b.final <= a.final {
		return false
	}
	if a.final == a.n || a.log[a.final] != b.log[a.final] { // the entry replaces any uncommitted ones
		clear(a.log[a.final:])
		a.log[a.final], a.n = b.log[a.final], a.final+1
	}
	a.final++
	return true
}

// confirm lets a rejoining node start Raft if the responses that it has collected suffice.
func (s *state) confirm(x int) bool {
	a := &s.node[x]
	if a.mode != rejoining {
		return false
	}
	survey := rejoin.Survey{Votes: x < voters, Cosigners: nodes, Quorum: quorum}
	term := max(a.term, a.at(a.n).term)
	for i, r := range a.peerReport[:nodes] {
		if i == x {
			continue
		}
		p := rejoin.Peer{Votes: i < voters, Cosigns: true, Finding: rejoin.Confirms}
		switch {
		case !r.heard:
			p.Finding = rejoin.Silent
		case r.back:
			p.Finding = rejoin.Lost
		case r.applied.n > a.final:
			p.Finding = rejoin.Ahead
		}
		survey.Peers, term = append(survey.Peers, p), max(term, r.term)
	}
	if !survey.Confirmed() {
		return false
	}
	a.term, a.vote, a.mode, a.peerReport = term, nobody, asking, [maxNodes]peerReport{}
	return true
}

// finishRejoin takes a rejoining node as far as the running nodes allow.
func (s *state) finishRejoin(x int, up func(int) bool) {
	if s.node[x].mode != rejoining || !up(x) {
		return
	}
	for i := range nodes {
		if up(i) {
			s.answer(i, x)
			for s.copyEntry(i, x) {
			}
		}
	}
	s.confirm(x)
}
