package buyer

import (
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/internal/mileage"
)

// lateRecords reports that fresh late records conceal a problem that is not among the known findings. The result
// starts with the finding late_records, which is followed by the concealed findings. These never give No, because
// the late records may well be true.
func (c *car) lateRecords(known []finding) []finding {
	for v := range c.analysis.FreshViews() {
		without := c.seenAs(v)
		concealed := slices.DeleteFunc(without.applyRules([]*car{without}), func(f finding) bool {
			return slices.ContainsFunc(known, func(k finding) bool { return k.code == f.code })
		})
		if len(concealed) == 0 {
			continue
		}
		var until int64
		for _, r := range v.Omitted {
			until = max(until, r.CountsFrom)
		}
		args := locale.Args{"count": locale.Number(len(v.Omitted)), "until": date(until)}
		lead := newFinding(Careful, "late_records", args).advise("advice.documents")
		lead.source, lead.explained = without, true
		all := []finding{*lead}
		for _, f := range concealed {
			if without.judgement.Judged == 0 {
				break // there is nothing to describe
			}
			f.summary, f.args = "late_records.without", locale.Args{"finding": locale.Message{ID: f.summary, Args: f.args}}
			if f.state == No {
				f.state, f.code = Careful, "late_explanation"
				if slices.ContainsFunc(v.Omitted, func(r mileage.LateRecord) bool { return r.RestartsOdometer() }) {
					f.summary, f.doubt = "late_records.restart", 0
				}
			}
			f.details, f.advice, f.source, f.readings = nil, nil, nil, nil
			all = append(all, f)
		}
		return all
	}
	return nil
}

// notCounted lists the late records that had no part in the verdict. These are the fresh ones, and the backdated ones
// that were left out of a decisive view. It also returns the number of the latter. A reading that contradicts
// another counts against the car, so it is not listed.
func (c *car) notCounted(findings []finding, decisive ...*mileage.View) (all []NotCounted, backdated int) {
	ignored, awaited := map[string]bool{}, map[string]bool{}
	var cited []string // the readings of the contradictions that the verdict reports
	for _, f := range findings {
		if f.state == findings[0].state {
			cited = append(cited, f.readings...)
		}
		switch {
		case f.source == nil:
		case f.code == "late_records":
			markOmitted(awaited, f.source.view)
		default:
			decisive = append(decisive, f.source.view)
		}
	}
	for _, v := range decisive {
		markOmitted(ignored, v)
	}
	for _, r := range c.analysis.Late {
		args := locale.Args{"author": c.legalName(r.Record.Author), "logged": date(r.LogDay), "until": date(r.CountsFrom)}
		switch {
		case slices.Contains(cited, r.Hash):
		case ignored[r.Hash]:
			all = append(all, NotCounted{r.Hash, "backdated", c.lang.Text("not_counted.backdated", args)})
			backdated++
		case awaited[r.Hash], r.Fresh && !r.DescribesVehicle():
			all = append(all, NotCounted{r.Hash, "late", c.lang.Text("not_counted.late", args)})
		}
	}
	return all, backdated
}

func markOmitted(hashes map[string]bool, v *mileage.View) {
	if v == nil {
		return
	}
	for _, r := range v.Omitted {
		hashes[r.Hash] = true
	}
}
