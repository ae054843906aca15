package record

// Erasure of off-log data, and legal holds that prevent it.
func init() {
	hold := Object{
		need("reason", code, "why"), need("records", listOf(anyRecord, 32), "leaf hashes of the records whose documents the hold covers"),
	}
	const example = `{"reason":"litigation","records":["` + exampleHash + `"]}`
	check := func(r *Record) error { return once(r.Body.Get("records"), "", "body.records") }
	define(
		Type{
			Name: "personal.erased/1", Sentence: "the holder of a record's personal data has erased it",
			Subjects: []string{"vehicle"}, Writers: []string{WriterAny}, Fresh: "when erased",
			Body: Object{
				need("basis", code, "reason for the erasure, such as request"), need("fields", listOf(code, 32), "the fields of personal data that were erased"),
				need("record", anyRecord, "leaf hash of the record"),
			},
			Example: `{"basis":"request","fields":["owner"],"record":"` + exampleHash + `"}`,
			Demands: "Each field may appear once.",
			Rule:    func(r *Record) error { return once(r.Body.Get("fields"), "", "body.fields") },
		},
		Type{
			Name: "document.erased/1", Sentence: "a document that a record names is erased, or a node has deleted its copies",
			Subjects: []string{"vehicle"}, Or: [][]string{{"workshop"}}, Writers: []string{WriterAny}, Fresh: "when erased", Level: 2,
			Body: Object{
				need("basis", code, "reason for the erasure, such as request"), need("digest", hexHash, "the document's digest from the record, in hex"),
				may("node", code, "in a confirmation, the node that has deleted its copy"), need("record", anyRecord, "leaf hash of the record"),
			},
			Example: `{"basis":"request","digest":"` + exampleHashB + `","node":"lyon","record":"` + exampleHash + `"}`,
		},
		Type{
			Name: "hold.placed/1", Sentence: "a legal hold requires the documents of some records to be retained",
			Subjects: []string{"workshop"}, Writers: []string{"ARB", "MFR"}, Fresh: "real time",
			Body: hold, Example: example, Rule: check, Demands: "Each record may appear once.",
		},
		Type{
			Name: "hold.released/1", Sentence: "a legal hold is released",
			Subjects: []string{"workshop"}, Writers: []string{"ARB", "MFR"}, Fresh: "real time",
			Body: hold, Example: example, Rule: check, Demands: "Each record may appear once.",
		},
	)
}
