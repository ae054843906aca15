package record

var (
	troubleCode = matches("a trouble code such as P0A80", newSpelling(`^[PCBU][0-3][0-9A-F]{3}$`))
	failureType = matches("a failure type of two hexadecimal digits such as 1F", newSpelling(`^[0-9A-F]{2}$`))
	percent     = Whole{0, 100}
)

// On-board diagnostics.
func init() {
	define(Type{
		Name: "diagnostic.scan/1", Sentence: "a diagnostic scan of the vehicle's control units",
		Subjects: []string{"workshop"}, Writers: []string{"DLR", "MFR", WriterDevice}, Fresh: "when connected",
		Body: Object{
			may("battery_12v_mv", Whole{0, 60_000}, "voltage of the starter battery, in millivolts"),
			may("brake_pad_wear", Object{
				may("fl", percent, "front left"), may("fr", percent, "front right"), may("rl", percent, "rear left"), may("rr", percent, "rear right"),
			}, "brake pad wear in percent"),
			may("distance_with_mil_km", odometer, "kilometres driven with the warning light on"),
			may("dtcs", listOf(Object{
				need("code", troubleCode, "the code"), may("failure_type", failureType, "its failure type byte"),
				need("status", Enum{"stored", "pending", "permanent"}, "its state"),
			}, 200), "trouble codes; absent if there are none"),
			may("mil_on", YesNo{}, "whether the warning light is on"), may("protocol", code, "diagnostic protocol, such as uds"), mayReadingRef,
			may("soh_100", Whole{0, 100_00}, "state of health of the traction battery, in hundredths of a percent"),
			need("source", Enum{"workshop", "telematics", "daily_digest"}, "source of the scan"), need("tool", Text{64}, "diagnostic tool"),
		},
		Example: `{"battery_12v_mv":12480,"brake_pad_wear":{"fl":35,"fr":37,"rl":20,"rr":21},"distance_with_mil_km":42,` +
			`"dtcs":[{"code":"P0A80","failure_type":"1F","status":"stored"}],"mil_on":true,"protocol":"uds","reading_ref":"` + exampleHash + `",` +
			`"soh_100":9120,"source":"workshop","tool":"Consult III 12.1"}`,
		Demands: "brake_pad_wear must name at least one wheel. Each combination of code, failure type and status may appear once.",
		Rule: func(r *Record) error {
			seen := map[[3]string]bool{}
			for i, d := range r.Body.Get("dtcs").List {
				k := [3]string{d.Get("code").Str, d.Get("failure_type").Str, d.Get("status").Str}
				if seen[k] {
					return badField(indexed("body.dtcs", i), "%s is listed twice", k[0])
				}
				seen[k] = true
			}
			return notEmpty(r.Body.Get("brake_pad_wear"), "body.brake_pad_wear", "at least one wheel")
		},
	})
}
