package rejoin

// Finding is what a rejoining node knows about one peer's tree.
type Finding int

const (
	Silent    Finding = iota // the peer has not responded
	Lost                     // the peer has lost data too, so its tree proves nothing
	Ahead                    // the peer's tree is larger than the local tree
	Conflicts                // the peer's root differs from the local root at the same size
	Confirms                 // the peer's whole tree is a prefix of the local tree
)

// Peer describes another node's role and response.
type Peer struct {
	ID      string
	Votes   bool
	Cosigns bool // the node's cosignature counts towards the quorum
	Finding Finding
}

// Survey holds the responses that a rejoining node has received since its loss, under one trust policy.
type Survey struct {
	Votes     bool // the rejoining node is a voter
	Peers     []Peer
	Cosigners int // number of nodes that count towards the quorum, including the rejoining node
	Quorum    int // number of cosignatures that a checkpoint needs
	// Unreached is true if the node knows the policy from a proof, and its own tree does not contain the policy yet.
	Unreached bool
}

// Confirmed reports whether the node may take part in Raft and cosign again.
//
// A voter needs a response from every other voter, because it may have voted for any of them in a term that only
// that candidate knows. In addition, a full quorum of peers must confirm the tree. It then shares an honest node with
// every quorum that the rejoining node was part of. If too few peers have their data to form a quorum, all of those
// must confirm, and they must be so many that every quorum included one of them.
func (s *Survey) Confirmed() bool {
	if s.Unreached {
		return false
	}
	found := map[Finding]int{}
	for _, p := range s.Peers {
		if s.Votes && p.Votes && p.Finding == Silent {
			return false
		}
		if p.Cosigns {
			found[p.Finding]++
		}
	}
	inEveryQuorum := s.Cosigners - s.Quorum + 1
	switch {
	case found[Confirms] >= max(s.Quorum, inEveryQuorum):
		return true
	case found[Silent]+found[Ahead]+found[Conflicts] > 0:
		return false
	case found[Lost] > 0:
		return found[Confirms] >= inEveryQuorum
	}
	return found[Confirms] > 0
}

// Copies returns the number of peers that must send the same ledger entry: one more than the policy tolerates
// dishonest nodes, and at least two, as far as that many peers may have their data. An applied entry cannot be taken
// back, and the tree does not cover terms and Raft configurations, so a dishonest peer could otherwise ruin the copy.
func (s *Survey) Copies() int {
	return min(max(2*s.Quorum-s.Cosigners, 2), len(s.Peers)-len(s.with(Lost)))
}

// with lists the peers for which the survey has the given finding.
func (s *Survey) with(finding Finding) (ids []string) {
	for _, p := range s.Peers {
		if p.Finding == finding {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// leaderless reports whether the peers cannot elect a leader, even if the silent ones are running.
func (s *Survey) leaderless() bool {
	voters, able := 0, 0
	if s.Votes {
		voters++
	}
	for _, p := range s.Peers {
		if p.Votes {
			voters++
			if p.Finding != Lost {
				able++
			}
		}
	}
	return 2*able <= voters
}

// caughtUp returns the survey as it would be once the node has copied the entries of the peers that are ahead.
func (s Survey) caughtUp() *Survey {
	s.Peers, s.Unreached = append([]Peer(nil), s.Peers...), false
	for i := range s.Peers {
		if s.Peers[i].Finding == Ahead {
			s.Peers[i].Finding = Confirms
		}
	}
	return &s
}
