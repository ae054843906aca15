package node

import (
	"fmt"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/quorum"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// AllFollow refuses a record that would stop a node whose program is too old
// for it: one that raises the feature level, or publishes rules with a type
// that this program lacks. Like all that the API checks it is advice, given as
// of when this node last looked at the others: the log itself knows nothing
// of programs, and a node that can't follow stops, it never judges differently.
func (n *Node) AllFollow(r *record.Record) error {
	switch r.Type {
	case "node.added/1", "node.changed/1", "node.removed/1":
		var err error
		n.state.WithAuthority(func(a *verify.Authority) { err = quorum.Check(r, a.Governance) })
		return err
	case "rules.published/1":
		for _, t := range r.Body.Get("types").Strings() {
			if !n.state.KnowsType(t) {
				return newerNeeded("this program does not know " + t)
			}
			if def := record.Lookup(t); def != nil && def.Level > 1 && !n.state.Lists(t) {
				if err := n.requireFeatureLevel(def.Level); err != nil {
					return err
				}
			}
		}
	case "feature.raised/1":
		return n.requireFeatureLevel(r.Body.Get("level").Int)
	}
	return nil
}

// requireFeatureLevel refuses what needs the programs of a feature level while that of a
// node does not know it.
func (n *Node) requireFeatureLevel(level int64) error {
	if level > n.state.Program.Knows() {
		return newerNeeded(fmt.Sprintf("this program knows feature level %d, not %d", n.state.Program.Knows(), level))
	}
	for _, id := range slices.Sorted(maps.Keys(n.NodesNow())) {
		if id == n.id {
			continue
		}
		if s, _ := n.peers.Status(id); s.Report == nil {
			return newerNeeded(fmt.Sprintf("whether node %s knows feature level %d is not known: it has not answered since this node started", id, level)).
				WithHint("start it, or have it removed")
		} else if s.Report.Supports < level {
			return newerNeeded(fmt.Sprintf("the program of node %s knows feature level %d, not %d: it would stop", id, s.Report.Supports, level))
		}
	}
	return nil
}

func newerNeeded(what string) *fault.Error {
	return fault.New("newer_needed", "", what).WithHint("install a newer milepost on every node first; docs/operations.md, Upgrade")
}
