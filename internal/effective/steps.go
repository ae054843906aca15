package effective

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// Correction is a withdrawal or an amendment, with its outcome.
type Correction struct {
	Hash    string // leaf hash, in hex
	Index   uint64
	Time    int64 // log time, in Unix milliseconds
	Record  *record.Record
	Target  *Entry         // nil if the correction is ignored
	Version *record.Record // the amended version; nil for a withdrawal
	Outcome Outcome
	Finding *Finding // the arbitrator's finding on the correction itself; nil if there is none

	prompt      bool   // logged within correction_self_hours of the entry
	effectiveAt uint64 // log index of the record that made the correction take effect
}

// Outcome specifies whether a correction took effect, and why.
type Outcome string

// The outcomes of a correction. The first five take effect.
const (
	Routine     Outcome = "routine"      // no warning to buyers changes
	Prompt      Outcome = "prompt"       // logged within correction_self_hours of the entry
	Higher      Outcome = "higher"       // raises a mileage within correction_self_window
	TypingError Outcome = "typing_error" // the original was an evident typing error
	Confirmed   Outcome = "confirmed"    // an arbitrator found the correction to be true

	NeedsDecision Outcome = "needs_decision" // the entry stays in force until an arbitrator decides
	Overruled     Outcome = "overruled"      // an arbitrator found the correction to be untrue
	Ignored       Outcome = "ignored"        // the correction fails Check, or its target is withheld
)

// TakesEffect reports whether a correction with this outcome changes its entry.
func (o Outcome) TakesEffect() bool { return o != NeedsDecision && o != Overruled && o != Ignored }

// step is one change to an entry, and the log index at which it happens.
type step struct {
	index uint64
	apply func()
}

// steps lists the effects of cases, the findings and the authors' corrections.
func (h *History) steps() (all []step) {
	for _, effect := range h.in.Effects {
		if e := h.byHash[effect.Target]; e != nil {
			all = append(all, step{effect.Index, func() { e.applyEffect(effect) }})
		}
	}
	for i := range h.entries {
		switch e := &h.entries[i]; {
		case isCorrection(e.Original):
			c := h.correctionOf(e)
			if h.corrections[c.Hash] = c; c.Target != nil {
				all = append(all, step{c.Index, func() { h.applyCorrection(c) }})
			}
			if c.Target != nil && c.Finding != nil && c.Finding.True {
				all = append(all, step{c.Finding.Index, c.confirm})
			}
		case e.Finding != nil && Correctable(e.Original.Type) == nil && !rectype.IsReading(e.Original.Type):
			// The case rules have already turned the findings on readings into effects.
			all = append(all, step{e.Finding.Index, e.applyFinding})
		}
	}
	return all
}

// correctionOf attaches a withdrawal or amendment to its target.
func (h *History) correctionOf(logged *Entry) *Correction {
	c := &Correction{
		Hash: logged.Hash, Index: logged.Index, Time: logged.Time, Record: logged.Original, Finding: logged.Finding,
		Outcome: Ignored, effectiveAt: logged.Index,
	}
	target := h.byHash[c.Record.Body.Get("target").Str]
	if target == nil || target.Index >= c.Index || target.inWorkshop != logged.inWorkshop || Check(c.Record, target.Original) != nil {
		return c
	}
	c.Target, c.Version = target, amendedVersion(c.Record, target.Original)
	c.prompt = c.Time-target.Time <= h.bound("correction_self_hours")*time.Hour.Milliseconds()
	target.Corrections = append(target.Corrections, c)
	return c
}

func (h *History) applyCorrection(c *Correction) {
	switch c.Outcome = h.assess(c); {
	case c.Finding != nil && !c.Finding.True:
		c.Outcome = Overruled
	case c.Outcome.TakesEffect():
		c.Target.set(c.Version, Withdrawn)
	}
}

// confirm applies a correction that an arbitrator found to be true.
func (c *Correction) confirm() {
	c.Outcome, c.effectiveAt, c.Target.settled = Confirmed, c.Finding.Index, true
	c.Target.set(c.Version, Withdrawn)
}

// set makes a version current. If the version is nil, it removes the entry and gives it the state removed.
func (e *Entry) set(version *record.Record, removed State) {
	switch e.Current = version; {
	case version == nil:
		e.State = removed
	case sameStatement(version, e.Original):
		e.latest, e.State = version, Unchanged
	default:
		e.latest, e.State = version, Amended
	}
}

// applyFinding strikes out an untrue entry. A true one stays in force, even if its author has withdrawn it.
func (e *Entry) applyFinding() {
	if e.settled = true; e.Finding.True {
		e.set(e.latest, "")
	} else {
		e.set(nil, StruckOut)
	}
}

