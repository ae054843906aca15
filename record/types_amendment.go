package record

// Withdrawals and amendments of an author's own entries. The state machine checks only that the target exists. Whether
// a correction takes effect is inferred from the history; see docs/reference/corrections.md.
func init() {
	vehicle, workshop := []string{"vehicle"}, [][]string{{"workshop"}}
	authors := []string{"DLR", "MFR", "PTI", "FIN", "INS"}
	reason := need("reason", Enum{"entry_error", "wrong_date", "wrong_vehicle", "duplicate", "work_not_done", "other"}, "cause of the error")
	target := need("target", anyRecord, "leaf hash of the author's own entry, in the same history")
	define(
		Type{
			Name: "correction.withdrawn/1", Sentence: "the author withdraws an entry",
			Subjects: vehicle, Or: workshop, Writers: authors, Fresh: "as soon as it is noticed", Extension: true,
			Body:    Object{reason, target},
			Example: `{"reason":"wrong_vehicle","target":"` + exampleHash + `"}`,
		},
		Type{
			Name: "correction.amended/1", Sentence: "the author amends an entry",
			Subjects: vehicle, Or: workshop, Writers: authors, Fresh: "as soon as it is noticed", Extension: true,
			Body: Object{
				may("event_time", timeForm, "the correct time of the event, if it differs from the original entry's; midnight means the whole day"),
				reason, need("replacement", anyObject{}, "the complete, correct body"),
				need("replacement_type", typeName, "the entry's type; for a reading, either version"), target,
			},
			Example: `{"event_time":"2026-05-03T00:00:00+02:00","reason":"entry_error","replacement":{"after":"5SH0B","ecu":"VCM","method":"shop"},` +
				`"replacement_type":"software.updated/1","target":"` + exampleHash + `"}`,
			Demands: "The replacement must have the fields of replacement_type.",
			Rule: func(r *Record) error {
				// An unknown type is accepted, so that this version can still verify files with newer types.
				if def := Lookup(r.Body.Get("replacement_type").Str); def != nil {
					return def.Body.check(r.Body.Get("replacement"), "body.replacement")
				}
				return nil
			},
		},
	)
}
