package page

import (
	"strconv"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// change is the effect of a correction or decision on an entry.
type change struct{ Of, Entered, Counts, By, Why string }

func changesOf(r *reporter) (all []change) {
	for i := range r.meaning.Effects {
		all = append(all, changeOf(r, &r.meaning.Effects[i]))
	}
	for _, e := range r.meaning.Effective.Changed() {
		for _, remark := range r.meaning.Effective.Remarks(e.Hash) {
			if remark.By != "" && r.byHash[e.Hash] != nil {
				all = append(all, entryChange(r, e, remark))
			}
		}
	}
	return all
}

// entryChange describes a correction or a finding that has no effect on a reading.
func entryChange(r *reporter, e *effective.Entry, remark effective.Remark) change {
	c := change{
		Of: heading(r.number(r.byHash[e.Hash])), Entered: clean(effective.Summary(e.Original, r.Language)),
		Counts: clean(r.meaning.Effective.Explain(e.Hash, remark.Code, r.Language)),
	}
	c.By, c.Why = decider(r, remark.By)
	return c
}

func changeOf(r *reporter, effect *cases.Effect) change {
	target := r.byHash[effect.Target]
	c := change{Of: heading(r.name(effect.Target)), Entered: "–"}
	if target != nil && !target.Withheld {
		c.Of = heading(r.number(target))
	}
	if target != nil && target.Mileage != "" {
		c.Entered = r.T("ref.value", "mileage", target.Mileage, "date", target.Happened)
	}
	c.By, c.Why = decider(r, effect.By)
	if c.Why == "" && effect.Reason != "" {
		c.Why = heading(r.T("field.reason", "value", r.Code("code", effect.Reason)))
	}
	marked, code := effect.Target, ""
	switch effect.Kind {
	case cases.Replaced:
		code = verify.MarkCorrected
	case cases.Excluded:
		code, c.Counts = verify.MarkExcluded, clean(r.T("changes.nothing", "reason", r.Code("exclusion", effect.Reason)))
	case cases.Confirmed:
		code, c.Counts = verify.MarkConfirmed, r.T("changes.confirmed")
	case cases.Reattributed:
		marked, code, c.Of = effect.By, verify.MarkReattributed, r.T("changes.reattributed")
	case cases.Admitted:
		marked, code, c.Of = effect.By, verify.MarkAdmitted, r.T("changes.admitted")
	}
	for _, mark := range r.meaning.Marks[marked] {
		if mark.Code != code || mark.By != effect.By && mark.Index != effect.Index {
			continue
		}
		if mark.Entered != nil {
			c.Entered = r.value(mark.Entered)
		}
		if c.Counts == "" && mark.Effective != nil {
			c.Counts = r.value(mark.Effective)
		}
	}
	return c
}

// decider describes who signed a decision and when it was logged. It also returns the reasons given in the decision.
func decider(r *reporter, hash string) (who, why string) {
	e := r.byHash[hash]
	if e == nil || e.rec == nil {
		return r.name(hash), ""
	}
	who = r.Clauses(
		locale.List(e.Author, r.When(e.rec.Actor != "", "ref.actor", "actor", clean(e.rec.Actor))),
		r.T("ref.logged", "number", strconv.Itoa(e.No), "time", utc(e.res.Time)),
	)
	return who, clean(e.rec.Body.Get("reasons").Str)
}
