package judge

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the table of docs/reference/judgement.md anew")

// why gives each parameter's unit and rationale.
var why = map[string]string{
	"tol_kmt_m":              "m: tolerated decrease for readings in km, as used by the Dutch vehicle authority (RDW)",
	"tol_smi_m":              "m: tolerated decrease for readings in miles",
	"half_exact":             "km or mi: rounding error allowed for an exact reading",
	"half_rounded_10":        "km or mi: rounding error allowed for a reading rounded to the nearest 10",
	"half_rounded_100":       "km or mi: rounding error allowed for a reading rounded to the nearest 100",
	"half_rounded_1000":      "km or mi: rounding error allowed for a reading rounded to the nearest 1,000",
	"rate_km_day":            "km a day: highest plausible rate, as in Belgium's Car-Pass; our real data peaks at 933",
	"rate_impossible_km_day": "km a day: 400 km/h",
	"jump_mi":                "mi: an increase this large is flagged as a jump, as the UK's DVSA does between tests",
	"jump_year_mi":           "mi a year: a faster increase is flagged as a jump, as is usual in tamper detection",
	"jump_days":              "days: the yearly rate is averaged over at least this period, to allow for holiday trips",
	"static_days":            "days: shortest period for a stationary odometer, about one inspection interval",
	"static_mi":              "mi: distance within which the odometer counts as stationary",
	"gap_days":               "days: a longer period without readings (two yearly inspections) is flagged as a gap",
	"rollover_floor_percent": "% of the range: an odometer rolls over only near its maximum",
	"attest_days":            "days: maximum age of a reading that attests an event",
	"late_s":                 "s: delay that makes an entry late",
	"very_late_s":            "s: delay that makes an entry very late; Car-Pass also warns after five days",
	"future_s":               "s: allowed clock skew",
	"weight_obd":             "weight of a reading from the diagnostic port",
	"weight_telematics":      "weight of a reading sent by the vehicle",
	"weight_photo":           "weight of a photographed reading",
	"weight_visual":          "weight of a reading taken from the dashboard",
	"weight_document":        "weight of a reading copied from a document",
	"weight_estimate":        "weight of an estimate; at 0, estimates are shown but not judged",
	"weight_confirmed":       "weight of a reading that a decision confirmed",
	"weight_admitted":        "weight of a reading that a decision admitted as evidence",
}

// docs/reference/judgement.md lists the parameters that the code uses.
func TestDocTable(t *testing.T) {
	const path, begin, end = "../../docs/reference/judgement.md", "<!-- parameters, written by go test ./verify/judge -run Doc -update -->\n", "<!-- end -->"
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
