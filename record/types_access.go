package record

import "github.com/milepost-log/milepost/record/jcs"

// Access grants and read logging.
func init() {
	scope := OrAll{listOf(typeName, 64)}
	grant := need("grant", Ref{"access.granted/1"}, "leaf hash of the grant")
	define(
		Type{
			Name: "access.granted/1", Sentence: "read access to the vehicle's history is granted",
			Subjects: []string{"access"}, Writers: []string{"DLR", "MFR"}, Fresh: "real time",
			Body: Object{
				need("basis", Enum{"ownership_papers", "presence", "fleet_contract", "finance_contract", "order_of_court", "consent"},
					"basis for the grant"),
				may("documents_checked", listOf(code, 32), "which documents were seen"),
				need("expires", utcForm, "when the grant ends"), may("from", dayForm, "first event date that the grant covers"),
				need("grantee", OneOf{
					need("member", name, "a member"), need("secret_sha256", hexHash, "SHA-256 of a link's secret, for a reader without an account"),
				}, "the reader"),
				need("purpose", code, "purpose of the grant"), may("reading_ref", reading, "leaf hash of a reading taken on the same day; required if the basis is presence"),
				may("to", dayForm, "last event date that the grant covers"), need("types", scope, "which types of record: all, or a list"),
			},
			Example: `{"basis":"ownership_papers","documents_checked":["registration"],"expires":"2026-06-03T08:00:00Z","from":"2020-01-01",` +
				`"grantee":{"secret_sha256":"` + exampleHash + `"},"purpose":"purchase","reading_ref":"` + exampleHash + `",` +
				`"to":"2026-12-31","types":["odometer.reading/1"]}`,
			Demands: "reading_ref is required if the basis is presence. The last date (to) must not precede the first date (from).",
			Rule: func(r *Record) error {
				if r.Body.Get("basis").Str == "presence" && !r.Body.Has("reading_ref") {
					return badField("body.reading_ref", "the basis presence requires a reading of the vehicle")
				}
				return checkPeriod(r.Body, "from", "to")
			},
		},
		Type{
			Name: "access.revoked/1", Sentence: "a grant is revoked",
			Subjects: []string{"access"}, Writers: []string{"DLR", "MFR"}, Fresh: "real time",
			Body:    Object{grant},
			Example: `{"grant":"` + exampleHash + `"}`,
		},
		Type{
			Name: "access.used/1", Sentence: "the vehicle's history was read under a grant",
			Subjects: []string{"access"}, Writers: []string{WriterNode}, Fresh: "real time, once per grant, reader and hour",
			Body: Object{
				need("authentication", Enum{"tls", "grant_link", "two_factor"}, "how the reader was authenticated"), grant,
				need("size", Whole{1, jcs.MaxInt}, "tree size at the time of the read"), need("types", scope, "which types were read: all, or a list"),
			},
			Example: `{"authentication":"grant_link","grant":"` + exampleHash + `","size":4711,"types":"all"}`,
		},
		Type{
			Name: "access.read/1", Sentence: "a member read the vehicle's history without a grant",
			Subjects: []string{"access"}, Writers: []string{WriterNode}, Fresh: "within seconds, once per member, vehicle and day (UTC)", Level: 2,
			Body: Object{
				need("member", name, "the reader"),
				need("right", Enum{"work", "maker", "decision", "party", "audit", "node"},
					"why no grant is needed: the member worked on the vehicle, manufactured it, decides or is a party to one of its cases, is an auditor, or runs a node"),
				need("size", Whole{1, jcs.MaxInt}, "tree size at the time of the read"),
			},
			Example: `{"member":"dealer.example/lyon","right":"work","size":4711}`,
		},
		Type{
			Name: "documents.shared/1", Sentence: "an author shares the documents of its records, or stops sharing them",
			Subjects: []string{"access"}, Writers: []string{WriterAny}, Fresh: "real time", Level: 2,
			Body: Object{
				need("open", YesNo{}, "whether the documents are shared; the newest record applies"),
				need("with", OneOf{
					need("grant", Ref{"access.granted/1"}, "shares the author's documents that this grant covers with the grantee"),
					need("readers_of", anyRecord, "shares this record's documents with everyone who may read the record"),
				}, "the readers and documents"),
			},
			Example: `{"open":true,"with":{"grant":"` + exampleHash + `"}}`,
		},
	)
}
