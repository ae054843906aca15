package clusters

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// upgradePlan lists the features of this version that a log has not enabled, and the nodes that prevent enabling them.
//
// A draft only adds record types with their default rights, or raises the feature level. It preserves every other
// rule, including types that the governors have disabled. The plan trusts the nodes' status reports; the nodes check
// their peers again when the signed record is submitted.
type upgradePlan struct {
	types       []string // record types to enable
	nextLevel   int64    // 0 if the log is at the highest feature level
	outdated    []string // IDs of the nodes that lack one of the features
	unreachable []string // IDs of the nodes whose version is unknown
}

// newUpgradePlan compares a log's enabled record types and feature level with this version and with the nodes' reports.
func newUpgradePlan(enabled []string, level int64, nodes []health.NodeView) *upgradePlan {
	p := &upgradePlan{}
	for _, def := range record.Types() {
		if !slices.Contains(enabled, def.Name) {
			p.types = append(p.types, def.Name)
		}
	}
	if level < verify.FeatureLevel {
		p.nextLevel = level + 1
	}
	for _, n := range nodes {
		unsupported := func(name string) bool {
			def := record.Lookup(name)
			return n.Status.Supports < def.Level || def.Extension && !slices.Contains(n.Status.Extensions, name)
		}
		switch {
		case n.State == "removed", n.State == "unregistered":
		case n.Status == nil:
			p.unreachable = append(p.unreachable, n.Node)
		case p.nextLevel > 0 && n.Status.Supports < verify.FeatureLevel || slices.ContainsFunc(p.types, unsupported):
			p.outdated = append(p.outdated, n.Node)
		}
	}
	return p
}

// Steps describes the pending steps in order. It is empty if the upgrade is complete.
func (p *upgradePlan) Steps() (steps []string) {
	if len(p.outdated) > 0 {
		steps = append(steps, "Install the new version on "+strings.Join(p.outdated, ", ")+".")
	}
	if len(p.types) > 0 {
		steps = append(steps, "Enable the record types "+strings.Join(p.types, ", ")+".")
	}
	if p.nextLevel > 0 {
		steps = append(steps, fmt.Sprintf("Raise the feature level to %d.", p.nextLevel))
	}
	return steps
}

// Next returns the type and body of the next governance record, given the current rules. The plan must have steps.
// The error code is newer_needed unless every node is known to support all the pending features.
func (p *upgradePlan) Next(rules jcs.Value) (*record.Type, jcs.Value, error) {
	switch {
	case len(p.outdated) > 0:
		return nil, jcs.Value{}, fault.New("newer_needed", "",
			"these nodes still run an older version: "+strings.Join(p.outdated, ", ")).
			WithHint("install the new version on one node at a time; see docs/guides/operator/operations.md, Upgrade")
	case len(p.unreachable) > 0:
		return nil, jcs.Value{}, fault.New("newer_needed", "",
			"cannot confirm the version of these unreachable nodes: "+strings.Join(p.unreachable, ", ")).
			WithHint("start those nodes, or have the governors remove them")
	case len(p.types) > 0:
		for _, name := range p.types {
			rules = enableType(rules, record.Lookup(name))
		}
		return record.Lookup(rectype.RulesPublished), rules, nil
	}
	return record.Lookup(rectype.FeatureRaised), jcs.Make(), nil
}

// enableType returns rules that list a type with its default writers. Any rights that the type already has are preserved.
func enableType(rules jcs.Value, def *record.Type) jcs.Value {
	union := func(a, b []string) jcs.Value {
		return jcs.Texts(slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))))
	}
	rights := slices.Clone(rules.Get("rights").List)
	i := slices.IndexFunc(rights, func(right jcs.Value) bool { return right.Get("type").Str == def.Name })
	if i < 0 {
		i = len(rights)
		rights = append(rights, jcs.Make().With("type", jcs.Text(def.Name)).With("read", jcs.Texts(def.ReadClasses())))
	}
	rights[i] = rights[i].With("write", union(rights[i].Get("write").Strings(), def.Writers))
	return rules.With("rights", jcs.Array(rights...)).With("types", union(rules.Get("types").Strings(), []string{def.Name}))
}
