package visits

import (
	"bytes"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/judge"
)

// correctionWindow is how long an author may correct a reading without a decision by another member.
const correctionWindow = 24 * time.Hour

var errNotCorrectable = i18n.NewError("not_found", i18n.M("visit.correct.closed"))

// Correctable reports whether CorrectMileage is available for a visit.
func (s *Service) Correctable(v *Visit) bool {
	reading := v.Reading()
	return reading != nil && v.Corrected == nil && !v.Outcome.Has(submit.Refused) &&
		s.DB.Now().Sub(reading.SignedAt) < correctionWindow
}

// CorrectMileage corrects a mistyped reading. Each reading can be corrected in this way only once, and the original
// stays on the log. Invalid input is reported as form.Errors.
func (s *Service) CorrectMileage(ctx context.Context, by authz.Principal, id, typed string) error {
	err := s.Submit.Transact(ctx, func(tx *submit.Tx) error {
		v, err := load(tx.Tx, by, id)
		if err != nil {
			return err
		}
		value, unit, valid := form.ParseReading(typed, v.Unit)
		valid = valid && unit == v.Unit && value != v.Odometer
		switch {
		case valid && value == v.CurrentMileage():
			return nil // a repeated request
		case !s.Correctable(v):
			return errNotCorrectable
		case !valid:
			return form.Errors{"km": i18n.M("visit.correct.invalid")}
		}
		entry, err := v.mileageCorrection(value)
		if err != nil {
			return err
		}
		if _, err := v.signStep(tx, by, correctionStep, "visit.mileage_corrected", entry); err != nil {
			return err
		}
		v.Corrected, v.Flagged = &value, false
		if err := Index(tx.Tx, v, v.Reading()); err != nil {
			return err
		}
		return Put(tx.Tx, v)
	})
	if err != nil {
		return err
	}
	_, err = s.Submit.Await(ctx, id)
	return err
}

// mileageCorrection returns the record that corrects the visit's reading. A request works on every log, but cannot hold
// or refer to a lorry's highest values.
func (v *Visit) mileageCorrection(value int64) (submit.Entry, error) {
	if max(value, v.Odometer) > record.MaxOdometer {
		reading, err := record.Open(v.Reading().Note)
		if err != nil {
			return submit.Entry{}, err
		}
		history := effective.Of(effective.Input{Vehicle: []judge.Entry{{Hash: v.ReadingLeaf(), Record: reading}}})
		d := history.Entry(v.ReadingLeaf()).Amendment("entry_error", reading.Body.With("value", jcs.Number(value)),
			reading.EventTime)
		return submit.Entry{Type: d.Type, Vehicle: v.Vehicle, Body: d.Body}, nil
	}
	body := jcs.Make(
		jcs.Field{Name: "claim", Value: jcs.Make(number("value", value))},
		text("field", "value"), text("for", "self"), text("noticed_by", "author"),
		text("reason", EntryErrorReason(v.Odometer, value)), text("target", v.ReadingLeaf()),
	)
	return submit.Entry{Type: rectype.CorrectionRequested, Vehicle: v.Vehicle, Body: body}, nil
}

// EntryErrorReason returns the log's code for the kind of typo that turned the correct value into the entered one.
func EntryErrorReason(entered, correct int64) string {
	a, b := strconv.AppendInt(nil, entered, 10), strconv.AppendInt(nil, correct, 10)
	slices.Sort(a)
	slices.Sort(b)
	switch {
	case len(a) > len(b):
		return "extra_digit"
	case len(a) < len(b):
		return "missing_digit"
	case bytes.Equal(a, b):
		return "transposed"
	}
	return "digit_typo"
}
