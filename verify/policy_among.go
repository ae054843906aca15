package verify

import (
	"slices"
)

// QuorumAmong evaluates the policy when only some cosigners are available. It returns the available cosigners that
// count toward the quorum, and how many of them are needed at minimum. The number is 0 if the available cosigners
// cannot form a quorum.
func (p *Policy) QuorumAmong(available func(Witness) bool) (counted []Witness, quorum int) {
	var smallest func(*member) int
	smallest = func(m *member) int {
		if m.witness >= 0 {
			if !available(p.witnesses[m.witness]) {
				return 0
			}
			counted = append(counted, p.witnesses[m.witness])
			return 1
		}
		var sizes []int
		for _, sub := range m.members {
			if size := smallest(sub); size > 0 {
				sizes = append(sizes, size)
			}
		}
		if len(sizes) < m.k {
			return 0
		}
		slices.Sort(sizes)
		sum := 0
		for _, size := range sizes[:m.k] {
			sum += size
		}
		return sum
	}
	quorum = smallest(p.quorum)
	return counted, quorum
}
