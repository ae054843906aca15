package main

import (
	"fmt"
	"math/bits"

	"github.com/milepost-log/milepost/node/internal/registry"
	"github.com/milepost-log/milepost/node/internal/rejoin"
)

// In the model of retired keys, node 0 returns to a log whose nodes have changed. Thieves have the keys of all removed
// nodes. They can replay an old governance proof, sign a tree of any size under a policy whose quorum they have, send
// false entries, and confirm any tree. They cannot add a policy, because that needs the governors.

// nodeSet is a bit set of nodes.
type nodeSet uint8

// retiredModel holds the parameters of a search.
type retiredModel struct {
	policies []nodeSet // the nodes of each policy, oldest first; all include node 0 and have the default quorum
	trusted  int       // index of the policy in the operator's file
	eclipsed bool      // the first attempts may reach no current node
	bySize   bool      // proofs are ranked by tree size alone, which is unsafe
}

type retiredState struct {
	proof  registry.Position // best proof so far; zero if there is none
	copied int               // number of policies in node 0's tree; one more means the whole real tree
}

const (
	maxChanges = 8    // additions and removals in a history
	forgedSize = 1000 // larger than the real tree, which grows by one leaf for each policy
)

func (m retiredModel) current() nodeSet { return m.policies[len(m.policies)-1] }

// search explores all states. It fails if removed nodes can supply entries or confirm a tree, or if a state exists
// from which the current nodes alone cannot bring node 0 back.
func (m retiredModel) search() (states int, err error) {
	start := retiredState{copied: 1}
	known, queue := map[retiredState]bool{start: true}, []retiredState{start}
	for ; len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		if !m.returns(s) {
			return len(known), fmt.Errorf("the node waits for removed nodes: %+v", s)
		}
		for _, d := range m.discoveries(s) {
			if d.proof.Policies <= m.trusted && m.trusted >= d.copied {
				continue // neither the proof nor the tree has reached the operator's policy
			}
			thieves := m.survey(d, ^m.current(), rejoin.Confirms)
			if thieves.Confirmed() {
				return len(known), fmt.Errorf("removed nodes confirmed the tree: %+v", d)
			}
			if bits.OnesCount8(uint8(m.nodesOf(d)&^m.current())) >= thieves.Copies() {
				return len(known), fmt.Errorf("removed nodes can supply a false entry: %+v", d)
			}
			for _, next := range []retiredState{d, {d.proof, min(d.copied+1, len(m.policies)+1)}} {
				if !known[next] {
					known[next], queue = true, append(queue, next)
				}
			}
		}
	}
	return len(known), nil
}

// discoveries returns the possible results of requesting proofs from all addresses.
func (m retiredModel) discoveries(s retiredState) (all []retiredState) {
	offers := []registry.Position{{}}
	for i, nodes := range m.policies {
		offers = append(offers, registry.Position{Policies: i + 1, Size: uint64(i + 1)})
		if bits.OnesCount8(uint8(nodes&^m.current())) >= defaultQuorum(bits.OnesCount8(uint8(nodes))) {
			offers = append(offers, registry.Position{Policies: i + 1, Size: forgedSize})
		}
	}
	for _, offer := range offers {
		next := m.accept(s, offer)
		all = append(all, m.accept(next, m.realProof()))
		if m.eclipsed {
			all = append(all, next)
		}
	}
	return all
}

func (m retiredModel) realProof() registry.Position {
	return registry.Position{Policies: len(m.policies), Size: uint64(len(m.policies) + 1)}
}

func (m retiredModel) accept(s retiredState, p registry.Position) retiredState {
	better := p.After(s.proof)
	if m.bySize {
		better = p.Size > s.proof.Size
	}
	if better && p.Policies > m.trusted {
		s.proof = p
	}
	return s
}

// nodesOf returns the nodes of the newest policy that node 0 knows.
func (m retiredModel) nodesOf(s retiredState) nodeSet {
	return m.policies[min(max(s.copied, s.proof.Policies), len(m.policies))-1]
}

// survey returns the survey of node 0 if only the given nodes respond, all with the same finding.
func (m retiredModel) survey(s retiredState, responding nodeSet, finding rejoin.Finding) *rejoin.Survey {
	nodes := m.nodesOf(s)
	count := bits.OnesCount8(uint8(nodes))
	survey := &rejoin.Survey{Cosigners: count, Quorum: defaultQuorum(count), Unreached: s.proof.Policies > s.copied}
	for node := nodeSet(2); node != 0; node <<= 1 {
		switch {
		case nodes&responding&node != 0:
			survey.Peers = append(survey.Peers, rejoin.Peer{Cosigns: true, Finding: finding})
		case nodes&node != 0:
			survey.Peers = append(survey.Peers, rejoin.Peer{Cosigns: true, Finding: rejoin.Silent})
		}
	}
	return survey
}

// returns reports whether the current nodes suffice for node 0 to copy the rest of the log and be confirmed.
func (m retiredModel) returns(s retiredState) bool {
	for s = m.accept(s, m.realProof()); s.copied <= len(m.policies); s.copied++ {
		senders := bits.OnesCount8(uint8(m.nodesOf(s)&m.current())) - 1
		if senders < m.survey(s, m.current(), rejoin.Ahead).Copies() {
			return false
		}
	}
	return m.survey(s, m.current(), rejoin.Confirms).Confirmed()
}

// eachHistory calls visit with every history that extends the given one by up to the given number of additions and
// removals. A log has two to five nodes, and never reuses one.
func eachHistory(policies []nodeSet, changes int, visit func([]nodeSet)) {
	visit(policies)
	if changes == 0 {
		return
	}
	var used nodeSet
	for _, nodes := range policies {
		used |= nodes
	}
	last := policies[len(policies)-1]
	for node := nodeSet(2); node != 0; node <<= 1 {
		// Adding one to the used nodes, which are the lowest bits, yields the first unused node.
		if size := bits.OnesCount8(uint8(last ^ node)); (last&node != 0 || node == used+1) && size >= 2 && size <= 5 {
			eachHistory(append(policies[:len(policies):len(policies)], last^node), changes-1, visit)
		}
	}
}

// searchRetired checks every history of a log that begins with four nodes. Either the operator has the current policy,
// or the node reaches a current peer.
func searchRetired(changes int) (summary string, err error) {
	histories, total := 0, 0
	eachHistory([]nodeSet{0b1111}, changes, func(policies []nodeSet) {
		histories++
		for _, m := range []retiredModel{{}, {trusted: len(policies) - 1, eclipsed: true}} {
			m.policies, m.bySize = policies, *rule != "full"
			states, violation := m.search()
			if total += states; violation != nil && err == nil {
				err = fmt.Errorf("policies %08b: %w", policies, violation)
			}
		}
	})
	return fmt.Sprintf("rule %s, %d histories of up to %d changes: no fork or stall in %d states, exhaustive",
		*rule, histories, changes, total), err
}
