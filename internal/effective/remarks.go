package effective

import (
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
)

// Codes of remarks. They appear in JSON output, and each has the message note.CODE.
const (
	RemarkAmended     = "amended"
	RemarkWithdrawn   = "withdrawn"
	RemarkStruckOut   = "struck_out"
	RemarkFoundTrue   = "found_true"
	RemarkFoundUntrue = "found_untrue" // about a record that cannot be struck out
	RemarkPending     = "correction_pending"
	RemarkNoEffect    = "no_effect" // about a withdrawal or amendment
)

// Remark tells a reader what happened to a record after it was logged.
type Remark struct {
	Code     string
	By, Case string // leaf hashes of the correction or decision, and of its dispute, if any
	Index    uint64 // log index of By
	Author   string // author of By

	reason  string
	version *record.Record // the version that an amendment states
}

// Remarks returns the remarks on a record. It omits the changes that the effects of ForJudge already describe.
func (h *History) Remarks(hash string) (all []Remark) {
	e := h.Entry(hash)
	if e == nil {
		return nil
	}
	if e.Visit != nil {
		return []Remark{e.Visit.remarkOnRemedy()}
	}
	if c := h.corrections[hash]; c != nil && !c.Outcome.TakesEffect() {
		all = append(all, Remark{Code: RemarkNoEffect})
	}
	var applied, pending *Correction
	for _, c := range e.Corrections {
		switch {
		case c.Outcome.TakesEffect() && (applied == nil || c.effectiveAt >= applied.effectiveAt):
			applied, pending = c, nil
		case c.Outcome == NeedsDecision:
			pending = c
		}
	}
	if pending != nil && e.State != StruckOut {
		all = append(all, pending.remark(RemarkPending, pending.Version))
	}
	if hasMileage(e.Original) {
		return all
	}
	switch {
	case applied != nil && e.State == Amended:
		all = append(all, applied.remark(RemarkAmended, e.Current))
	case applied != nil && e.State == Withdrawn:
		all = append(all, applied.remark(RemarkWithdrawn, nil))
	}
	if f := e.Finding; f != nil && !isOdometerEvent(e.Original) {
		code := RemarkFoundUntrue
		if f.True {
			code = RemarkFoundTrue
		} else if e.State == StruckOut {
			code = RemarkStruckOut
		}
		all = append(all, Remark{Code: code, By: f.Decision, Case: f.Case, Index: f.Index, Author: f.Arbitrator})
	}
	return all
}

func (c *Correction) remark(code string, version *record.Record) Remark {
	return Remark{
		Code: code, By: c.Hash, Index: c.Index, Author: c.Record.Author, reason: c.Record.Body.Get("reason").Str, version: version,
	}
}

// Explain returns the sentence for the remark on a record that has a code, or "" if there is no such remark.
func (h *History) Explain(hash, code string, lang locale.Language) string {
	for _, r := range h.Remarks(hash) {
		switch {
		case r.Code != code:
		case r.version == nil:
			return lang.T("note."+code, "reason", lang.Code("code", r.reason))
		default:
			return lang.T("note."+code+".to", "version", Summary(r.version, lang))
		}
	}
	return ""
}

// Summary describes one version of an entry in a line, with its date and mileage.
func Summary(r *record.Record, lang locale.Language) string {
	described, distance := r.Describe(string(lang)), ""
	if m, stated := mileageOf(r); stated {
		distance = locale.Distance{Value: m.Value, Unit: m.Unit}.Format(lang)
	}
	heading := locale.List(locale.Date(r.EventTime).Format(lang), distance, described.Title)
	return strings.TrimSuffix(lang.Clauses(append([]string{heading}, described.Details...)...), ".")
}
