package attest

import (
	"encoding/base64"
	"math/bits"
	"slices"

	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/log"
)

// maxLines limits the distinct timestamps of a file, and thus its size and the work of verifying it.
const maxLines = 24

// group is a timestamp with the leaves that it is to date.
type group struct {
	authority string
	timestamp
	leaves []uint64
	ideal  int64 // time of the earliest timestamp of the first leaf, in Unix ms
}

// addTimestamps dates ascending leaves with as many distinct timestamps as the checkpoints have space for. It fills the
// checkpoints in the given order.
func (a *Attester) addTimestamps(view *log.View, authorities []stamp.Authority, leaves []uint64, carriers ...*proof) error {
	groups, err := a.earliest(authorities, leaves[:min(len(leaves), stamp.MaxLeaves)], view.Size)
	if err != nil {
		a.cfg.Log.Warn("cannot read timestamps", "err", err) // the proof is valid without them
	}
	if len(groups) == 0 {
		return nil
	}
	groups = merge(groups, maxLines)
	shares, complete := distribute(groups, carriers)
	for !complete && len(groups) > 1 {
		groups = merge(groups, len(groups)-1)
		shares, complete = distribute(groups, carriers)
	}
	for i, share := range shares {
		for _, g := range share {
			line, err := g.line(view)
			if err != nil {
				return err
			}
			carriers[i].note.Sigs = append(carriers[i].note.Sigs, line.Sig())
		}
	}
	return nil
}

// distribute assigns groups to checkpoints, and reports whether every leaf has found space. A group that does not fit
// into the rest of one checkpoint continues in the next.
func distribute(groups []group, carriers []*proof) (shares [][]group, complete bool) {
	groups, shares = slices.Clone(groups), make([][]group, len(carriers))
	for i, carrier := range carriers {
		for lines, bytes := carrier.space(); lines > 0 && len(groups) > 0; lines-- {
			g := groups[0]
			bytes -= len((&stamp.Line{Authority: g.authority, Token: g.token}).Sig().Line())
			// A leaf takes an index, a count and at most one hash for each level of the tree.
			perLeaf := base64.StdEncoding.EncodedLen(8 + 1 + 32*bits.Len64(g.Size-1))
			count := min(len(g.leaves), bytes/perLeaf)
			if count <= 0 {
				break
			}
			bytes -= count * perLeaf
			if g.leaves, groups[0].leaves = g.leaves[:count], g.leaves[count:]; len(groups[0].leaves) == 0 {
				groups = groups[1:]
			}
			shares[i] = append(shares[i], g)
		}
	}
	return shares, len(groups) == 0
}

func (g group) line(view *log.View) (line stamp.Line, err error) {
	line = stamp.Line{Authority: g.authority, Size: g.Size, Token: g.token}
	if line.Root, err = view.RootAt(g.Size); err != nil {
		return line, err
	}
	for _, index := range g.leaves {
		hashes, err := view.InclusionAt(index, g.Size)
		if err != nil {
			return line, err
		}
		line.Leaves = append(line.Leaves, stamp.Leaf{Index: index, Hashes: hashes})
	}
	return line, nil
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
				best = &group{authority: authority.Name, timestamp: *t, leaves: []uint64{index}, ideal: t.Time}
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
	for len(groups) > limit {
		best := 0
		for i := range len(groups) - 1 {
			if groups[i+1].Time-groups[i].ideal < groups[best+1].Time-groups[best].ideal {
				best = i
			}
		}
		groups[best+1].leaves = append(groups[best].leaves, groups[best+1].leaves...)
		groups[best+1].ideal = groups[best].ideal
		groups = slices.Delete(groups, best, best+1)
	}
	return groups
}
