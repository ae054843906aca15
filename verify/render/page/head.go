package page

import (
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/verify"
)

// head describes the checkpoint that proves that the file is complete.
type head struct {
	Size      string
	Root      string
	AsOf      string
	Signed    int
	Of        int
	Quorum    int
	Required  string // the quorum in words
	Mixed     bool   // outside witnesses also count towards the quorum
	Tolerates string
	Later     bool
	Cosigners []cosigner
	Operators string // the distinct operators of the nodes that signed
}

type cosigner struct {
	Operator string
	IsAuthor bool // the operator also wrote records in the file
	Name     string
	Signed   bool
	Time     string
}

func headOf(r *reporter) *head {
	report, h := r.report, r.report.Head
	if h == nil {
		return nil
	}
	out := &head{
		Size: r.Number(int64(h.Size)), Root: verify.Hex(h.Root), AsOf: r.utcSeconds(report.AsOf),
		Quorum: h.Quorum, Required: r.Number(int64(h.Quorum)), Later: report.Later, Tolerates: r.T("nodes.tolerates.none"),
	}
	if report.Tolerates > 0 {
		out.Tolerates = r.Plural("nodes.tolerates", int64(report.Tolerates))
	}
	out.Signed, out.Of = report.SigningNodes()
	if out.Mixed = out.Of != h.Of; out.Mixed {
		out.Required = r.T("nodes.mixed", "quorum", out.Required)
	}
	var operators []string
	for _, c := range h.Cosigners {
		if report.Policy != nil && !report.Policy.IsNode(c.KeyName) {
			continue // an outside witness did not compute the tree, and has its own section
		}
		row := cosigner{Name: clean(c.Name), Signed: c.Signed}
		row.Operator, row.IsAuthor = operatorOf(r, c)
		if c.Signed {
			operators = append(operators, row.Operator)
			row.Time = r.utcSeconds(c.Time)
		}
		out.Cosigners = append(out.Cosigners, row)
	}
	slices.Sort(operators)
	out.Operators = r.Clauses(slices.Compact(operators)...)
	return out
}

// operatorOf names the member that runs a cosigning node, and reports whether that member also wrote records in the
// file. The legal name is available only for members that wrote records.
func operatorOf(r *reporter, c verify.Cosigner) (operator string, isAuthor bool) {
	var nodes []*verify.Node
	if g := r.report.Governance; g != nil {
		nodes = slices.Collect(maps.Values(g.Nodes))
		for _, removed := range g.Removed {
			nodes = append(nodes, removed.Node)
		}
	}
	i := slices.IndexFunc(nodes, func(n *verify.Node) bool { return strings.HasPrefix(n.Cosigner.VKey, c.KeyName+"+") })
	if i < 0 {
		return r.T("nodes.operator.unknown"), false
	}
	for _, e := range r.entries {
		if e.rec != nil && e.rec.Author == nodes[i].Member {
			return e.Author, true
		}
	}
	return clean(nodes[i].Member), false
}
