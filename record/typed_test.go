package record

import (
	"testing"

	"github.com/milepost-log/milepost/record/jcs"
)

// Unambiguous user input is normalised. Anything else is left for validation to reject.
func TestTypedFields(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ typ, field, text, want string }{
		{"odometer.reading/1", "unit", "km", `"KMT"`}, {"odometer.reading/1", "unit", "Miles", `"SMI"`}, {"odometer.reading/1", "unit", "kmt", `"KMT"`},
		{"odometer.reading/1", "unit", "leagues", `"leagues"`},
		{"odometer.reading/1", "value", "42,010", "42010"}, {"odometer.reading/1", "value", "42.010", "42010"}, {"odometer.reading/1", "value", "42 010", "42010"},
		{"odometer.reading/1", "value", "1'042'010", "1042010"}, {"odometer.reading/1", "value", "42010.0", "42010"}, {"odometer.reading/1", "value", "42010", "42010"},
		{"odometer.reading/1", "purpose", "Service in", `"service_in"`}, {"odometer.reading/1", "confirmed", "sentinel,late", `["sentinel","late"]`},
		{"part.order/1", "quantity", "1 000", "1000"},
		{"vehicle.created/1", "first_registration", "31/01/2026", `"2026-01-31"`},
		{"vehicle.created/1", "first_registration", "03/04/2026", `"03/04/2026"`},
		{"service.visit/1", "odometer_work", "No", "false"}, {"service.visit/1", "odometer_work", "true", "true"},
		{"service.visit/1", "lines", `[{"pay":"Customer","work_type":"Oil"}]`, `[{"pay":"customer","work_type":"oil"}]`},
		{"service.visit/1", "lines", `[{"pay":"customer","work_type":"Révision (grande)"}]`, `[{"pay":"customer","work_type":"revision_grande"}]`},
		{"service.visit/1", "lines", `[{"pay":"customer","work_type":"机油"}]`, `[{"pay":"customer","work_type":"机油"}]`},
		{"record.reattributed/1", "to_vehicle", "vf1 sample9e 000021", `"VF1SAMPLE9E000021"`},
		{"vehicle.created/1", "country", "fr", `"FR"`}, {"vehicle.created/1", "make", "nissan", `"nissan"`},
	} {
		v, err := Lookup(c.typ).Value(c.field, c.text)
		if err != nil || string(v.Bytes()) != c.want {
			t.Errorf("%s %s=%s: %s, %v, want %s", c.typ, c.field, c.text, v.Bytes(), err, c.want)
		}
	}
	for field, texts := range map[string][]string{
		"value": {"42,01", "42,0100", "4.2010", "42,010.5", "1,042.010", "x", "", "-5,000", ",010"},
	} {
		for _, text := range texts {
			if v, err := Lookup("odometer.reading/1").Value(field, text); err == nil && v.Kind == jcs.Number(0).Kind {
				t.Errorf("%s=%q is %s", field, text, v.Bytes())
			}
		}
	}
	// A quantity of 1,500 is ambiguous, because the comma may be a decimal mark.
	if v, err := Lookup("part.order/1").Value("quantity", "1,500"); err == nil {
		t.Errorf("%s", v.Bytes())
	}
	body, err := jcs.Read([]byte(`{"value":"42,010","unit":"km","purpose":"service_in","result":"read","source":"visual","precision":"exact","more":1}`))
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"more":1,"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":42010}`
	if got := string(Lookup("odometer.reading/1").Typed(body).Bytes()); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	// A unit suffix is used unless it conflicts with the unit field.
	for text, want := range map[string]string{
		`{"value":"42,010 km"}`: `{"unit":"KMT","value":42010}`, `{"unit":"km","value":"42 010km"}`: `{"unit":"KMT","value":42010}`,
		`{"unit":"mi","value":"42,010 km"}`: `{"unit":"SMI","value":"42,010 km"}`, `{"value":"42,01 km"}`: `{"value":"42,01 km"}`, `{"value":"km"}`: `{"value":"km"}`,
	} {
		body, err := jcs.Read([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := string(Lookup("odometer.reading/1").Typed(body).Bytes()); got != want {
			t.Errorf("%s is %s, want %s", text, got, want)
		}
	}
}
