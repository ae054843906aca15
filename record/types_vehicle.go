package record

// Vehicle registration, sales and ownership.
func init() {
	define(
		Type{
			Name: "vehicle.created/1", Sentence: "the vehicle enters the log",
			Subjects: []string{"vehicle"}, Writers: []string{"MFR", "DLR"}, Fresh: "when built, imported or first seen",
			Body: Object{
				may("body", Text{32}, "kind of body"), may("country", country, "target market or country of first sale"),
				may("first_registration", dayForm, "day of its first registration"),
				may("fuel", Enum{"petrol", "diesel", "electric", "hybrid", "plugin_hybrid", "lpg", "cng", "hydrogen", "other"}, "fuel type"),
				need("imported", YesNo{}, "whether it came from another country after its first registration"),
				need("make", Text{48}, "brand"), need("model", Text{64}, "model"),
				may("model_year", Whole{1886, 2999}, "model year; at most two years after the log time"),
				may("odometer_digits", Whole{5, 7}, "digits of its odometer before the decimal point"),
				may("odometer_unit", unit, "odometer unit: KMT kilometres, SMI miles"),
			},
			Example: `{"body":"hatchback","country":"JP","first_registration":"2013-05-01","fuel":"electric","imported":true,` +
				`"make":"Nissan","model":"Leaf","model_year":2013,"odometer_digits":6,"odometer_unit":"SMI"}`,
		},
		Type{
			Name: "vehicle.sold/1", Sentence: "a dealer, manufacturer or finance house sells, leases, imports or exports the vehicle",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "MFR", "FIN"}, Fresh: "real time",
			Body: Object{
				need("kind", Enum{"first_sale", "resale", "lease_start", "export", "import"}, "what happened"), readingRef,
			},
			Example: `{"kind":"resale","reading_ref":"` + exampleHash + `"}`,
		},
		Type{
			Name: "ownership.changed/1", Sentence: "the vehicle changes owner, or is scrapped, stolen or recovered",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "MFR", "FIN"}, Fresh: "real time",
			Body: Object{
				may("from", digest, "commitment to the previous owner"),
				need("kind", Enum{"sale", "lease_end", "inheritance", "repossession", "scrapped", "stolen", "recovered"}, "what happened"),
				mayReadingRef, may("to", digest, "commitment to the new owner"),
			},
			Example: `{"from":"` + exampleB64 + `","kind":"sale","reading_ref":"` + exampleHash + `","to":"` + exampleB64 + `"}`,
		},
		Type{
			Name: "plate.changed/1", Sentence: "the vehicle's number plate changes",
			Subjects: []string{"vehicle"}, Writers: []string{"DLR", "PTI"}, Fresh: "real time",
			Body:    Object{need("mark", digest, "commitment to the new registration mark")},
			Example: `{"mark":"` + exampleB64 + `"}`,
		},
	)
}
