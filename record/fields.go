package record

import (
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/jcs"
)

// MaxOdometer is the largest odometer value in every type but odometer.reading/2.
const MaxOdometer = scalar.MaxOdometer

// Field kinds that several record types share.
var (
	unit      = Enum{"KMT", "SMI"} // UN/CEFACT: kilometre, statute mile
	precision = Enum{"exact", "rounded_10", "rounded_100", "rounded_1000"}
	odometer  = Whole{0, MaxOdometer}
	reading   = Ref{"odometer.reading/1"}
	anyRecord = Ref{""}
	quantity  = Whole{1, 100_000_00} // hundredths
)

// Fields that several record types share.
var (
	readingRef     = need("reading_ref", reading, "leaf hash of the accompanying odometer.reading")
	mayReadingRef  = may("reading_ref", reading, "leaf hash of the accompanying odometer.reading")
	asOf           = need("as_of", Whole{0, jcs.MaxInt}, "log index of the last seal that the document covers")
	documentDigest = need("digest", hexHash, "SHA-256 of the document")
	caseID         = need("case", hexHash, "leaf hash of the record that opened the case")
	casePrev       = need("prev", hexHash, "leaf hash of the newest record of the case")
	reasons        = need("reasons", Text{1000}, "reasons for the decision")
)

// once rejects duplicates in a list of texts, or in one field of a list of objects.
func once(list jcs.Value, field, at string) error {
	seen := map[string]bool{}
	for i, v := range list.List {
		s := v.Str
		if field != "" {
			s = v.Get(field).Str
		}
		if seen[s] {
			return badField(indexed(at, i), "%s is listed twice", clip(s))
		}
		seen[s] = true
	}
	return nil
}

// notEmpty rejects an empty object.
func notEmpty(v jcs.Value, at, what string) error {
	if v.Kind == jcs.Object && len(v.Obj) == 0 {
		return badField(at, "specify %s, or omit the field", what)
	}
	return nil
}

// isMileage reports whether a number is an odometer value.
func (w Whole) isMileage() bool { return w.Max == MaxOdometer || w.Max == scalar.MaxReading }
