package visits

import (
	"errors"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// validate checks all fields except the VIN, mileage and contact details. Errors are keyed by form field, such as
// "price2". The argument lists the customer's contact details, which must not occur in any text that will be written
// to the log.
func (in Input) validate(known []string) form.Errors {
	problems := in.validatePrices()
	report := func(field string, problem i18n.Message) {
		if !problem.IsZero() {
			problems[field] = problem
		}
	}
	report("order", checkPermanent(in.Order, maxNumberBytes, known))
	for _, operation := range in.Operations {
		report("op", checkPermanent(operation, maxNumberBytes, known))
	}
	if len(in.Operations) > maxOperations {
		report("op", i18n.M("repair.error.operations", "limit", maxOperations))
	}
	for i, line := range in.Lines {
		for field, problem := range line.validate(known) {
			report(field+strconv.Itoa(i), problem)
		}
	}
	if in.needsWork() && !in.HasWork() {
		report("work0", i18n.M("visit.error.work_missing"))
	}
	report("expected", checkDay(in.Day))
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

// validate returns an error message for each field of a line. The message is zero for a valid field.
func (l Line) validate(known []string) map[string]i18n.Message {
	problems := map[string]i18n.Message{
		"work":      checkPermanent(l.Work, maxWorkBytes, known),
		"part":      privacy.CheckIdentifier(l.Part, known...),
		"operation": checkPermanent(l.Operation, maxNumberBytes, known),
		"campaign":  checkPermanent(l.Campaign, maxNumberBytes, known),
		"ecu":       checkPermanent(l.ControlUnit, maxNumberBytes, known),
		"version":   checkPermanent(l.Version, maxVersionBytes, known),
	}
	if l.Work == "" && !l.Empty() {
		problems["work"] = i18n.M("visit.error.work_missing")
	} else if problems["work"].IsZero() {
		problems["work"] = privacy.Check(l.Work)
	}
	if _, problem := ParseParts(l.Part); !problem.IsZero() {
		problems["part"] = problem
	}
	if (l.ControlUnit == "") != (l.Version == "") {
		problems["version"] = i18n.M("repair.error.software")
	}
	return problems
}

func checkPermanent(text string, maxBytes int, known []string) i18n.Message {
	if len(text) > maxBytes {
		return i18n.M("visit.error.too_long", "limit", maxBytes)
	}
	return privacy.CheckIdentifier(text, known...)
}

// checkDay accepts an empty or plausible date.
func checkDay(day string) i18n.Message {
	if parsed, err := time.Parse(time.DateOnly, day); day != "" && (err != nil || parsed.Year()/100 != 20) {
		return i18n.M("repair.error.day")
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

// knownDetails returns the contact details that were typed into a visit or are on file for its vehicle.
func knownDetails(tx *store.Tx, v *Visit) ([]string, error) {
	_, onFile, err := registration(tx, v.Vehicle)
	return append(v.Contact.Values(), onFile.Values()...), err
}

// registration returns a vehicle's current customer, or 0, with the plate and contact details.
func registration(tx *store.Tx, vehicle string) (customer int64, c Contact, err error) {
	err = tx.Get(`SELECT coalesce(c.id, 0), r.plate, coalesce(c.name, ''), coalesce(c.phone, '')
		FROM vehicles v JOIN registrations r ON r.vehicle = v.id
		LEFT JOIN customers c ON c.id = r.customer AND v.has_customer WHERE v.vin = ?`, vehicle).
		Scan(&customer, &c.Plate, &c.Name, &c.Phone)
	if errors.Is(err, store.ErrNotFound) {
		err = nil
	}
	return customer, c, err
}
