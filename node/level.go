package node

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// AllFollow rejects a governance record that would stop nodes. Such a record either sets a policy that the nodes cannot
// satisfy, or enables a feature level or record type that some node's version does not support. It also rejects
// a record that would make proof files too large.
//
// The check uses the latest poll of the peers and is not part of the state machine. If an unsupported record reaches
// the log anyway, the affected node stops rather than diverging.
func (n *Node) AllFollow(r *record.Record) error {
	switch r.Type {
	case rectype.NodeAdded, rectype.NodeChanged, rectype.NodeRemoved, rectype.KeyAdded:
		var err error
		n.state.WithAuthority(func(a *verify.Authority) {
			err = cmp.Or(quorum.Check(r, a.Governance), limits.CheckRecord(r, a))
		})
		return err
	case rectype.RulesPublished:
		for _, t := range r.Body.Get("types").Strings() {
			if !n.state.KnowsType(t) {
				return newerNeeded("this version does not support " + t)
			}
			if def := record.Lookup(t); def != nil && !n.state.Lists(t) {
				if err := n.requireType(def); err != nil {
					return err
				}
			}
		}
	case rectype.FeatureRaised:
		return n.requireFeatureLevel(r.Body.Get("level").Int)
	}
	return nil
}

// extensionTypes lists the record types that the node announces in its status.
func extensionTypes() (names []string) {
	for _, def := range record.Types() {
		if def.Extension {
			names = append(names, def.Name)
		}
	}
	return names
}

// requireType fails unless every node supports a record type.
func (n *Node) requireType(def *record.Type) error {
	if def.Extension {
		for _, id := range slices.Sorted(maps.Keys(n.NodesNow())) {
			s, _ := n.peers.Status(id)
			if id != n.id && (s.Report == nil || !slices.Contains(s.Report.Extensions, def.Name)) {
				return newerNeeded(fmt.Sprintf("node %s has not announced support for %s, and might stop", id, def.Name))
			}
		}
	}
	if def.Level > 1 {
		return n.requireFeatureLevel(def.Level)
	}
	return nil
}

// requireFeatureLevel fails unless every node supports the level.
func (n *Node) requireFeatureLevel(level int64) error {
	if level > n.state.Program.Knows() {
		return newerNeeded(fmt.Sprintf("this version supports feature level %d, not %d", n.state.Program.Knows(), level))
	}
	for _, id := range slices.Sorted(maps.Keys(n.NodesNow())) {
		if id == n.id {
			continue
		}
		if s, _ := n.peers.Status(id); s.Report == nil {
			return newerNeeded(fmt.Sprintf("cannot confirm that node %s supports feature level %d: it has not responded since this node started", id, level)).
				WithHint("start that node, or have the governors remove it")
		} else if s.Report.Supports < level {
			return newerNeeded(fmt.Sprintf("node %s supports feature level %d, not %d, and would stop", id,
				s.Report.Supports, level))
		}
	}
	return nil
}

func newerNeeded(what string) *fault.Error {
	return fault.New("newer_needed", "", what).
		WithHint("install a newer milepost on every node first; docs/guides/operator/operations.md, Upgrade")
}
