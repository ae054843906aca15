package record

// CampaignSubject returns the subject of a recall campaign's history.
func CampaignSubject(id string) string { return "campaign/" + id }

// Recalls: a campaign, and each vehicle that it concerns.
func init() {
	campaign, both := []string{"campaign"}, []string{"campaign", "vehicle"}
	maker, handled := []string{"MFR"}, []string{"MFR", "DLR"}
	id := need("case", hexHash, "leaf hash of the recall.published")
	prev := need("prev", hexHash, "leaf hash of this vehicle's newest record of the campaign")
	why := need("reason", code, "why")
	define(
		Type{
			Name: "recall.published/1", Sentence: "a manufacturer publishes a recall",
			Subjects: campaign, Writers: maker, Fresh: "on publishing", Case: "campaign",
			Body: Object{
				need("affected", Whole{1, 100_000_000}, "number of affected vehicles"), may("authority", Text{32}, "the authority that ordered it"),
				need("campaign", Text{32}, "campaign number, which also forms the subject"), need("component", Text{120}, "affected component"),
				need("consequence", Text{500}, "possible consequence"), need("defect", Text{500}, "the defect"), need("remedy", Text{500}, "the remedy"),
				need("safety", YesNo{}, "whether this is a safety recall"),
			},
			Example: `{"affected":1000,"authority":"NHTSA","campaign":"26V-014","component":"brake booster","consequence":"longer braking distance",` +
				`"defect":"the diaphragm may tear","remedy":"replace the booster","safety":true}`,
			Demands: "The subject must be campaign/ followed by the campaign number.",
			Rule: func(r *Record) error {
				if want := CampaignSubject(r.Body.Get("campaign").Str); r.Subjects[0] != want {
					return badField("subjects", "the body names the campaign %s, so the subject is %s", clip(r.Body.Get("campaign").Str), clip(want))
				}
				return nil
			},
		},
		Type{
			Name: "recall.closed/1", Sentence: "a manufacturer closes a campaign; the recall stays open on unrepaired vehicles",
			Subjects: campaign, Writers: maker, Fresh: "on publishing", Case: "campaign",
			Body:    Object{id, casePrev, why},
			Example: `{"case":"` + exampleHash + `","prev":"` + exampleHash + `","reason":"all_found"}`,
		},
		Type{
			Name: "recall.affects/1", Sentence: "a recall concerns this vehicle",
			Subjects: both, Writers: maker, Fresh: "on publishing", Case: "recall",
			Body: Object{
				may("again", YesNo{}, "true if an earlier remedy was inadequate"), id,
				may("prev", hexHash, "leaf hash of this vehicle's newest campaign record; only if the field again is set"), may("reason", code, "reason for reopening the recall; only if the field again is set"),
			},
			Example: `{"again":true,"case":"` + exampleHash + `","prev":"` + exampleHashB + `","reason":"remedy_failed"}`,
			Demands: "If the field again is present, it must be true and accompanied by prev and reason.",
			Rule: func(r *Record) error {
				again := r.Body.Has("again")
				if again && r.Body.Get("again").Int != 1 {
					return badField("body.again", "again must be true or absent")
				}
				for _, f := range [...]string{"prev", "reason"} {
					if r.Body.Has(f) && !again {
						return badField("body.again", "prev and reason require again")
					}
					if again && !r.Body.Has(f) {
						return badField("body."+f, "this field is required with again")
					}
				}
				return nil
			},
		},
		Type{
			Name: "recall.notified/1", Sentence: "the owner of a recalled vehicle was notified",
			Subjects: both, Writers: handled, Fresh: "within the deadline of the case", Case: "recall",
			Body:    Object{id, need("means", Enum{"mail", "post", "app", "visit"}, "how"), prev},
			Example: `{"case":"` + exampleHash + `","means":"post","prev":"` + exampleHashB + `"}`,
		},
		Type{
			Name: "recall.remedied/1", Sentence: "a recall is carried out on this vehicle",
			Subjects: both, Writers: handled, Fresh: "real time", Case: "recall",
			Body:    Object{id, need("op_code", Text{32}, "code of the operation"), prev, readingRef},
			Example: `{"case":"` + exampleHash + `","op_code":"RC-14","prev":"` + exampleHashB + `","reading_ref":"` + exampleHash + `"}`,
		},
		Type{
			Name: "recall.lifted/1", Sentence: "a recall does not concern this vehicle any more",
			Subjects: both, Writers: maker, Fresh: "on publishing", Case: "recall",
			Body:    Object{id, prev, why},
			Example: `{"case":"` + exampleHash + `","prev":"` + exampleHashB + `","reason":"vin_by_mistake"}`,
		},
	)
}
