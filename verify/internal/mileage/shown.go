package mileage

import (
	"maps"
	"slices"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Shown returns the meaning that charts and lists must present beside a verdict that did not count some backdated
// records, which are given by leaf hash. Otherwise those records could still hide a decrease in a chart, or have another
// reading marked as wrong. The readings that were left out are retained with the status judge.NotWeighed. The result is
// m itself if no view leaves out only such records.
func Shown(m *verify.Meaning, results []verify.Result, backdated map[string]bool) *verify.Meaning {
	if len(backdated) == 0 {
		return m
	}
	a := Analyse(m, results)
	i := slices.IndexFunc(a.Views, func(v *View) bool {
		return len(v.Omitted) > 0 && !slices.ContainsFunc(v.Omitted, func(r LateRecord) bool { return !backdated[r.Hash] })
	})
	if i < 0 {
		return m
	}
	shown, judgement := *m, *a.Views[i].Judgement
	shown.Judgement, shown.Marks = &judgement, map[string][]verify.Mark{}
	maps.Copy(shown.Marks, m.Marks)
	judged := map[string]judge.Reading{}
	for _, r := range judgement.Readings {
		judged[r.Hash] = r
	}
	judgement.Readings = nil
	for _, whole := range m.Judgement.Readings {
		r, ok := judged[whole.Hash]
		if !ok {
			r = whole
			r.X, r.Missing, r.Named, r.BothSides = Length(r.Effective), 0, false, false
			if r.Status != judge.Excluded {
				r.Status = judge.NotWeighed
			}
		}
		judgement.Readings = append(judgement.Readings, r)
		shown.Marks[r.Hash] = rejudged(m.Marks[r.Hash], &r)
	}
	return &shown
}

// rejudged replaces the marks that come from the judgement.
func rejudged(marks []verify.Mark, r *judge.Reading) []verify.Mark {
	marks = slices.DeleteFunc(slices.Clone(marks), func(m verify.Mark) bool {
		return m.Code == verify.MarkContradicts || m.Code == verify.MarkOneSide
	})
	switch {
	case r.Named:
		return append(marks, verify.Mark{Code: verify.MarkContradicts})
	case r.BothSides:
		return append(marks, verify.Mark{Code: verify.MarkOneSide})
	}
	return marks
}
