package judge

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the table of docs/judgement.md anew")

// why gives each parameter's unit and rationale.
var why = map[string]string{
	"tol_kmt_m":              "m: tolerated decrease for readings in km, as used by the Dutch vehicle authority (RDW)",
	"tol_smi_m":              "m: the same for readings in miles",
	"half_exact":             "units: half the rounding step",
	"half_rounded_10":        "units",
	"half_rounded_100":       "units",
	"half_rounded_1000":      "units",
	"rate_km_day":            "km a day: Belgium's Car-Pass warns above it; the highest rate in our real series is 933",
	"rate_impossible_km_day": "km a day: 400 km/h",
	"jump_mi":                "mi: DVSA (UK) remarks on it between two tests",
	"jump_year_mi":           "mi a year: practice of tamper detection",
	"jump_days":              "days: shortest period for that rate, so that holidays are not flagged",
	"static_days":            "days: about the time between two inspections",
	"static_mi":              "mi",
	"gap_days":               "days: two yearly inspections missed",
	"rollover_floor_percent": "% of the range: an odometer rolls over only near its maximum",
	"attest_days":            "days: maximum age of a reading that attests an event",
	"late_s":                 "s",
	"very_late_s":            "s: Car-Pass warns above five days",
	"future_s":               "s: allowed clock skew",
	"weight_obd":             "seen on the car",
	"weight_telematics":      "seen on the car",
	"weight_photo":           "seen on the car",
	"weight_visual":          "seen on the car",
	"weight_document":        "copied from paper",
	"weight_estimate":        "shown, never judged",
	"weight_confirmed":       "by a decision",
	"weight_admitted":        "by a decision",
}

// docs/judgement.md lists the parameters that the code uses.
func TestDocTable(t *testing.T) {
	const path, begin, end = "../../docs/judgement.md", "<!-- parameters, written by go test ./verify/judge -run Doc -update -->\n", "<!-- end -->"
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(data), begin)
	_, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no place for the parameters", path)
	}
	table := "\n| code | version 1 | bounds | unit and reason |\n|---|---|---|---|\n"
	for _, k := range tunables {
		if why[k.code] == "" {
			t.Errorf("there is no reason for %s", k.code)
		}
		table += fmt.Sprintf("| `%s` | %d | %d to %d | %s |\n", k.code, k.v1, k.low, k.top, why[k.code])
	}
	text := before + begin + table + "\n" + end + after
	if text == string(data) {
		return
	}
	if !*update {
		t.Fatalf("%s is stale: go test ./verify/judge -run Doc -update", path)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
