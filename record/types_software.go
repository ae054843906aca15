package record

// Software versions that a manufacturer requires.
func init() {
	pattern := matches("a pattern of 6 characters of a VIN, with ? for any", newSpelling(`^[A-HJ-NPR-Z0-9?]{6}$`))
	define(Type{
		Name: "software.required/1", Sentence: "a manufacturer requires a software version for a control unit",
		Subjects: []string{"notice"}, Writers: []string{"MFR"}, Fresh: "on publishing", Extension: true,
		Body: Object{
			need("ecu", Text{32}, "control unit, as named in software.updated"),
			need("model_match", Object{
				need("vds_pattern", pattern, "characters 4 to 9 of the VIN; ? matches any character"),
				need("wmi", wmi, "world manufacturer identifier"),
			}, "vehicles that the requirement applies to"),
			need("version", Text{64}, "required version; the newest record for a vehicle's control unit applies"),
		},
		Example: `{"ecu":"VCM","model_match":{"vds_pattern":"AZ0CP?","wmi":"1N4"},"version":"5SH0B"}`,
	})
}
