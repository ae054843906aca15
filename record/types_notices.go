package record

// Notices from one member to all others.
func init() {
	notice := []string{"notice"}
	define(
		Type{
			Name: "service.plan/1", Sentence: "a manufacturer publishes a service plan",
			Subjects: notice, Writers: []string{"MFR"}, Fresh: "on publishing",
			Body: Object{
				need("intervals", listOf(Object{
					may("km", Whole{1, MaxOdometer}, "interval in kilometres"), may("months", Whole{1, 600}, "interval in months"),
					need("op_codes", listOf(Text{32}, 64), "operations that are due"),
					may("tolerance_days", Whole{0, 3660}, "tolerance in days"), may("tolerance_km", odometer, "tolerance in kilometres"),
				}, 64), "service intervals"),
				need("model_match", Object{
					need("vds_pattern", matches("a pattern of 6 characters of a VIN, with ? for any", newSpelling(`^[A-HJ-NPR-Z0-9?]{6}$`)), "characters 4 to 9 of the VIN; ? matches any character"),
					need("wmi", wmi, "world manufacturer identifier"),
				}, "vehicles that the plan applies to"),
				need("plan", Text{32}, "name of the plan"),
			},
			Example: `{"intervals":[{"km":30000,"months":24,"op_codes":["BR-1","CF-1"],"tolerance_days":30,"tolerance_km":1500}],` +
				`"model_match":{"vds_pattern":"AZ0CP?","wmi":"1N4"},"plan":"leaf-2013"}`,
			Demands: "Each interval has a distance or a number of months.",
			Rule: func(r *Record) error {
				for i, v := range r.Body.Get("intervals").List {
					if !v.Has("km") && !v.Has("months") {
						return badField(indexed("body.intervals", i), "a distance or a number of months is expected")
					}
				}
				return nil
			},
		},
		Type{
			Name: "outage.declared/1", Sentence: "a member could not, or cannot, enter records",
			Subjects: notice, Writers: []string{WriterAny}, Fresh: "as soon as it is known",
			Body: Object{
				need("from", utcForm, "start of the outage"), need("reason", code, "why"), may("to", utcForm, "end of the outage; absent while it lasts"),
			},
			Example: `{"from":"2026-05-04T08:00:00Z","reason":"network","to":"2026-05-04T17:30:00Z"}`,
			Demands: "The end (to) must not precede the start (from).",
			Rule:    func(r *Record) error { return checkPeriod(r.Body, "from", "to") },
		},
	)
}

// PlanFits reports whether a service.plan applies to a VIN. The last three characters of a six-character
// manufacturer identifier are at VIN positions 12 to 14 (ISO 3780).
func PlanFits(plan *Record, vin string) bool {
	if _, err := ParseVIN(vin); err != nil {
		return false
	}
	match := plan.Body.Get("model_match")
	wmi, pattern := match.Get("wmi").Str, match.Get("vds_pattern").Str
	if len(wmi) < 3 || wmi[:3] != vin[:3] || len(wmi) == 6 && wmi[3:] != vin[11:14] {
		return false
	}
	for i := range len(pattern) {
		if pattern[i] != '?' && pattern[i] != vin[3+i] {
			return false
		}
	}
	return true
}
