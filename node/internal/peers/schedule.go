package peers

import "slices"

// routinePolls is the number of healthy peers, besides the leader, that a follower polls in one interval. A constant
// number keeps the traffic of an idle cluster proportional to the number of nodes.
const routinePolls = 3

// duePeers selects the peers to poll in this interval. The leader polls every peer, and so does a node that has no
// report from a leader. A follower polls the leader, every peer that it or the leader failed to reach, and the healthy
// peers that it polled longest ago. The leader's report can only cause additional polls, so it need not be trusted.
func duePeers(ids []string, leader string, known map[string]Status) (due []string) {
	fromLeader := known[leader]
	if fromLeader.Err != nil || fromLeader.Report == nil {
		return ids
	}
	var healthy []string
	for _, id := range ids {
		if s, polled := known[id]; id == leader || !polled || s.Err != nil || fromLeader.cannotReach(id) {
			due = append(due, id)
		} else {
			healthy = append(healthy, id)
		}
	}
	slices.SortStableFunc(healthy, func(a, b string) int { return known[a].polledAt.Compare(known[b].polledAt) })
	return append(due, healthy[:min(len(healthy), routinePolls)]...)
}

// cannotReach reports whether the peer responded and listed the given node as unreachable.
func (s Status) cannotReach(id string) bool {
	if s.Err != nil || s.Report == nil {
		return false
	}
	for _, p := range s.Report.Peers {
		if p.Node == id && p.Sighting != nil && p.Error != nil {
			return true
		}
	}
	return false
}
