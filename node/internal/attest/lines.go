package attest

import (
	"encoding/base64"
	"slices"

	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/log"
)

// maxLines limits the timestamp lines of a checkpoint, and thus the size of a file and the work of verifying it.
const maxLines = 24

// group is a timestamp with the leaves that it is to date.
type group struct {
	authority string
	timestamp
	leaves []uint64
}

// addTimestamps dates as many of the leaves as the checkpoint has space for, oldest first. The leaves are ascending.
func (a *Attester) addTimestamps(p *proof, view *log.View, authorities []stamp.Authority, leaves []uint64) error {
	groups, err := a.earliest(authorities, leaves[:min(len(leaves), stamp.MaxLeaves)], view.Size)
	if err != nil {
		a.cfg.Log.Warn("cannot read timestamps", "err", err) // the proof is valid without them
	}
	if len(groups) == 0 {
		return nil
	}
	// Tokens may use half of the space, and inclusion proofs the rest.
	lines, bytes := p.space()
	largest := 1
	for _, g := range groups {
		largest = max(largest, base64.StdEncoding.EncodedLen(len(g.token)))
	}
	for _, g := range merge(groups, min(maxLines, lines, bytes/2/largest)) {
		line := stamp.Line{Authority: g.authority, Size: g.Size, Token: g.token}
		if line.Root, err = view.RootAt(g.Size); err != nil {
			return err
		}
		bytes -= len(line.Sig().Line())
		for _, index := range g.leaves {
			hashes, err := view.InclusionAt(index, g.Size)
			if err != nil {
				return err
			}
			// A leaf takes an index, a count and its hashes.
			if bytes -= base64.StdEncoding.EncodedLen(8 + 1 + 32*len(hashes)); bytes < 0 {
				break
			}
			line.Leaves = append(line.Leaves, stamp.Leaf{Index: index, Hashes: hashes})
		}
		if len(line.Leaves) == 0 {
			break
		}
		p.note.Sigs = append(p.note.Sigs, line.Sig())
	}
	return nil
}

// earliest groups ascending leaves by their earliest timestamp from any authority. It ignores timestamps of trees
// beyond the given size, and omits the leaves that have no timestamp.
func (a *Attester) earliest(authorities []stamp.Authority, leaves []uint64, size uint64) (groups []group, err error) {
	for _, index := range leaves {
		if last := len(groups) - 1; last >= 0 && index < groups[last].Size {
			groups[last].leaves = append(groups[last].leaves, index)
			continue
		}
		var best *group
		for _, authority := range authorities {
			t, err := a.archive.first(authority, index+1)
			if err != nil {
				return nil, err
			}
			if t != nil && t.Size <= size && (best == nil || t.Time < best.Time) {
				best = &group{authority: authority.Name, timestamp: *t, leaves: []uint64{index}}
			}
		}
		if best == nil {
			break
		}
		groups = append(groups, *best)
	}
	return groups, nil
}

// merge reduces groups to at most limit. It repeatedly moves a group's leaves to the next timestamp, choosing the move
// that dates a leaf the least late. A later timestamp covers a larger tree, so it includes those leaves too.
func merge(groups []group, limit int) []group {
	if limit <= 0 {
		return nil
	}
	ideal := make([]int64, len(groups)) // time of the earliest timestamp of each group's first leaf
	for i, g := range groups {
		ideal[i] = g.Time
	}
	for len(groups) > limit {
		best := 0
		for i := range len(groups) - 1 {
			if groups[i+1].Time-ideal[i] < groups[best+1].Time-ideal[best] {
				best = i
			}
		}
		groups[best+1].leaves = append(groups[best].leaves, groups[best+1].leaves...)
		ideal[best+1] = ideal[best]
		groups, ideal = slices.Delete(groups, best, best+1), slices.Delete(ideal, best, best+1)
	}
	return groups
}
