package page

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
	"github.com/milepost-log/milepost/verify/render"
)

// author is a business that signed a record, with the keys that it used.
type author struct {
	Name  string
	Facts []pair
	Keys  []string
}

// authorsOf lists the authors of the visible records in order of appearance, with their record numbers and keys.
func authorsOf(es []*entry) (as []author) {
	at := map[string]int{}
	used := map[string]bool{}
	numbers := map[int][]int{}
	for _, e := range es {
		res := e.res
		if res.Record == nil || res.Author == nil {
			continue
		}
		m := res.Author
		n, ok := at[m.Name]
		if !ok {
			n, at[m.Name] = len(as), len(as)
			as = append(as, author{Name: clean(m.LegalName), Facts: memberFacts(m)})
		}
		numbers[n] = append(numbers[n], e.No)
		if k := res.Key; k != nil && !used[m.Name+" "+k.ID] {
			used[m.Name+" "+k.ID] = true
			as[n].Keys = append(as[n].Keys, keyOf(k))
		}
	}
	for n := range as {
		as[n].Facts = append(as[n].Facts, pair{"Its records here", ranges(numbers[n]), false})
	}
	return as
}

// ranges formats numbers as ranges, such as "1 to 3, 7".
func ranges(ns []int) string {
	slices.Sort(ns)
	var parts []string
	for i := 0; i < len(ns); {
		last := i
		for last+1 < len(ns) && ns[last+1] == ns[last]+1 {
			last++
		}
		s := fmt.Sprint(ns[i])
		if last > i {
			s += fmt.Sprintf(" to %d", ns[last])
		}
		parts, i = append(parts, s), last+1
	}
	return strings.Join(parts, ", ")
}

func memberFacts(m *verify.Member) []pair {
	var is []string
	for _, k := range m.Kinds {
		is = append(is, clean(render.KindOfMember(k)))
	}
	facts := []pair{{"Name on the log", clean(m.Name), false}, {"Admitted as", strings.Join(is, ", "), false}, {"Country", clean(m.Country), false}}
	valid := "from " + clean(m.ValidFrom)
	if m.ValidTo != "" {
		valid += " to " + clean(m.ValidTo)
	}
	facts = append(facts, pair{"Membership", valid, false})
	if len(m.Documents) > 0 {
		facts = append(facts, pair{"Documents checked on admission", words(clean(strings.Join(m.Documents, ", "))), false})
	}
	if s := m.Suspended; s != nil {
		facts = append(facts, pair{"Suspended", utc(s.Time) + ", reason " + words(clean(s.Reason)), false})
	}
	return facts
}

func keyOf(k *verify.Key) string {
	if k == nil {
		return "not registered"
	}
	s := clean(k.ID) + ", registered " + utc(k.Time) + " (log index " + record.Thousands(int64(k.Index)) + ")"
	if k.Actor != "" {
		s += ", bound to " + clean(k.Actor)
	}
	if k.Device != nil {
		s += ", bound to a device (" + words(clean(k.Device.Kind)) + ")"
	}
	rev := k.Revoked
	if rev == nil {
		return s + "; not revoked as of this file"
	}
	s += "; revoked " + utc(rev.Time) + " (valid up to log index " + record.Thousands(int64(rev.Index)) + "), reason " + words(clean(rev.Reason))
	if rev.Since != "" {
		s += " since " + clean(rev.Since)
	}
	return s + ", reported by " + clean(rev.By)
}

// operatorOf names the member that runs a cosigning node, and reports whether that member also wrote records in the
// file. The legal name is available only for members that wrote records.
func operatorOf(r *verify.Report, c verify.Cosigner) (operator string, isAuthor bool) {
	var nodes []*verify.Node
	if g := r.Governance; g != nil {
		nodes = slices.Collect(maps.Values(g.Nodes))
		for _, removed := range g.Removed {
			nodes = append(nodes, removed.Node)
		}
	}
	i := slices.IndexFunc(nodes, func(n *verify.Node) bool { return strings.HasPrefix(n.Cosigner.VKey, c.KeyName+"+") })
	if i < 0 {
		return "not recorded in this file", false
	}
	for j := range r.Results {
		if e := &r.Results[j]; e.Record != nil && e.Record.Author == nodes[i].Member {
			return authorName(e), true
		}
	}
	return clean(nodes[i].Member), false
}

// lateRecords counts the records that were logged later than the rules expect, and describes them in one line per
// author. It covers every history in the file, because the result accompanies the declaration that a custodian of
// records signs, and that declaration may also cover workshop records.
func lateRecords(r *verify.Report, es []*entry) (lines []string, total int) {
	var params map[string]int64
	if r.Governance != nil {
		params = r.Governance.Rules.Judgement
	}
	limit := judge.ParamsOf(params).Late
	numbers, longest := map[string][]int{}, map[string]int64{}
	for _, e := range es {
		if e.rec != nil && delaySeconds(e.res) > limit {
			numbers[e.Author] = append(numbers[e.Author], e.No)
			longest[e.Author] = max(longest[e.Author], delaySeconds(e.res))
			total++
		}
	}
	for _, author := range sortedKeys(numbers) {
		format := "%s: numbers %s, logged up to %s after the event"
		if len(numbers[author]) == 1 {
			format = "%s: number %s, logged %s after the event"
		}
		lines = append(lines, fmt.Sprintf(format, author, ranges(numbers[author]), span(longest[author])))
	}
	return lines, total
}
