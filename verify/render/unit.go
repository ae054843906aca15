package render

import (
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/internal/words"
	"github.com/milepost-log/milepost/verify/judge"
)

// Unit is the unit of length that a reader wants to see.
type Unit string

// The units. The zero Unit is AsEntered.
const (
	AsEntered  Unit = ""    // show each mileage in the unit in which it was entered
	Kilometres Unit = "KMT" // UN/CEFACT recommendation 20
	Miles      Unit = "SMI"
)

// english describes findings for the terminal.
var english = AsEntered.english()

func (u Unit) english() words.Printer {
	return words.Printer{Language: locale.English, Unit: string(u)}
}

var symbols = map[Unit]string{Kilometres: "km", Miles: "mi"}

// Symbol returns km or mi.
func (u Unit) Symbol() string { return symbols[u] }

// ParseUnit parses a unit given by the user: "km", "mi" or "as-entered".
func ParseUnit(s string) (Unit, error) {
	switch s {
	case "km":
		return Kilometres, nil
	case "mi":
		return Miles, nil
	case "", "as-entered":
		return AsEntered, nil
	}
	return "", fault.New("usage", "--unit", fmt.Sprintf("%q is not a valid unit; use km, mi or as-entered", s))
}

// In converts an odometer value to the reader's unit, rounding half up, and returns the resulting unit. A value in
// an unknown unit is unchanged.
func (u Unit) In(value int64, unit string) (int64, Unit) {
	value, unit = u.english().Convert(value, unit)
	return value, Unit(unit)
}

// Mileage formats an odometer value in the reader's unit, such as "84,210 km". A converted value is prefixed with ~.
func (u Unit) Mileage(value int64, unit string) string { return u.english().Mileage(value, unit) }

// Far returns the unit for computed distances. This is the unit that the reader chose or, by default, the unit of
// the latest judged reading.
func (u Unit) Far(j *judge.Judgement) Unit {
	if u == AsEntered {
		return Unit(j.Unit())
	}
	return u
}

// Of formats a record's mileage in the reader's unit. The argument mileage is the text that Describe returned.
func (u Unit) Of(r *record.Record, mileage string) string {
	if reading := recbody.ReadingIn(r.Type, r.Body); mileage != "" && reading.HasValue {
		return u.Mileage(reading.Value, reading.Unit)
	}
	return mileage
}
