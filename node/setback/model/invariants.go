package main

// check verifies that the nodes' committed entries agree with each other and with the acknowledged entries.
func (s *state) check() {
	for i := range s.node {
		a := &s.node[i]
		if a.mode == stopped {
			continue
		}
		for j := range s.node {
			if strict() && !a.agree(&s.node[j].disk) {
				s.wrong = 2
			}
		}
		if !a.agree(&s.acked) {
			s.wrong = 3
		}
	}
}

// Reasons why a cluster makes no progress.
const (
	waiting     = "nobody can be elected"
	notCaughtUp = "a restored node does not catch up"
)

// tolerable reports whether the cluster is meant to continue without the nodes in the bit set "away".
func tolerable(away uint8) bool { return away == 0 || quorum < nodes && voters > 2 }

// heal ends all faults and checks that the cluster makes progress. If it does not, heal returns the reason. The
// nodes in the bit set "away" stay down. If "cut" is true, all nodes restart together, as after a power cut.
func (s state) heal(away uint8, cut bool) string {
	up := func(i int) bool { return away>>i&1 == 0 }
	for x := range voters {
		if a := &s.node[x]; cut && a.mode != stopped && *rule != "none" {
			*a = node{disk: a.disk, known: a.known, mode: asking}
			if *kind == "lost" && a.known {
				a.mode = rejoining
			}
		}
	}
	for x := range voters {
		s.finishRejoin(x, up)
	}
	for x := range voters {
		for i := range nodes {
			if up(i) && up(x) {
				s.answer(i, x)
			}
		}
	}
	for x := range voters {
		s.begin(x)
	}
	for range 3 {
		for c := range voters {
			a := &s.node[c]
			if !up(c) || !s.runs(c) {
				continue
			}
			// Nodes learn of later terms from each other's responses.
			for i := range voters {
				if b := &s.node[i]; up(i) && s.runs(i) && b.term > a.term {
					a.term, a.vote = b.term, 0
				}
			}
			a.role = follower // the lease expires
			if !s.startElection(c) {
				continue
			}
			for v := range voters {
				if up(v) {
					s.ask(c, v)
				}
			}
			if a.role != leader || !s.propose(c) {
				continue
			}
			for range 2 {
				for f := range nodes {
					if up(f) {
						s.send(c, f, a.n)
					}
				}
			}
			switch s.check(); {
			case s.wrong != 0:
				return broken[s.wrong]
			case a.final < a.n:
				return "a new entry does not reach a majority"
			}
			for x := range voters {
				if up(x) && s.node[x].mode != good && s.node[x].mode != stopped {
					return notCaughtUp
				}
			}
			return ""
		}
	}
	return waiting
}

// excused reports whether a stall is acceptable because no running node can know which entries were acknowledged.
func (s *state) excused(why string, away uint8) bool {
	rejoinWaits := *kind == "lost" && why == notCaughtUp
	return s.backs > 0 && why != broken[3] && (!strict() || (why == waiting || rejoinWaits) && away != 0)
}
