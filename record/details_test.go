package record

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/record/jcs"
)

// Details add information for buyers and never include commitments.
func TestRecordDetails(t *testing.T) {
	t.Parallel()
	told := map[string][]string{}
	for _, d := range Types() {
		for i, b := range append([]jcs.Value{examples[d.Name].body}, examples[d.Name].also...) {
			if d.Details == nil {
				continue
			}
			all := d.Details(b)
			if i == 0 {
				told[d.Name] = all
			}
			for _, c := range commitmentsIn(nil, d.Body, b) {
				if strings.Contains(strings.Join(all, "\n"), c.Commitment) {
					t.Errorf("%s shows its %s", d.Name, c.Field)
				}
			}
		}
	}
	for name, want := range map[string][]string{
		"service.visit/1": {
			"brakes: replaced; found: worn; complaint: noise; operation BR-1; 41060-3NA0A (quantity 2); for recall R1; paid by the customer",
			"next service due 4 May 2027 or at 45,000 km",
		},
		"inspection.result/1": {"advisory: front brake disc worn (1.1.14)", "valid until 3 May 2027"},
		"diagnostic.scan/1": {
			"warning light on, driven with it on: 42 km", "stored codes: P0A80-1F", "brake pads worn: front left 35%, front right 37%, rear left 20%, rear right 21%",
			"starter battery: 12.48 V", "traction battery, state of health: 91.2%",
		},
		"part.fitted/1": {"41060-3NA0A; made by Nissan; replaces 41060-3NA09; serial number S-8841; warranty until 4 May 2028"},
		"vehicle.created/1": {
			"hatchback, electric, model year 2013, first registered 1 May 2013, built for or first sold in JP",
			"imported: it came from another country after its first registration",
		},
		"odometer.replaced/1": {"a notice is attached to the door frame", "part 24810-3NA0A"},
		"warranty.cover/1":    {"for engine, gearbox; without wear"},
		"warranty.claim/1": {
			"failed on 2 May 2026",
			"cooling: pump replaced; found: leaks; complaint: loses coolant; operation WP-2; caused by part 21010-4; 21010-4; for recall 26V-014; under warranty",
		},
	} {
		if !slices.Equal(told[name], want) {
			t.Errorf("%s: %q, want %q", name, told[name], want)
		}
	}
	for _, c := range []struct {
		typ, body string
		want      []string
	}{
		{"service.visit/1", `{"lines":[{"op_code":"OIL","parts":[{"no":"5W30","quantity_100":450},{"no":"F-1","quantity_100":100}],"pay":"internal","work_type":"oil_change"}],"next_service":{"km":45000},"odometer_work":true}`,
			[]string{"the odometer was worked on", "oil change: operation OIL; 5W30 (quantity 4.5), F-1; paid by the garage", "next service due at 45,000 km"}},
		{"inspection.result/1", `{"defects":[{"code":"1","severity":"minor"},{"code":"2","severity":"dangerous","text":"no brakes"},{"code":"3","severity":"minor"}]}`,
			[]string{"dangerous defect: no brakes (2)", "minor defect: 1", "minor defect: 3"}},
		{"diagnostic.scan/1", `{"dtcs":[{"code":"P0001","status":"pending"},{"code":"P0002","status":"permanent"},{"code":"P0003","status":"pending"}],"mil_on":false}`,
			[]string{"warning light off", "permanent codes: P0002", "pending codes: P0001, P0003"}},
		{"diagnostic.scan/1", `{}`, nil},
		{"warranty.cover/1", `{"parts_groups":["all"],"transferable":false}`, []string{"for all; ends when the vehicle is sold"}},
		{"odometer.reading/1", `{"ecu_km":100100,"unit":"KMT","value":100000}`, nil},
		{"odometer.reading/1", `{"ecu_km":100101,"unit":"KMT","value":100000}`, []string{"a control unit of the vehicle gives 100,101 km"}},
		{"odometer.reading/1", `{"ecu_km":160934,"unit":"SMI","value":100000}`, nil},
		{"odometer.reading/1", `{"ecu_km":5}`, nil},
	} {
		b, err := jcs.Read([]byte(c.body))
		if err != nil {
			t.Fatal(err)
		}
		if got := Lookup(c.typ).Details(b); !slices.Equal(got, c.want) {
			t.Errorf("%s %s: %q, want %q", c.typ, c.body, got, c.want)
		}
	}
}
