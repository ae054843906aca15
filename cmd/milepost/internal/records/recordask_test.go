package records

import (
	"bufio"
	"bytes"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
)

const askHash = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

// answering drafts a record from scripted prompt input, and returns the body and the prompt transcript.
func answering(t *testing.T, typ, given string, answers ...string) (body, dialogue string, err error) {
	t.Helper()
	def, err := record.NamedType(typ)
	if err != nil {
		t.Fatal(err)
	}
	n := &newDraft{def: def, vehicle: "vehicle/1N4AZ0CP1DC900001", draft: record.Draft{
		Author: "dealer.example/lyon", Captured: "2026-05-04T08:20:11Z", EventTime: "2026-05-04T10:12:00+02:00", Precision: "minute",
		ID: "0197a3f2-79b0-7cc3-98c4-dc0c0c07398f", Origin: "milepost.example/demo/" + strings.Repeat("0a", 20), Type: def.Name,
	}}
	if n.draft.Body, err = jcs.Read([]byte(given)); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	in := strings.Join(answers, "\n")
	_, err = n.complete(&asker{bufio.NewReader(strings.NewReader(in)), &out})
	return string(n.draft.Body.Bytes()), out.String(), err
}

func TestFieldPrompts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		typ, given string
		answers    []string
		body       string
		says       []string
	}{
		"missing fields are described": {
			"odometer.reading", `{"precision":"exact","result":"read","source":"visual","unit":"KMT","value":84210}`,
			[]string{"service_in", ""},
			`{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":84210}`,
			[]string{"purpose: occasion of the reading\n  one of delivery, service_in", "Optional fields: confirmed, ecu_km.\n  type FIELD=VALUE, or press Enter to finish"},
		},
		"invalid answers, and fields required by a rule": {
			"odometer.reading", `{}`,
			[]string{"service", "service_in", "read", "visual", "", "exact", "leagues", "KM", "84 2100", "84 210 km", ""},
			`{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":84210}`,
			[]string{`body.purpose: "service" is not one of delivery`, `body.unit: "leagues" is not one of KMT, SMI`, "precision: precision of the value", `"84 2100" is not a whole number`},
		},
		"setting a field other than the prompted field": {
			"odometer.reading", `{"precision":"exact","purpose":"delivery","result":"read","source":"visual","unit":"KMT","value":1}`,
			[]string{"nonsense=1", "confirmed=sentinel", "ecu_km=x", "ecu_km=1", ""},
			`{"confirmed":["sentinel"],"ecu_km":1,"precision":"exact","purpose":"delivery","result":"read","source":"visual","unit":"KMT","value":1}`,
			[]string{`add "sentinel" to confirmed`, "Optional fields: ecu_km.", "body.ecu_km: "},
		},
		"Enter skips an optional field": {
			"odometer.reading", `{"precision":"exact","purpose":"sale","result":"unreadable","source":"visual"}`,
			[]string{"", ""},
			`{"purpose":"sale","result":"unreadable","source":"visual"}`,
			[]string{"body.precision: this field requires the result read", "press Enter to skip"},
		},
		"objects and lists are entered part by part": {
			"service.visit", `{"odometer_work":false,"order_no":"A-1","reading_in":"` + askHash + `","service_type":"repair"}`,
			[]string{"", "customer", "brakes", ""},
			`{"lines":[{"pay":"customer","work_type":"brakes"}],"odometer_work":false,"order_no":"A-1","reading_in":"` + askHash + `","service_type":"repair"}`,
			[]string{"type JSON, or press Enter to fill in each part", "lines[0].pay: who pays", "lines[0].work_type: kind of work"},
		},
		"a correction requires the correct value": {
			"correction.requested", `{"field":"value","for":"self","noticed_by":"author","reason":"transposed","target":"` + askHash + `"}`,
			[]string{"", "31450", ""},
			`{"claim":{"value":31450},"field":"value","for":"self","noticed_by":"author","reason":"transposed","target":"` + askHash + `"}`,
			[]string{"body.claim.value: specify the correct value of this field", "claim.value: the mileage"},
		},
		"booleans and comma-separated lists": {
			"personal.erased", `{"basis":"request","record":"` + askHash + `"}`, []string{"owner,plate"},
			`{"basis":"request","fields":["owner","plate"],"record":"` + askHash + `"}`, []string{"fields: the fields of personal data"},
		},
		"no prompt for a complete record": {
			"case.message", `{"case":"` + askHash + `","prev":"` + askHash + `"}`, nil, `{"case":"` + askHash + `","prev":"` + askHash + `"}`, nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			body, dialogue, err := answering(t, c.typ, c.given, c.answers...)
			if err != nil || body != c.body {
				t.Errorf("%v\n%s\nwant\n%s\n%s", err, body, c.body, dialogue)
			}
			for _, w := range c.says {
				if !strings.Contains(dialogue, w) {
					t.Errorf("the dialogue does not contain %q:\n%s", w, dialogue)
				}
			}
			if strings.Contains(name, "required by a rule") && strings.Contains(dialogue, "rounded_1000\n  press Enter to skip") {
				t.Errorf("the prompt offers to skip a required field:\n%s", dialogue)
			}
			if c.says == nil && dialogue != "" {
				t.Errorf("the command prompts although nothing is missing:\n%s", dialogue)
			}
		})
	}
}

// If the input ends or is not interactive, the command fails immediately and describes the missing field.
func TestMissingFieldWithoutATerminal(t *testing.T) {
	t.Parallel()
	for _, answers := range [][]string{{}, {"purchase"}} {
		_, _, err := answering(t, "odometer.reading", `{}`, answers...)
		if fault.Code(err) != "field" || !strings.Contains(err.Error(), record.Missing) {
			t.Errorf("%v", err)
		}
	}
	def, _ := record.NamedType("odometer.reading")
	n := &newDraft{def: def, vehicle: "vehicle/1N4AZ0CP1DC900001", draft: record.Draft{
		Author: "dealer.example/lyon", Captured: "2026-05-04T08:20:11Z", EventTime: "2026-05-04T10:12:00+02:00", Precision: "minute",
		ID: "0197a3f2-79b0-7cc3-98c4-dc0c0c07398f", Origin: "milepost.example/demo/" + strings.Repeat("0a", 20), Type: def.Name, Body: jcs.Make(),
	}}
	_, err := n.complete(nil)
	if form.Where(err) != "body.purpose" || !strings.Contains(fault.Hint(err), "one of delivery, service_in") {
		t.Errorf("%v, %q", err, fault.Hint(err))
	}
	var nobody *asker
	if _, err := nobody.flag("", "--vehicle", "which vehicle? Its VIN"); form.Where(err) != "--vehicle" || fault.Code(err) != "usage" {
		t.Error(err)
	}
	if s, err := nobody.flag("x", "--vehicle", "which vehicle?"); s != "x" || err != nil {
		t.Error(s, err)
	}
}
