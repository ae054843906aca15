package record

import (
	"encoding/base64"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// MaxCarried is the size limit in bytes of the reading embedded in record.reattributed. It leaves enough space
// within MaxBytes for base64 expansion and the envelope.
const MaxCarried = 40_000

// correctedFields are the parts of a reading that a correction can replace.
var correctedFields = Object{
	may("event_time", timeForm, "time of the reading"), may("unit", unit, "KMT kilometres, SMI miles"), may("value", odometer, "the mileage"),
}

var carriedNote = Form{What: "base64 of the note of an odometer.reading, of at most 40,000 bytes", Pattern: base64Form,
	Ok: func(s string) bool { return isBase64(s, 1, MaxCarried) }, Max: (MaxCarried + 2) / 3 * 4}

// base64Form matches base64 of any length. It does not check the unused bits.
const base64Form = `^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$`

// Corrections of one reading.
func init() {
	rulesVersion := need("rules", Whole{1, 1 << 31}, "version of the log's rules that was applied")
	define(
		Type{
			Name: "correction.requested/1", Sentence: "a correction of a reading is requested",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "MFR", "PTI", "FIN", "INS", WriterDevice}, Fresh: "as soon as it is noticed",
			Case: "correction",
			Body: Object{
				may("after", hexHash, "leaf hash of the decision in force on the same reading, if there is one"),
				need("claim", correctedFields, "the correct values"),
				need("field", Enum{"value", "unit", "event_time", "vehicle"}, "the incorrect field"),
				need("for", Enum{"self", "owner", "fleet"}, "on whose behalf the correction is requested"),
				need("noticed_by", Enum{"author", "owner", "node", "inspection", "other"}, "who noticed the error"),
				need("reason", Enum{"digit_typo", "transposed", "extra_digit", "missing_digit", "unit_mixed", "wrong_vehicle", "wrong_date",
					"duplicate", "replaced_unrecorded", "rollover", "other"}, "cause of the error"),
				need("target", reading, "leaf hash of the odometer.reading"),
			},
			Example: `{"after":"` + exampleHashB + `","claim":{"event_time":"2026-05-04T10:12:00+02:00","unit":"KMT","value":31450},"field":"value",` +
				`"for":"self","noticed_by":"author","reason":"transposed","target":"` + exampleHash + `"}`,
			Demands: "The claim must give a new value for the field that is being corrected, unless the reason is duplicate. The field vehicle and the reason wrong_vehicle must be used together, with an empty claim.",
			Rule:    checkCorrection,
		},
		Type{
			Name: "correction.decided/1", Sentence: "a correction request is decided",
			Subjects: []string{"vehicle"}, Writers: []string{"MFR", "ARB"}, Fresh: "within the deadline of the case",
			Case: "correction",
			Body: Object{
				may("admits", Object{
					need("event_time", timeForm, "time of the reading"), need("precision", precision, "precision of the value"),
					need("unit", unit, "KMT kilometres, SMI miles"), need("value", odometer, "the mileage"),
				}, "an off-log reading that the decision admits as evidence"),
				caseID, may("effective", correctedFields, "the corrected values"),
				need("outcome", Enum{"accepted", "rejected"}, "the decision"), casePrev, reasons, rulesVersion,
			},
			Example: `{"admits":{"event_time":"2025-11-03T09:00:00+01:00","precision":"exact","unit":"KMT","value":29980},"case":"` + exampleHash + `",` +
				`"effective":{"event_time":"2026-05-04T10:12:00+02:00","unit":"KMT","value":31450},"outcome":"accepted","prev":"` + exampleHash + `",` +
				`"reasons":"the invoice shows it","rules":1}`,
			Demands: "The field effective must not be empty. The fields effective and admits are allowed only if the outcome is accepted.",
			Rule: func(r *Record) error {
				for _, f := range [...]string{"admits", "effective"} {
					if r.Body.Has(f) && r.Body.Get("outcome").Str != "accepted" {
						return badField("body."+f, "this field requires the outcome accepted")
					}
				}
				return notEmpty(r.Body.Get("effective"), "body.effective", "the corrected values")
			},
		},
		Type{
			Name: "record.reattributed/1", Sentence: "a reading that was entered for one vehicle belongs to another",
			Subjects: []string{"vehicle", "vehicle"}, Or: [][]string{{"vehicle"}}, Writers: []string{"MFR", "ARB"}, Fresh: "within the deadline of the case",
			Case: "correction",
			Body: Object{
				caseID, need("note", carriedNote, "the note of the reading, byte for byte, in base64"), casePrev,
				may("to_vehicle", vinForm, "the correct vehicle, if known"),
			},
			Example: `{"case":"` + exampleHash + `","note":"` + exampleNote + `","prev":"` + exampleHash + `","to_vehicle":"` + exampleOther + `"}`,
			Demands: "The note must be an odometer.reading from this log. The subjects are that reading's vehicle and, if present, to_vehicle.",
			Rule:    checkReattributed,
		},
	)
}

func checkCorrection(r *Record) error {
	b := r.Body
	field, reason, claim := b.Get("field").Str, b.Get("reason").Str, b.Get("claim")
	switch {
	case (field == "vehicle") != (reason == "wrong_vehicle"):
		return badField("body.reason", "the field vehicle and the reason wrong_vehicle must be used together")
	case field == "vehicle" && len(claim.Obj) > 0:
		return badField("body.claim", "the claim must be empty if the reading belongs to another vehicle")
	case field != "vehicle" && reason != "duplicate" && !claim.Has(field):
		return badField("body.claim."+field, "specify the correct value of this field")
	}
	return nil
}

// Carried parses the reading embedded in a record.reattributed. It does not verify the reading's signature.
func (r *Record) Carried() (*Record, error) { return openCarried(r.Body) }

func openCarried(body jcs.Value) (*Record, error) {
	note, err := base64.StdEncoding.DecodeString(body.Get("note").Str)
	if err != nil {
		return nil, badField("body.note", "the note is not valid base64")
	}
	r, err := Open(note)
	if err != nil {
		return nil, fault.New(fault.Code(err), "body.note", err.Error()).WithHint(fault.Hint(err))
	}
	if r.Type != reading.Type {
		return nil, badField("body.note", "an %s is expected, this is an %s", reading.Type, clip(r.Type))
	}
	return r, nil
}

func checkReattributed(r *Record) error {
	target, err := r.Carried()
	if err != nil {
		return err
	}
	subjects := []string{target.Vehicle()}
	if to := r.Body.Get("to_vehicle"); to.Kind != 0 {
		subjects = append(subjects, VehicleSubject(to.Str))
	}
	slices.Sort(subjects)
	switch {
	case len(subjects) == 2 && subjects[0] == subjects[1]:
		return badField("body.to_vehicle", "the reading already belongs to this vehicle")
	case !slices.Equal(subjects, r.Subjects):
		return badField("subjects", "the body names %v", subjects)
	}
	return nil
}
