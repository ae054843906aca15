package simulate

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Correct appends a withdrawal or amendment of a random entry, and returns its leaf hash. The entry's author signs it,
// whoever that is, so every member may be dishonest. It returns "" if no entry can be corrected.
func (a *Adversary) Correct(h *History) string {
	readings := h.readingsByOthers(a.Members)
	targets := slices.DeleteFunc(h.logged(), func(e verify.Result) bool { return effective.Correctable(e.Record.Type) != nil })
	if len(readings) == 0 || len(targets) == 0 {
		return ""
	}
	h.Prompt, h.Logged = false, h.Now
	target := pick(a.Rand, targets)
	entry, r := h.Report().Found.Effective.Entry(verify.Hex(target.Hash)), target.Record
	draft := entry.Withdrawal(pick(a.Rand, []string{"duplicate", "wrong_vehicle", "other"}))
	switch a.Rand.IntN(4) {
	case 0:
	case 1:
		// A corrected date counts as if it had been entered originally, so choose it as of that time.
		then := &History{Now: time.UnixMilli(target.Time).UTC()}
		draft = entry.Amendment("wrong_date", r.Body, a.day(then, readings, r.EventTime))
	default:
		draft = entry.Amendment("entry_error", a.amend(target, pick(a.Rand, readings)), r.EventTime)
	}
	author := r.Author
	if a.Rand.IntN(8) == 0 {
		author = pick(a.Rand, a.Members) // usually somebody else's entry
	}
	return h.Add(author, h.Now, draft.Type, draft.Body)
}

// amend changes a mileage, often by a plausible typing error, or else one code or flag.
func (a *Adversary) amend(target, other verify.Result) jcs.Value {
	r := target.Record
	mistype := func(reading jcs.Value) jcs.Value {
		typos := scalar.Typos(reading.Get("value").Int, reading.Get("unit").Str)
		if a.Rand.IntN(2) == 0 {
			typos = slices.DeleteFunc(typos, func(t scalar.Typo) bool { return t.Kind == scalar.WrongDigit || t.Rank == 5 })
		}
		value, unit := a.value(other, other)
		if len(typos) > 0 && a.Rand.IntN(4) > 0 {
			typo := pick(a.Rand, typos)
			value, unit = typo.Value, typo.Unit
		}
		return reading.With("value", jcs.Number(value)).With("unit", jcs.Text(unit))
	}
	switch {
	case rectype.IsReading(r.Type):
		return mistype(r.Body)
	case r.Body.Has("reading") && a.Rand.IntN(3) > 0:
		return r.Body.With("reading", mistype(r.Body.Get("reading")))
	}
	switch field := pick(a.Rand, r.Def.Body); kind := field.Kind.(type) {
	case record.Enum:
		return r.Body.With(field.Name, jcs.Text(pick(a.Rand, kind)))
	case record.YesNo:
		return r.Body.With(field.Name, jcs.Boolean(r.Body.Get(field.Name).Int == 0))
	case record.Whole:
		return r.Body.With(field.Name, jcs.Number(kind.Min))
	default:
		return r.Body.With(field.Name, jcs.Value{})
	}
}
