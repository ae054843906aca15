package client

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/judge"
)

// Recent lists the records about which a case could be opened, newest first. If readings is true, it lists only
// odometer readings.
func (h *Vehicle) Recent(readings bool) (all []*record.Record) {
	for _, r := range h.Results {
		if r.Record != nil && r.Record.Def != nil && r.Record.Vehicle() == h.Answer.Subject && (r.Record.Type == rectype.OdometerReading || !readings && r.Record.Def.Case == "") {
			all = append(all, r.Record)
		}
	}
	slices.Reverse(all)
	slices.SortStableFunc(all, func(a, b *record.Record) int { return b.EventTime.Compare(a.EventTime) })
	return all
}

// Propose suggests a value for one field of d, a draft record that opens a case. It also returns the reason for the
// suggestion. Both results are empty if there is nothing to suggest. h may be nil.
func (h *Vehicle) Propose(d *record.Draft, field string) (value, why string) {
	ofOwn := func() bool { // whether the author wrote the reading to be corrected
		target := d.Body.Get("target").Str
		return h != nil && slices.ContainsFunc(h.Results, func(r verify.Result) bool {
			return r.Record != nil && verify.Hex(r.Hash) == target && r.Record.Author == d.Author
		})
	}
	switch d.Type + " " + field {
	case "warranty.claim/1 failure_date":
		return d.EventTime[:len(time.DateOnly)], "the day of this record"
	case "warranty.claim/1 version":
		return "1", "a first claim"
	case "warranty.claim/1 for", "dispute.opened/1 for":
		return "owner", ""
	case "warranty.claim/1 order_no":
		if h == nil {
			return "", ""
		}
		for _, r := range slices.Backward(h.Results) {
			if r.Record != nil && r.Record.Type == rectype.ServiceVisit && r.Record.Author == d.Author {
				return r.Record.Body.Get("order_no").Str, "the order of " + r.Record.EventTime.Format(time.DateOnly)
			}
		}
	case "correction.requested/1 field":
		return "value", "the mileage"
	case "correction.requested/1 for":
		if ofOwn() {
			return "self", "the reading is your own"
		}
		return "owner", ""
	case "correction.requested/1 noticed_by":
		if ofOwn() {
			return "author", "the reading is your own"
		}
	}
	return "", ""
}

// WithClaim assesses the history as if it already included the given warranty claim. The claim is not on the log, so
// its leaf hash is empty in the result.
func (h *Vehicle) WithClaim(claim *record.Record) (*answers.Answers, error) {
	m, _, err := h.Answer.Mean(0)
	if err != nil {
		return nil, err
	}
	current := m.InForce(h.Results)
	in := answers.Input{VIN: strings.TrimPrefix(h.Answer.Subject, "vehicle/"), Entries: EntriesOf(current, h.Answer.Subject), Judgement: m.Judgement, AsOf: m.AsOf}
	in.Workshop = append(EntriesOf(current, "workshop/"+strings.TrimPrefix(h.Answer.Subject, "vehicle/")), judge.Entry{Record: claim})
	return answers.Of(&in), nil
}
