package setback

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// Trouble returns an error with the code set_back if stale data is blocking this node. The error describes the
// missing data and the remedy. bounds is nil during the survey.
func (q *Inquiry) Trouble(bounds *Bounds) error {
	own := q.Own.Reach
	lacks := ""
	if own.SetBack {
		lacks = "this node was restored from stale data: " + own.Lacks()
	}
	trouble := func(hint, format string, args ...any) error {
		text := fmt.Sprintf(format, args...)
		if lacks != "" {
			text = lacks + "; " + text
		}
		return fault.New("set_back", "", text).WithHint(hint)
	}
	const recovery = "restore newer files if you have them; otherwise recover the log from the most complete data directory: docs/guides/operator/recovery.md"
	silent := q.silent()
	switch {
	case bounds == nil && len(silent) == 0:
		return trouble(recovery, "no node can confirm which records were acknowledged%s", q.describeStalePeers())
	case bounds == nil && own.SetBack:
		who := strings.Join(silent, ", ")
		return trouble("start "+who+"; this node then catches up automatically", "it votes again once it has heard from %s", who)
	case bounds == nil || !own.Stored.Less(bounds.Floor):
		return nil
	}
	if holder := q.onlyHolder(bounds.Floor); holder != nil {
		return trouble("recover the log from "+holder.ID+"'s directory: docs/guides/operator/recovery.md",
			"%s has the ledger up to entry %d, and no voter has more than %d", holder.ID, holder.Reach.Applied.Index, q.newestOfVoters().Index)
	}
	if own.SetBack {
		return trouble("no action is needed; the node fetches the missing entries automatically", "it is catching up to entry %d", bounds.Floor.Index)
	}
	return nil
}

// Waits names the peers that must respond before a node with intact data may vote, or returns "".
func (q *Inquiry) Waits() string {
	silent := q.silent()
	need := q.Cosigners - q.Quorum + 1
	for i := range q.Others {
		if q.Others[i].vouches() {
			need--
		}
	}
	switch names := strings.Join(silent, ", "); {
	case need < 1:
		return ""
	case need < len(silent):
		return fmt.Sprintf("%d of %s", need, names)
	default:
		return names
	}
}

// Lacks describes how far a restored node's ledger has regressed.
func (r *Reach) Lacks() string {
	if !r.Stored.Less(r.Had) { // the node has copied its ledger from peers, or the marker was lost too
		return fmt.Sprintf("its ledger ends at entry %d", r.Stored.Index)
	}
	return fmt.Sprintf("its ledger ends at entry %d but had reached %d", r.Stored.Index, r.Had.Index)
}

// silent lists the nodes whose missing responses could still affect the bounds.
func (q *Inquiry) silent() (ids []string) {
	for i := range q.Others {
		if o := &q.Others[i]; (o.Cosigns || o.Votes) && (o.Reach == nil || o.Older && o.Votes && q.Own.Reach.SetBack) {
			ids = append(ids, o.ID)
		}
	}
	return ids
}

// describeStalePeers describes the peers that were also restored from stale data.
func (q *Inquiry) describeStalePeers() string {
	var b strings.Builder
	for i := range q.Others {
		if o := &q.Others[i]; o.Reach != nil && o.Reach.SetBack {
			fmt.Fprintf(&b, "; %s was restored from stale data: %s", o.ID, o.Reach.Lacks())
		}
	}
	return b.String()
}

// onlyHolder returns the non-voter that holds the entries up to the floor, if no voter holds them. It returns nil
// until all voters have responded. It also returns nil on a joining node, which does not know the voters yet.
func (q *Inquiry) onlyHolder(floor Place) (holder *Node) {
	known := q.Own.Votes || slices.ContainsFunc(q.Others, func(o Node) bool { return o.Votes })
	if !known || len(q.VotersToHear()) > 0 || !q.newestOfVoters().Less(floor) {
		return nil
	}
	for i := range q.Others {
		if o := &q.Others[i]; o.vouches() && !o.Reach.Applied.Less(floor) {
			return o
		}
	}
	return nil
}

func (q *Inquiry) newestOfVoters() (newest Place) {
	if q.Own.Votes {
		newest = q.Own.Reach.Stored
	}
	for i := range q.Others {
		if o := &q.Others[i]; o.Votes && o.Reach != nil && newest.Less(o.Reach.Stored) {
			newest = o.Reach.Stored
		}
	}
	return newest
}
