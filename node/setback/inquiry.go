package setback

import (
	"cmp"
	"slices"
)

// Place is that of a ledger entry. Of two logs the one that ends at the larger
// place has all that was committed in the other.
type Place struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// Less orders places as Raft does: by term, then by index.
func (p Place) Less(q Place) bool { return p.compare(q) < 0 }

func (p Place) compare(q Place) int {
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index))
}

// Reach is how far a node is, as it tells others that start.
type Reach struct {
	Term    uint64 `json:"term"`     // newest that it knows
	Applied Place  `json:"applied"`  // newest entry that it knows to be final
	Stored  Place  `json:"stored"`   // newest entry in its ledger
	SetBack bool   `json:"set_back"` // it lacks what it once had
	Had     Place  `json:"had"`      // what that was, at least
}

// Node is a node, as far as the one that asks has heard of it.
type Node struct {
	ID      string
	Votes   bool
	Cosigns bool   // the policy counts its cosignature
	Tried   bool   // it has answered, or failed to
	Reach   *Reach // its newest answer; nil if there is none
	Older   bool   // its program can't tell how far it is: Reach is empty
}

// vouches reports whether a node has all that it ever signed.
func (n *Node) vouches() bool { return n.Cosigns && n.Reach != nil && !n.Reach.SetBack }

// Inquiry is what a node that has started knows of the others.
type Inquiry struct {
	Own       Node
	Others    []Node
	Cosigners int // that the policy counts
	Quorum    int // of them
}

// Bounds are what a node goes by in elections, and with leaders, since it started.
type Bounds struct {
	Floor Place  // a log that ends before it lacks what was acknowledged
	Final Place  // the newest entry of a voter that is final by the word of one node, which may lie: worth waiting for, for a while
	Bar   uint64 // in terms up to this one the node may have voted
}

// Elects reports whether the node may vote for a candidate in a term whose log
// ends with the entry last.
func (b Bounds) Elects(term uint64, last Place) bool { return term > b.Bar && !last.Less(b.Floor) }

// Follows reports whether the node may take entries of a leader of a term.
func (b Bounds) Follows(term uint64) bool { return term >= b.Bar }

// Join is the stricter of two bounds in each respect.
func (b Bounds) Join(c Bounds) Bounds {
	if b.Floor.Less(c.Floor) {
		b.Floor = c.Floor
	}
	if b.Final.Less(c.Final) {
		b.Final = c.Final
	}
	b.Bar = max(b.Bar, c.Bar)
	return b
}

// Patient are the bounds of a node that has just started: who leads without what is
// final on another voter puts that one out of the log for good.
func (b Bounds) Patient() Bounds {
	if b.Floor.Less(b.Final) {
		b.Floor = b.Final
	}
	return b
}

// Judge draws the bounds from the answers; ok is false while there are too few.
func (q *Inquiry) Judge() (b Bounds, ok bool) {
	vouch := make([]Reach, 0, len(q.Others)+1)
	for i := range q.Others {
		if o := &q.Others[i]; o.vouches() {
			vouch = append(vouch, *o.Reach)
		}
	}
	w := len(vouch) - (q.Cosigners - q.Quorum)
	if w < 1 && q.countsItself() {
		vouch, w = append(vouch, *q.Own.Reach), w+1
	}
	if w < 1 || q.Own.Reach.SetBack && len(q.VotersToHear()) > 0 {
		return b, false
	}
	slices.SortFunc(vouch, func(r, s Reach) int { return cmp.Compare(s.Term, r.Term) })
	b.Bar = vouch[w-1].Term
	slices.SortFunc(vouch, func(r, s Reach) int { return s.Applied.compare(r.Applied) })
	b.Floor = vouch[w-1].Applied
	var stored Place // the newest that another voter has
	for i := range q.Others {
		if o := &q.Others[i]; o.Votes && o.vouches() && stored.Less(o.Reach.Stored) {
			stored = o.Reach.Stored
		}
	}
	for _, r := range vouch {
		if b.Final.Less(r.Applied) && !stored.Less(r.Applied) {
			b.Final = r.Applied
		}
	}
	if q.Own.Reach.SetBack && b.Floor.Less(stored) {
		b.Floor = stored
	}
	return b, true
}

// countsItself reports whether the node's own word has to do: nobody is left
// to ask, or the quorum is so small that fewer nodes than would have to answer
// can acknowledge records. A node that was set back has no say.
func (q *Inquiry) countsItself() bool {
	if !q.Own.vouches() {
		return false
	}
	small := q.Cosigners-q.Quorum+1 > q.Quorum-1
	return !slices.ContainsFunc(q.Others, func(o Node) bool { return o.Cosigns && o.Reach == nil && !(small && o.Tried) })
}

// VotersToHear are the other voters that have yet to say how far they are.
func (q *Inquiry) VotersToHear() (ids []string) {
	for i := range q.Others {
		if o := &q.Others[i]; o.Votes && (o.Reach == nil || o.Older) {
			ids = append(ids, o.ID)
		}
	}
	return ids
}
