package record

// Documents received from outside the log, and documents issued by members.
func init() {
	issuers := []string{"DLR", "MFR", "INS"}
	issued := Object{asOf, documentDigest, may("method", Text{32}, "method and version used to produce the document")}
	const example = `{"as_of":4711,"digest":"` + exampleHash + `","method":"market-3"}`
	define(
		Type{
			Name: "evidence.external/1", Sentence: "a document from a non-member is submitted",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "INS"}, Fresh: "on submission",
			Body: Object{
				need("issued", dayForm, "date of the document"), need("issuer", Text{120}, "issuer of the document"),
				need("kind", Enum{"invoice", "service_book", "inspection", "photo", "receipt", "foreign_register"}, "kind of document"),
				may("reading", Object{
					need("precision", precision, "precision of the value"), need("unit", unit, "KMT kilometres, SMI miles"), need("value", odometer, "the mileage"),
				}, "the mileage stated in the document"),
				need("trust", Enum{"document_seen", "copy", "claimed"}, "whether the author saw the original, a copy, or neither"),
			},
			Example: `{"issued":"2021-03-09","issuer":"Garage Dupont, Lyon","kind":"invoice","reading":{"precision":"exact","unit":"KMT","value":21840},"trust":"document_seen"}`,
			Papers:  true,
			Demands: "The date of issue must not be after event_time.",
			Rule: func(r *Record) error {
				if day := r.EventTime.Format("2006-01-02"); r.Body.Get("issued").Str > day {
					return badField("body.issued", "%s is after the event, %s", r.Body.Get("issued").Str, day)
				}
				return nil
			},
		},
		Type{
			Name: "report.issued/1", Sentence: "a report of the vehicle's history is issued",
			Subjects: []string{"access"}, Writers: issuers, Fresh: "real time",
			Body:    Object{asOf, documentDigest, need("requester", Enum{"owner", "buyer", "insurer", "court", "dealer"}, "recipient of the report")},
			Example: `{"as_of":4711,"digest":"` + exampleHash + `","requester":"buyer"}`,
		},
		Type{
			Name: "document.issued/1", Sentence: "a document about the vehicle is issued",
			Subjects: []string{"access"}, Writers: issuers, Fresh: "real time",
			Body: issued, Example: example,
		},
		Type{
			Name: "advice.issued/1", Sentence: "maintenance advice is issued",
			Subjects: []string{"workshop"}, Writers: issuers, Fresh: "real time",
			Body: issued, Example: example,
		},
		Type{
			Name: "valuation.issued/1", Sentence: "a valuation of the vehicle is issued",
			Subjects: []string{"access"}, Writers: issuers, Fresh: "monthly",
			Body: issued, Example: example,
		},
	)
}
