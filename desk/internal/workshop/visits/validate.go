package visits

import (
	"maps"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/workshop/diary"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// validate checks all fields except the VIN, mileage and contact details. Errors are keyed by form field, such as
// "price2". The argument lists the customer's contact details, which must not occur in any text that will be written
// to the log.
func (in Input) validate(known []string) form.Errors {
	problems := in.Invalid()
	maps.Copy(problems, in.InvalidText(known))
	report := func(field string, problem i18n.Message) {
		if !problem.IsZero() {
			problems[field] = problem
		}
	}
	report("order", work.CheckPermanent(in.Order, work.MaxNumberBytes, known))
	for _, operation := range in.Operations {
		report("op", work.CheckPermanent(operation, work.MaxNumberBytes, known))
	}
	if len(in.Operations) > maxOperations {
		report("op", i18n.M("repair.error.operations", "limit", maxOperations))
	}
	if in.needsWork() && !in.HasWork() {
		report("work0", i18n.M("visit.error.work_missing"))
	}
	report("expected", checkDay(in.Day))
	report("time", checkTime(in.Clock))
	report("next_day", checkDay(in.NextDay))
	report("notes", checkNotes(in.Notes))
	if km, ok := in.nextServiceKM(); in.NextMileage != "" && !ok {
		report("next_km", i18n.M("visit.error.mileage"))
	} else if km > record.MaxOdometer {
		report("next_km", i18n.M("visit.error.next_mileage", "limit", int64(record.MaxOdometer)))
	}
	if in.OdometerWork+in.OdometerAfter != "" {
		if !slices.Contains(OdometerWork, in.OdometerWork) {
			report("odometer", i18n.M("form.required"))
		}
		_, unitBefore, _ := form.ParseReading(in.Mileage, in.Unit)
		if _, unitAfter, ok := form.ParseReading(in.OdometerAfter, unitBefore); !ok {
			report("km_after", i18n.M("visit.error.mileage"))
		} else if in.OdometerWork == "unit_changed" && unitAfter == unitBefore {
			report("km_after", i18n.M("repair.error.unit"))
		}
	}
	return problems
}

// checkDay accepts an empty or plausible date.
func checkDay(day string) i18n.Message {
	if parsed, err := time.Parse(time.DateOnly, day); day != "" && (err != nil || parsed.Year()/100 != 20) {
		return i18n.M("repair.error.day")
	}
	return i18n.Message{}
}

// checkTime accepts an empty or valid time of day.
func checkTime(clock string) i18n.Message {
	if _, ok := diary.ParseTime(clock); !ok {
		return i18n.M("repair.error.time")
	}
	return i18n.Message{}
}

func checkNotes(notes string) i18n.Message {
	if utf8.RuneCountInString(notes) > form.MaxTextArea {
		return i18n.M("form.too_long", "limit", form.MaxTextArea)
	}
	return i18n.Message{}
}

func (in Input) nextServiceKM() (int64, bool) {
	value, unit, ok := form.ParseMileage(in.NextMileage, in.Unit)
	return scalar.Distance{Value: value, Unit: unit}.In("KMT"), ok
}
