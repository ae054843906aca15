package readmodel

import (
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/judge"
)

// ConflictsWith reports whether a mileage from a document would conflict with the vehicle's readings. The mileage has the
// fields value, unit and precision.
func (h *History) ConflictsWith(mileage jcs.Value, day, now time.Time) bool {
	if h.Meaning.Effective == nil {
		return false
	}
	body := mileage.With("purpose", jcs.Text("periodic")).With("result", jcs.Text("read")).With("source", jcs.Text("document"))
	reading := &record.Record{
		Type: rectype.OdometerReading, Def: record.Lookup(rectype.OdometerReading), Subjects: []string{h.Subject()},
		EventTime: day, Precision: "date", Captured: now, Body: body,
	}
	var known judge.History
	known.Entries, known.Effects = h.Meaning.Effective.ForJudge()
	for _, warning := range judge.Warn(&known, reading, judge.ParamsOf(nil)) {
		switch warning.Code {
		case judge.WarnDrop, judge.WarnRate, judge.WarnRateImpossible, "jump":
			return true
		}
	}
	return false
}
