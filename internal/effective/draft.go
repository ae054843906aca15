package effective

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/judge"
)

// Draft is the content of a withdrawal or amendment. The caller adds the envelope and signs it.
type Draft struct {
	Type    string
	Subject string // the entry's history: vehicle/<VIN> or workshop/<VIN>
	Body    jcs.Value
}

// Latest returns the last version that was in force, even if the entry has been removed since. Amendments start from it.
func (e *Entry) Latest() *record.Record { return e.latest }

// Withdrawal drafts the withdrawal of the entry.
func (e *Entry) Withdrawal(reason string) Draft {
	body := jcs.Make().With("reason", jcs.Text(reason)).With("target", jcs.Text(e.Hash))
	return Draft{rectype.CorrectionWithdrawn, subjectOf(e.Original), body}
}

// Amendment drafts an amendment that gives the entry a complete new body and event time. Both are usually those of
// Latest, with some changes. An amendment also restores a withdrawn entry.
func (e *Entry) Amendment(reason string, replacement jcs.Value, eventTime time.Time) Draft {
	recordType := e.Original.Type
	if rectype.IsReading(recordType) {
		recordType = recbody.ReadingType(replacement)
	}
	for _, ref := range e.Original.References() { // name stand-ins again, as the original does
		if field := topField(ref); sameValue(replacement.Get(field), e.latest.Body.Get(field)) {
			replacement = replacement.With(field, jcs.Text(ref.Hash))
		}
	}
	if opened, err := record.ParseTime(replacement.Get("opened_at").Str); err == nil && opened.After(eventTime) &&
		!eventTime.Equal(e.latest.EventTime) {
		replacement = replacement.With("opened_at", jcs.Text(record.FormatTime(eventTime))) // an order opens before it ends
	}
	body := e.Withdrawal(reason).Body.With("replacement", replacement).With("replacement_type", jcs.Text(recordType))
	if !eventTime.Equal(e.Original.EventTime) {
		body = body.With("event_time", jcs.Text(record.FormatTime(eventTime)))
	}
	return Draft{rectype.CorrectionAmended, subjectOf(e.Original), body}
}

// Try returns the outcome that a correction would have if a member logged it now. The codes are those of Check, and
// reference and no_change.
func (h *History) Try(member string, d Draft, now time.Time) (Outcome, error) {
	e := h.Entry(d.Body.Get("target").Str)
	if e == nil {
		return "", fault.New("reference", "body.target", "the vehicle's history shows no such entry").
			WithHint("`milepost history VIN` lists the entries")
	}
	if err := MayCorrect(member, e.Original); err != nil {
		return "", err
	}
	r := &record.Record{Author: member, Type: d.Type, Def: record.Lookup(d.Type), Subjects: []string{d.Subject}, Body: d.Body}
	if err := checkBody(r.Def, d.Body); err != nil {
		return "", err
	}
	if err := Check(r, e.Original); err != nil {
		return "", err
	}
	const hash = "draft"
	logged := judge.Entry{Index: h.nextIndex(), Time: now.UnixMilli(), Hash: hash, Record: r}
	in := h.in
	if e.inWorkshop {
		in.Workshop = append(slices.Clip(in.Workshop), logged)
	} else {
		in.Vehicle = append(slices.Clip(in.Vehicle), logged)
	}
	after := Of(in)
	c := after.corrections[hash]
	if c.Version == nil && e.Current == nil || c.Version != nil && e.Current != nil && sameStatement(after.Resolved(c.Version), e.Current) {
		return "", fault.New("no_change", "body", "the correction would not change the entry")
	}
	return c.Outcome, nil
}

func checkBody(def *record.Type, body jcs.Value) error {
	for _, f := range def.Body {
		if v := body.Get(f.Name); v.Kind != 0 || !f.Optional {
			if err := f.Check(v); err != nil {
				return fault.New(fault.Code(err), "body."+f.Name, err.Error())
			}
		}
	}
	if def.Rule == nil {
		return nil
	}
	return def.Rule(&record.Record{Body: body})
}

// nextIndex returns a log index after every record and decision of the history.
func (h *History) nextIndex() (index uint64) {
	for i := range h.entries {
		index = max(index, h.entries[i].Index)
		if f := h.entries[i].Finding; f != nil {
			index = max(index, f.Index)
		}
	}
	for _, effect := range h.in.Effects {
		index = max(index, effect.Index)
	}
	return index + 1
}
