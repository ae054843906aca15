package scalar

import (
	"strings"
	"unicode"
)

// The units of distance, in millimetres. Both are exact.
const (
	Kilometre = 1_000_000
	Mile      = 1_609_344
)

// MaxDistance is the highest value of a seven-digit odometer.
const MaxDistance = 9_999_999

// Length returns the millimetres in one unit (KMT or SMI), or 0 for an unknown unit.
func Length(unit string) int64 {
	switch unit {
	case "KMT":
		return Kilometre
	case "SMI":
		return Mile
	}
	return 0
}

// Unit returns KMT or SMI for a word such as "km" or "Miles", or "" if the word is not a unit of distance.
func Unit(word string) string {
	switch strings.ToLower(word) {
	case "km", "kms", "kmt", "kilometre", "kilometres", "kilometer", "kilometers", "kilomètres", "chilometri":
		return "KMT"
	case "mi", "mile", "miles", "smi", "mls", "meilen", "milles", "millas", "milhas", "miglia", "mijl":
		return "SMI"
	}
	return ""
}

// Distance is a whole number of kilometres (unit KMT) or miles (unit SMI).
type Distance struct {
	Value int64
	Unit  string
}

// In converts a distance to another unit, rounding half up. A distance without a unit is taken to be in that unit.
func (d Distance) In(unit string) int64 {
	from, to := Length(d.Unit), Length(unit)
	if from == 0 || to == 0 {
		return d.Value
	}
	return (d.Value*from + to/2) / to
}

// CutUnit separates "52300 miles" into "52300" and SMI. Text that does not end in a unit is returned unchanged.
func CutUnit(text string) (number, unit string) {
	word := strings.TrimSuffix(strings.TrimSpace(text), ".")
	number = strings.TrimRightFunc(word, unicode.IsLetter)
	if unit = Unit(word[len(number):]); unit == "" {
		return text, ""
	}
	return strings.TrimSpace(number), unit
}

// ParseDistance reads an odometer value such as "84210", "84.210 km" or "52300 miles". Unit is empty if the text has
// none. A fraction, as in "84210.5", is refused.
func ParseDistance(text string) (Distance, bool) {
	number, unit := CutUnit(text)
	value, ok := ParseWhole(number)
	if !ok || value > MaxDistance {
		return Distance{}, false
	}
	return Distance{Value: value, Unit: unit}, true
}
