package page

import (
	"cmp"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// author is a business that signed a record, with the keys that it used.
type author struct {
	Name  string
	Facts facts
	Keys  []string
}

// authorsOf lists the authors of the visible records in order of appearance, with their record numbers and keys.
func authorsOf(r *reporter) (authors []author) {
	position := map[string]int{}
	listed := map[[2]string]bool{} // member and key ID
	numbers := map[int][]int{}
	for _, e := range r.entries {
		member, key := e.res.Author, e.res.Key
		if e.rec == nil || member == nil {
			continue
		}
		n, ok := position[member.Name]
		if !ok {
			n, position[member.Name] = len(authors), len(authors)
			authors = append(authors, author{Name: clean(member.LegalName), Facts: memberFacts(r, member)})
		}
		numbers[n] = append(numbers[n], e.No)
		if key != nil && !listed[[2]string{member.Name, key.ID}] {
			listed[[2]string{member.Name, key.ID}] = true
			authors[n].Keys = append(authors[n].Keys, keyOf(r, key))
		}
	}
	for n := range authors {
		authors[n].Facts.add(r.T("authors.records"), r.ranges(numbers[n]))
	}
	return authors
}

func memberFacts(r *reporter, m *verify.Member) (f facts) {
	f.add(r.T("authors.name"), m.Name)
	f.add(r.T("authors.kinds"), r.Codes("member", m.Kinds))
	f.add(r.T("authors.country"), m.Country)
	f.add(r.T("authors.membership"), cmp.Or(
		r.When(m.ValidTo != "", "cover.period", "start", m.ValidFrom, "end", m.ValidTo), r.T("authors.since", "start", m.ValidFrom)))
	f.add(r.T("authors.documents"), r.Codes("code", m.Documents))
	if s := m.Suspended; s != nil {
		f.add(r.T("authors.suspended"), locale.List(utc(s.Time), r.T("key.reason", "reason", r.Code("sanction", s.Reason))))
	}
	return f
}

func keyOf(r *reporter, k *verify.Key) string {
	if k == nil {
		return r.T("key.unregistered")
	}
	registered := locale.List(r.T("key.registered", "id", k.ID, "time", utc(k.Time), "index", r.Number(int64(k.Index))),
		r.When(k.Actor != "", "key.actor", "actor", k.Actor))
	if k.Device != nil {
		registered = locale.List(registered, r.T("key.device", "kind", r.Code("code", k.Device.Kind)))
	}
	state := r.T("key.unrevoked")
	if revoked := k.Revoked; revoked != nil {
		reason := "key.reason"
		if revoked.Since != "" {
			reason = "key.reason.since"
		}
		state = locale.List(r.T("key.revoked", "time", utc(revoked.Time), "index", r.Number(int64(revoked.Index))),
			r.T(reason, "reason", r.Code("sanction", revoked.Reason), "time", revoked.Since), r.T("key.reporter", "member", revoked.By))
	}
	return clean(r.Clauses(registered, state))
}

// lateRecords counts the records that were logged later than the rules expect, and describes them in one line per
// author. It covers every history in the file, because the result accompanies the declaration that a custodian of
// records signs, and that declaration may also cover workshop records.
func lateRecords(r *reporter) (lines []string, total int) {
	var params map[string]int64
	if g := r.report.Governance; g != nil {
		params = g.Rules.Judgement
	}
	limit := judge.ParamsOf(params).Late
	numbers, longest := map[string][]int{}, map[string]int64{}
	for _, e := range r.entries {
		if e.rec != nil && delaySeconds(e.res) > limit {
			numbers[e.Author] = append(numbers[e.Author], e.No)
			longest[e.Author] = max(longest[e.Author], delaySeconds(e.res))
			total++
		}
	}
	for _, author := range slices.Sorted(maps.Keys(numbers)) {
		lines = append(lines, r.Plural("custodian.late", int64(len(numbers[author])),
			"author", author, "numbers", r.ranges(numbers[author]), "delay", r.span(longest[author])))
	}
	return lines, total
}
