package setback

import (
	"cmp"
	"slices"
)

// Place is the term and index of a ledger entry. If log A ends at a later place than log B, then A holds every entry
// that is committed in B.
type Place struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// Less orders places as Raft does: by term, then by index.
func (p Place) Less(q Place) bool { return p.compare(q) < 0 }

func (p Place) compare(q Place) int {
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index))
}

// Reach is the progress that a node reports to a starting peer.
type Reach struct {
	Term    uint64 `json:"term"`     // latest known term
	Applied Place  `json:"applied"`  // latest entry known to be committed
	Stored  Place  `json:"stored"`   // latest entry in the ledger
	SetBack bool   `json:"set_back"` // the node was restored from stale data and has not caught up
	Had     Place  `json:"had"`      // position of the progress marker at startup
}

// Node holds the role and the survey response of one node.
type Node struct {
	ID      string
	Votes   bool
	Cosigns bool   // true if the node's cosignature counts towards the quorum
	Tried   bool   // a survey request to the node has completed, successfully or not
	Reach   *Reach // latest response, or nil
	Older   bool   // the node's version cannot report progress, so Reach is empty
}

// vouches reports whether a node is a cosigner that still holds everything it signed.
func (n *Node) vouches() bool { return n.Cosigns && n.Reach != nil && !n.Reach.SetBack }

// Inquiry holds the survey responses that a starting node has collected.
type Inquiry struct {
	Own       Node
	Others    []Node
	Cosigners int // number of nodes that count toward the quorum
	Quorum    int // number of cosignatures that a checkpoint needs
}

// Bounds restrict which candidates and leaders a node accepts after it starts.
type Bounds struct {
	Floor Place // a log that ends before this place may lack acknowledged entries
	// Final is the latest entry that is stored on a voter and reported as committed. A report from a single node is
	// enough, although that node may be dishonest.
	Final Place
	Bar   uint64 // highest term in which the node may already have voted
}

// Elects reports whether the node may vote for a candidate, given the election's term and the candidate's last
// entry.
func (b Bounds) Elects(term uint64, last Place) bool { return term > b.Bar && !last.Less(b.Floor) }

// Follows reports whether the node may accept entries from the leader of a term.
func (b Bounds) Follows(term uint64) bool { return term >= b.Bar }

// Join combines two bounds, taking the stricter value of each field.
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

// Patient raises the floor to Final. A node uses these stricter bounds shortly after it starts. They prevent the
// election of a leader that lacks a committed entry, which would permanently stop any node that committed the entry.
func (b Bounds) Patient() Bounds {
	if b.Floor.Less(b.Final) {
		b.Floor = b.Final
	}
	return b
}

// Judge computes the bounds. ok is false until enough nodes have responded.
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
	var stored Place // latest entry stored by another voter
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

// countsItself reports whether the node includes its own progress in the survey. Normally it does so only after all
// other cosigners have responded. In a small cluster, that rule would make the survey depend on more running nodes
// than the quorum needs. There it is sufficient that the node has tried to reach each cosigner. A restored node
// never counts itself.
func (q *Inquiry) countsItself() bool {
	if !q.Own.vouches() {
		return false
	}
	small := q.Cosigners-q.Quorum+1 > q.Quorum-1
	return !slices.ContainsFunc(q.Others, func(o Node) bool { return o.Cosigns && o.Reach == nil && !(small && o.Tried) })
}

// VotersToHear lists the other voters that have not reported their progress.
func (q *Inquiry) VotersToHear() (ids []string) {
	for i := range q.Others {
		if o := &q.Others[i]; o.Votes && (o.Reach == nil || o.Older) {
			ids = append(ids, o.ID)
		}
	}
	return ids
}
