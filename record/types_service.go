package record

import "time"

var line = Object{
	may("campaign", Text{32}, "related recall campaign"), may("cause", Text{120}, "what was found"),
	may("complaint", Text{120}, "the customer's complaint"), may("correction", Text{120}, "what was done"),
	may("cost", digest, "commitment to the cost"), may("hours_100", Whole{0, 100_000_00}, "time worked, in hundredths of an hour"),
	may("op_code", Text{32}, "code of the operation"),
	may("parts", listOf(Object{need("no", Text{32}, "part number"), need("quantity_100", quantity, "quantity, in hundredths of a piece, litre or other unit")}, 20), "parts used"),
	need("pay", Enum{"customer", "warranty", "campaign", "internal"}, "who pays"), need("work_type", code, "kind of work, such as brakes"),
}

// Work on the vehicle and its inspection.
func init() {
	vehicle, dealer := []string{"vehicle"}, []string{"DLR"}
	define(
		Type{
			Name: "service.visit/1", Sentence: "work done on the vehicle",
			Subjects: vehicle, Writers: dealer, Fresh: "real time",
			Body: Object{
				need("lines", listOf(line, 200), "the work, line by line; the whole record has at most 60,000 bytes"),
				may("next_service", Object{may("date", dayForm, "due date"), may("km", odometer, "due mileage in kilometres")}, "when the next service is due"),
				need("odometer_work", YesNo{}, "whether the odometer was worked on"),
				may("opened_at", timeForm, "when the order was opened; event_time is its completion"),
				need("order_no", Text{32}, "number of the order"),
				need("reading_in", reading, "leaf hash of the reading on arrival"), may("reading_out", reading, "leaf hash of the reading on return"),
				need("service_type", Enum{"maintenance", "repair", "warranty", "recall", "inspection", "body", "tyres", "other"}, "kind of visit"),
			},
			Example: `{"lines":[{"campaign":"R1","cause":"worn","complaint":"noise","correction":"replaced","cost":"` + exampleB64 + `","hours_100":150,` +
				`"op_code":"BR-1","parts":[{"no":"41060-3NA0A","quantity_100":200}],"pay":"customer","work_type":"brakes"}],` +
				`"next_service":{"date":"2027-05-04","km":45000},"odometer_work":false,"opened_at":"2026-05-04T08:00:00+02:00","order_no":"A-1001",` +
				`"reading_in":"` + exampleHash + `","reading_out":"` + exampleHashB + `","service_type":"maintenance"}`,
			Demands: "next_service requires a date or a distance. opened_at must not be after event_time.",
			Rule:    checkVisit,
		},
		Type{
			Name: "inspection.result/1", Sentence: "an inspection of the vehicle, and whether it passed",
			Subjects: vehicle, Writers: []string{"PTI", "DLR"}, Fresh: "real time",
			Body: Object{
				may("defects", listOf(Object{
					need("code", Text{16}, "code of the defect"),
					need("severity", Enum{"advisory", "minor", "major", "dangerous"}, "severity"), may("text", Text{200}, "description of the defect"),
				}, 100), "defects found"),
				may("expires", dayForm, "last day on which the result is valid"), need("passed", YesNo{}, "whether the vehicle passed"), readingRef,
				may("retest_of", Ref{"inspection.result/1"}, "for a retest, leaf hash of the failed inspection"), need("test_no", Text{32}, "number of the test"),
			},
			Example: `{"defects":[{"code":"1.1.14","severity":"advisory","text":"front brake disc worn"}],"expires":"2027-05-03","passed":true,` +
				`"reading_ref":"` + exampleHash + `","retest_of":"` + exampleHashB + `","test_no":"T-2026-0042"}`,
			Demands: "The expiry date must not precede the date of event_time.",
			Rule: func(r *Record) error {
				return notBeforeEvent(r, "expires")
			},
		},
		Type{
			Name: "part.fitted/1", Sentence: "a part is fitted to the vehicle",
			Subjects: vehicle, Writers: dealer, Fresh: "real time",
			Body: Object{
				may("brand", Text{48}, "brand of the part"), need("no", Text{32}, "part number"),
				need("origin", Enum{"oem", "aftermarket", "used", "unknown"}, "origin of the part; oem means the vehicle's manufacturer"),
				may("position", Text{32}, "where it is fitted"), need("quantity_100", quantity, "hundredths of pieces"), mayReadingRef,
				may("replaces", Text{32}, "number of the replaced part"), may("serial", Text{64}, "its serial number"),
				may("warranty_until", dayForm, "last day of the part's warranty"),
			},
			Example: `{"brand":"Nissan","no":"41060-3NA0A","origin":"oem","position":"front left","quantity_100":100,"reading_ref":"` + exampleHash + `",` +
				`"replaces":"41060-3NA09","serial":"S-8841","warranty_until":"2028-05-04"}`,
			Demands: "warranty_until must not precede the date of event_time.",
			Rule: func(r *Record) error {
				return notBeforeEvent(r, "warranty_until")
			},
		},
		Type{
			Name: "software.updated/1", Sentence: "a control unit's software is updated",
			Subjects: vehicle, Writers: []string{"DLR", "MFR", WriterDevice}, Fresh: "real time",
			Body: Object{
				need("after", Text{64}, "new version"), may("before", Text{64}, "previous version"), may("campaign", Text{32}, "related recall campaign"),
				need("ecu", Text{32}, "which control unit"), need("method", Enum{"shop", "ota"}, "in a workshop, or over the air"),
			},
			Example: `{"after":"5SH0B","before":"5SH0A","campaign":"R1","ecu":"VCM","method":"shop"}`,
		},
		Type{
			Name: "modification.declared/1", Sentence: "a modification of the vehicle is declared",
			Subjects: vehicle, Writers: dealer, Fresh: "when declared",
			Body: Object{
				need("by", Enum{"owner", "dealer"}, "who declares it"), need("description", Text{300}, "description of the modification"), need("kind", code, "what was changed, such as tyres"),
				may("odometer_effect_permille", Whole{-500, 1000}, "resulting odometer error in thousandths; positive if the odometer over-reads"),
			},
			Example: `{"by":"owner","description":"larger wheels, 215/50 R17","kind":"tyres","odometer_effect_permille":-28}`,
		},
	)
}

func checkVisit(r *Record) error {
	if opened := r.Body.Get("opened_at"); opened.Kind != 0 {
		// An event with date or minute precision may have happened at any time within that period.
		t, _ := ParseTime(opened.Str)
		end := r.EventTime.Add(map[string]time.Duration{"date": 24 * time.Hour, "minute": time.Minute}[r.Precision])
		if t.After(end) {
			return badField("body.opened_at", "the order was opened after the work was done")
		}
	}
	return notEmpty(r.Body.Get("next_service"), "body.next_service", "a date or a distance")
}

// notBeforeEvent rejects a date field that precedes the date of the event.
func notBeforeEvent(r *Record, field string) error {
	day := r.EventTime.Format("2006-01-02")
	if d := r.Body.Get(field); d.Kind != 0 && d.Str < day {
		return badField("body."+field, "%s is before the event, %s", d.Str, day)
	}
	return nil
}
