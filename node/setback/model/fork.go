package main

import (
	"fmt"
	"math/bits"

	"github.com/milepost-log/milepost/node/internal/rejoin"
)

// The fork model leaves Raft out, because a dishonest leader ignores its rules. The tree has a trunk and two
// conflicting branches. The dishonest nodes sign both, send either to any honest node, and report whatever suits them.
// Node 0 is honest and loses its disk.

const maxForkNodes = 6

// branch identifies a tree.
type branch uint8

const (
	trunk branch = iota
	left
	right
)

// forkModel holds the parameters of a search.
type forkModel struct {
	nodes, quorum, dishonest int
	markers                  bool // the cosignature marker survives the loss
	confirmation             bool // the node waits for its peers; false models a node that cosigns immediately
}

// response is what node 0 has heard from a peer.
type response struct {
	heard, lost bool
	tree        branch
}

type forkState struct {
	tree      [maxForkNodes]branch
	signers   [right + 1]uint8 // honest nodes that have cosigned each branch, as a bit set
	lost      bool             // node 0 has lost its disk
	rejoining bool
	responses [maxForkNodes]response
	// private is true if node 0 had cosigned a branch that too few honest peers had for a quorum when it lost its
	// disk. Only the marker is certain to know of that cosignature.
	private bool
}

// honest returns the number of honest nodes, which come first.
func (m forkModel) honest() int { return m.nodes - m.dishonest }

// search explores all states, and returns an error if both branches can get a quorum. Without markers it ignores the
// states that follow a private cosignature, unless "all" is true.
func (m forkModel) search(all bool) (states int, err error) {
	known, queue := map[forkState]bool{{}: true}, []forkState{{}}
	for ; len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		if min(bits.OnesCount8(s.signers[left]), bits.OnesCount8(s.signers[right]))+m.dishonest >= m.quorum {
			return len(known), fmt.Errorf("both branches have a quorum: %+v", s)
		}
		m.moves(s, func(next forkState) {
			if !known[next] && (all || m.markers || !next.private) {
				known[next], queue = true, append(queue, next)
			}
		})
	}
	return len(known), nil
}

// moves calls next for every successor of a state.
func (m forkModel) moves(s forkState, next func(forkState)) {
	for i := range m.honest() {
		for _, b := range []branch{left, right} {
			n := s
			switch contradicts := m.markers && i == 0 && s.signers[left+right-b]&1 == 1; {
			case s.tree[i] == trunk:
				n.tree[i] = b
			case s.tree[i] == b && !contradicts && (i != 0 || !s.rejoining):
				n.signers[b] |= 1 << i
			}
			next(n)
		}
	}
	if !s.lost {
		next(m.loseDisk(s))
	}
	if !s.rejoining {
		return
	}
	for i := 1; i < m.nodes; i++ {
		responses := []response{{heard: true, tree: s.tree[i]}}
		if i >= m.honest() { // the trunk confirms every tree, so no other lie could gain more
			responses = []response{{heard: true}, {heard: true, lost: true}}
		}
		for _, r := range responses {
			n := s
			n.responses[i] = r
			next(n)
		}
	}
	if m.survey(s).Confirmed() {
		s.rejoining, s.responses = false, [maxForkNodes]response{}
		next(s)
	}
}

// loseDisk empties node 0. Its cosignature is private unless so many honest peers have that branch that the dishonest
// nodes could complete a quorum.
func (m forkModel) loseDisk(s forkState) forkState {
	own, holders := s.tree[0], 0
	for _, tree := range s.tree[:m.honest()] {
		if tree == own {
			holders++
		}
	}
	s.private = own != trunk && s.signers[own]&1 == 1 && holders+m.dishonest < m.quorum
	s.tree[0], s.lost, s.rejoining = trunk, true, m.confirmation
	return s
}

func (m forkModel) survey(s forkState) *rejoin.Survey {
	survey := &rejoin.Survey{Cosigners: m.nodes, Quorum: m.quorum}
	for _, r := range s.responses[1:m.nodes] {
		p := rejoin.Peer{Cosigns: true}
		switch {
		case !r.heard:
			p.Finding = rejoin.Silent
		case r.lost:
			p.Finding = rejoin.Lost
		case r.tree == trunk || r.tree == s.tree[0]:
			p.Finding = rejoin.Confirms
		case s.tree[0] == trunk:
			p.Finding = rejoin.Ahead
		default:
			p.Finding = rejoin.Conflicts
		}
		survey.Peers = append(survey.Peers, p)
	}
	return survey
}

// searchForks checks the default quorum of each cluster size against as many dishonest nodes as it tolerates. Without
// markers, at least one peer must be honest.
func searchForks(largest int) (summary string, err error) {
	total := 0
	for n := 2; n <= largest; n++ {
		for _, markers := range []bool{true, false} {
			m := forkModel{nodes: n, quorum: defaultQuorum(n), markers: markers, confirmation: *rule == "full"}
			if m.dishonest = 2*m.quorum - n - 1; !markers {
				m.dishonest = min(m.dishonest, n-2)
			}
			states, err := m.search(false)
			if total += states; err != nil {
				return "", fmt.Errorf("%+v: %w", m, err)
			}
		}
	}
	return fmt.Sprintf("rule %s, 2 to %d nodes: no fork in %d states, exhaustive", *rule, largest, total), nil
}