// applyEffect applies the result of a case about a reading, replacement or rollover.
func (e *Entry) applyEffect(effect cases.Effect) {
	byAuthor := effect.By == effect.Case
	e.settled = e.settled || !byAuthor
	switch removes := effect.Kind == cases.Excluded || effect.Kind == cases.Reattributed && effect.Note == ""; {
	case removes && byAuthor:
		e.set(nil, Withdrawn)
	case removes:
		e.set(nil, StruckOut)
	case hasMileage(e.latest):
		version := *e.latest
		if effect.Value != nil {
			version.Body = version.Body.With("value", jcs.Number(*effect.Value))
		}
		version.Body = version.Body.With("unit", jcs.Text(cmp.Or(effect.Unit, version.Body.Get("unit").Str)))
		setTime(&version, effect.EventTime)
		e.set(&version, "")
	}
}

// amendedVersion returns the target as an amendment states it, or nil for a withdrawal.
func amendedVersion(correction, target *record.Record) *record.Record {
	if correction.Type != rectype.CorrectionAmended {
		return nil
	}
	version := *target
	version.Type, version.Body = correction.Body.Get("replacement_type").Str, correction.Body.Get("replacement")
	version.Def = record.Lookup(version.Type)
	setTime(&version, correction.Body.Get("event_time").Str)
	return &version
}

// setTime corrects the time of an event, unless the text is empty. Midnight means that only the date is known.
func setTime(r *record.Record, text string) {
	t, err := record.ParseTime(text)
	if err != nil {
		return
	}
	if r.EventTime, r.Precision = t, "second"; t.Format(time.TimeOnly) == "00:00:00" {
		r.Precision = "date"
	}
}

func sameStatement(a, b *record.Record) bool {
	return a == b || a.EventTime.Equal(b.EventTime) && sameValue(a.Body, b.Body)
}

func sameValue(a, b jcs.Value) bool {
	return a.Kind == b.Kind && (a.Kind == 0 || slices.Equal(a.Bytes(), b.Bytes()))
}

// effects returns the effects of cases together with those of the corrections of readings and of the findings that
// confirm a replacement or rollover, in log order. It omits the exclusion of a record that is in force again.
func (h *History) effects() []cases.Effect {
	all := slices.Clone(h.in.Effects)
	for i := range h.entries {
		e := &h.entries[i]
		if f := e.Finding; f != nil && f.True && e.Current != nil && isOdometerEvent(e.Original) {
			all = append(all, cases.Effect{Target: e.Hash, By: f.Decision, Case: f.Case, Index: f.Index, Kind: cases.Confirmed})
		}
		if !hasMileage(e.Original) {
			continue
		}
		var amended, withdrawn *Correction // the last of each kind to take effect
		for _, c := range e.Corrections {
			last := &amended
			if c.Version == nil {
				last = &withdrawn
			}
			if c.Outcome.TakesEffect() && (*last == nil || c.effectiveAt >= (*last).effectiveAt) {
				*last = c
			}
		}
		if e.State == StruckOut {
			withdrawn = nil // the decision excludes the reading, so its withdrawal no longer casts doubt
		}
		for _, c := range []*Correction{amended, withdrawn} {
			if c != nil {
				all = append(all, c.effect())
			}
		}
	}
	slices.SortStableFunc(all, func(a, b cases.Effect) int { return cmp.Compare(a.Index, b.Index) })
	return slices.DeleteFunc(all, func(effect cases.Effect) bool {
		e := h.byHash[effect.Target]
		return effect.Kind == cases.Excluded && e != nil && e.Current != nil
	})
}

// effect expresses the correction of a reading as the result of a case. As in a case of self-correction, the author's
// own record is both the case and its decision.
func (c *Correction) effect() cases.Effect {
	effect := cases.Effect{Target: c.Target.Hash, By: c.Hash, Case: c.Hash, Index: c.effectiveAt, Kind: cases.Excluded, Reason: "withdrawn"}
	if c.Outcome == Confirmed {
		effect.By, effect.Case = c.Finding.Decision, c.Finding.Case
	}
	switch reason := c.Record.Body.Get("reason").Str; {
	case c.Version != nil:
		effect.Kind, effect.Reason = cases.Replaced, ""
		effect.Value, effect.Unit = new(c.Version.Body.Get("value").Int), c.Version.Body.Get("unit").Str
		effect.EventTime = record.FormatTime(c.Version.EventTime)
	case reason == "duplicate" || reason == "wrong_vehicle":
		effect.Reason = reason
	}
	return effect
}
