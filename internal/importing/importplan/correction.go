package importplan

import (
	"crypto/rand"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Correctable reports whether the entry gives a different mileage for a logged reading.
func (e *Entry) Correctable() bool {
	return e.Status == Changed && e.Logged.Unit != "" && e.Draft.Unit != "" &&
		max(e.Logged.Value, e.Draft.Value) <= record.MaxOdometer // a request holds no more; `record amend` does
}

// Correction drafts a request to correct the logged reading that e contradicts, and returns its unsigned text. The
// entry must be Correctable. The request's date is in the given time zone.
func (p *Plan) Correction(e Entry, zone *time.Location) (string, error) {
	logged, d, now := e.Logged, e.Draft, p.config.Now()
	claim, field := jcs.Make(), "unit"
	if logged.Unit != d.Unit {
		claim = claim.With("unit", jcs.Text(d.Unit))
	}
	if logged.Value != d.Value {
		claim, field = claim.With("value", jcs.Number(d.Value)), "value"
	}
	reason := "unit_mixed"
	if logged.Unit == d.Unit {
		reason = typoKind(logged.Value, d.Value)
	}
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		return "", err
	}
	return p.config.text(record.Draft{
		ID: id, Type: rectype.CorrectionRequested, Subjects: []string{record.VehicleSubject(string(d.VIN))},
		EventTime: record.FormatTime(now.In(zone)), Precision: "second",
		Body: jcs.Make(
			jcs.Field{Name: "claim", Value: claim},
			jcs.Field{Name: "field", Value: jcs.Text(field)},
			jcs.Field{Name: "for", Value: jcs.Text("self")},
			jcs.Field{Name: "noticed_by", Value: jcs.Text("author")},
			jcs.Field{Name: "reason", Value: jcs.Text(reason)},
			jcs.Field{Name: "target", Value: jcs.Text(logged.Hash)},
		),
	})
}

// typoKind classifies an entry error by comparing digits.
func typoKind(wrong, right int64) string {
	a, b := strconv.AppendInt(nil, wrong, 10), strconv.AppendInt(nil, right, 10)
	differing := 0
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			differing++
		}
	}
	slices.Sort(a)
	slices.Sort(b)
	switch {
	case len(a) == len(b)+1:
		return "extra_digit"
	case len(a)+1 == len(b):
		return "missing_digit"
	case differing == 2 && slices.Equal(a, b):
		return "transposed"
	case len(a) == len(b) && differing == 1:
		return "digit_typo"
	}
	return "other"
}
