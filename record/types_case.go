package record

// Records common to every kind of case: evidence, messages and withdrawal.
func init() {
	vehicle, workshop, anyone := []string{"vehicle"}, [][]string{{"workshop"}}, []string{WriterAny}
	caseFields := Object{caseID, casePrev}
	const example = `{"case":"` + exampleHash + `","prev":"` + exampleHash + `"}`
	define(
		Type{
			Name: "case.evidence/1", Sentence: "a party to a case submits evidence",
			Subjects: vehicle, Or: workshop, Writers: anyone, Fresh: "real time", Case: "any",
			Body: caseFields, Example: example,
		},
		Type{
			Name: "case.message/1", Sentence: "a party to a case writes to the others",
			Subjects: vehicle, Or: workshop, Writers: anyone, Fresh: "real time", Case: "any",
			Body: caseFields, Example: example,
		},
		Type{
			Name: "case.withdrawn/1", Sentence: "the opener of a case withdraws it",
			Subjects: vehicle, Or: workshop, Writers: anyone, Fresh: "real time", Case: "any",
			Body:    Object{caseID, casePrev, may("reason", code, "why")},
			Example: `{"case":"` + exampleHash + `","prev":"` + exampleHash + `","reason":"settled"}`,
		},
	)
}
