package verify

import "slices"

// member is a witness or group in a policy's quorum tree. No witness appears twice, because C2SP allows a name in at
// most one group.
type member struct {
	name    string
	witness int       // index in Policy.witnesses; -1 for a group
	k       int       // a group's threshold
	members []*member // a group's members, at least k
}

// vote is one cosigner's contribution to a checkpoint.
type vote struct {
	counts bool  // the cosigner signed
	time   int64 // seconds since 1970 UTC; 0 for unknown
}

// judge reports whether the votes satisfy m, and the time that they attest. For a witness, this time is the
// witness's timestamp. For a group with threshold k, it is the kth latest time among the members, or 0 if fewer than
// k members have a time.
func (m *member) judge(votes []vote) vote {
	if m.witness >= 0 {
		return votes[m.witness]
	}
	reached := 0
	times := make([]int64, 0, len(m.members))
	for _, sub := range m.members {
		v := sub.judge(votes)
		if v.counts {
			reached++
			times = append(times, v.time)
		}
	}
	if reached < m.k {
		return vote{}
	}
	slices.Sort(times)
	return vote{true, times[len(times)-m.k]}
}

// least returns the size of the smallest set of cosigners that satisfies m.
func (m *member) least() int {
	return m.sumOfSmallest(m.k, (*member).least)
}

// overlap returns the minimum number of cosigners shared by two sets that both satisfy m. In a k-of-n group, at
// least 2k-n of the group's members are satisfied by both sets. In the worst case, these are the members whose own
// overlap is smallest. The result is exact because no witness appears under two members.
func (m *member) overlap() int {
	return m.sumOfSmallest(2*m.k-len(m.members), (*member).overlap)
}

// sumOfSmallest applies f to each member of the group m, and adds up the n smallest results. It returns 1 if m is a
// witness.
func (m *member) sumOfSmallest(n int, f func(*member) int) int {
	if m.witness >= 0 {
		return 1
	}
	values := make([]int, len(m.members))
	for i, sub := range m.members {
		values[i] = f(sub)
	}
	slices.Sort(values)
	sum := 0
	for _, v := range values[:max(n, 0)] {
		sum += v
	}
	return sum
}

// each calls f with the index of every witness in m.
func (m *member) each(f func(witness int)) {
	if m.witness >= 0 {
		f(m.witness)
	}
	for _, sub := range m.members {
		sub.each(f)
	}
}

// Tolerates returns how many cosigners may be dishonest while any two quorums still share an honest one. It is
// 2k-n-1 for a plain k-of-n group, and exact for nested groups. If Overlap is 0, even honest cosigners could sign
// two different histories.
func (p *Policy) Tolerates() int { return max(p.Overlap()-1, 0) }

// Overlap returns the minimum number of cosigners that any two quorums share.
func (p *Policy) Overlap() int { return p.quorum.overlap() }

// Quorum returns the size of the smallest set of cosigners that is a quorum.
func (p *Policy) Quorum() int { return p.quorum.least() }

// Of returns the number of cosigners that can count toward the quorum. Other listed witnesses are verified but not
// counted.
func (p *Policy) Of() int {
	n := 0
	p.quorum.each(func(int) { n++ })
	return n
}
