package record

import (
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Odometer readings, replacements, rollovers and disclosures.
func init() {
	define(
		Type{
			Name: "odometer.reading/1", Sentence: "an odometer reading",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "MFR", "PTI", "FIN", "INS", WriterDevice}, Fresh: "real time",
			Body:    readingBody(odometer),
			Example: `{"ecu_km":31449,"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":31450}`,
			Demands: readingDemand,
			Rule:    checkReading,
		},
		Type{
			Name: "odometer.reading/2", Sentence: "an odometer reading that may exceed 1,999,999",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "MFR", "PTI", "FIN", "INS", WriterDevice}, Fresh: "real time", Extension: true,
			Body:    readingBody(Whole{0, scalar.MaxReading}),
			Example: `{"confirmed":["rate"],"ecu_km":2031449,"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":2031450}`,
			Demands: readingDemand,
			Rule:    checkReading,
		},
		Type{
			Name: "odometer.replaced/1", Sentence: "the odometer is replaced, repaired or reset",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "PTI"}, Fresh: "real time",
			Body: Object{
				need("after_ref", reading, "leaf hash of the first reading after the work"),
				may("before_ref", reading, "leaf hash of the last reading before the work, if the odometer was readable"),
				may("door_notice", YesNo{}, "whether a notice was put on the door frame"),
				need("kind", Enum{"replaced", "repaired", "reset", "unit_changed", "cluster_swapped"}, "what was done"),
				may("part_no", Text{32}, "part number of the new odometer"),
			},
			Example: `{"after_ref":"` + exampleHash + `","before_ref":"` + exampleHashB + `","door_notice":true,"kind":"replaced","part_no":"24810-3NA0A"}`,
			Demands: differsDemand,
			Rule:    checkBeforeAfter,
		},
		Type{
			Name: "odometer.rollover/1", Sentence: "the odometer has rolled over to zero",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "PTI"}, Fresh: "real time",
			Body: Object{
				need("after_ref", reading, "leaf hash of a reading after the rollover"), need("before_ref", reading, "leaf hash of the last reading before the rollover"),
				need("digits", Whole{5, 6}, "digits of the odometer before the decimal point"),
			},
			Example: `{"after_ref":"` + exampleHash + `","before_ref":"` + exampleHashB + `","digits":5}`,
			Demands: differsDemand,
			Rule:    checkBeforeAfter,
		},
		Type{
			Name: "odometer.disclosure/1", Sentence: "a seller certifies the mileage at a transfer",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR"}, Fresh: "real time",
			Body: Object{
				need("certification", Enum{"actual", "exceeds_mechanical_limits", "not_actual", "exempt"}, "what the seller certifies (49 CFR 580.5)"),
				readingRef, need("transfer_date", dayForm, "day of the transfer"),
			},
			Example: `{"certification":"actual","reading_ref":"` + exampleHash + `","transfer_date":"2026-05-04"}`,
		},
	)
}

func readingBody(mileage Whole) Object {
	return Object{
		may("confirmed", listOf(code, 16), "warnings that the author has confirmed, such as sentinel"),
		may("ecu_km", mileage, "kilometres reported by a control unit"),
		may("precision", precision, "precision of the value"),
		need("purpose", Enum{"delivery", "service_in", "service_out", "inspection", "sale", "purchase", "lease_end",
			"insurance", "warranty_claim", "access_proof", "periodic", "after_replacement"}, "occasion of the reading"),
		need("result", Enum{"read", "unreadable", "no_odometer"}, "whether the odometer could be read"),
		need("source", Enum{"visual", "photo", "obd", "telematics", "document", "estimate"}, "how the odometer was read"),
		may("unit", unit, "KMT kilometres, SMI miles"), may("value", mileage, "what the odometer shows"),
	}
}

const readingDemand = "The fields precision, unit and value are required if the result is read, and are forbidden otherwise. A value of 0, 1 or 999999 requires sentinel in confirmed."

const differsDemand = "before_ref and after_ref must differ."

func checkBeforeAfter(r *Record) error {
	if r.Body.Get("before_ref").Str == r.Body.Get("after_ref").Str {
		return badField("body.before_ref", "before_ref and after_ref name the same reading")
	}
	return nil
}

// Thousands formats a number with thousands separators.
func Thousands(n int64) string { return locale.Number(n).Format(locale.English) }

// checkReading requires a value if the odometer was readable. The author must explicitly confirm a value that looks
// like a default.
func checkReading(r *Record) error {
	read := r.Body.Get("result").Str == "read"
	for _, f := range [...]string{"precision", "unit", "value"} {
		switch has := r.Body.Has(f); {
		case read && !has:
			return badField("body."+f, Missing+": the result read requires it")
		case has && !read:
			return badField("body."+f, "this field requires the result read")
		}
	}
	if v := r.Body.Get("value").Int; read && (v == 0 || v == 1 || v == 999_999) && !slices.Contains(r.Body.Get("confirmed").Strings(), "sentinel") {
		return badField("body.value", "%d looks like a default; if the odometer really showed it, add \"sentinel\" to confirmed", v)
	}
	return nil
}
