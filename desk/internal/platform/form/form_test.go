package form

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

func TestValidate(t *testing.T) {
	spec := Spec{Fields: []Field{
		{Name: "name", Kind: Text, Required: true},
		{Name: "photo", Kind: File, Required: true},
		{Name: "letter", Kind: TextArea},
	}}
	longest := strings.Repeat("é", MaxTextArea)
	if err := spec.Validate(url.Values{"name": {"Ada"}, "letter": {longest}}, []string{"photo"}).Err(); err != nil {
		t.Errorf("valid form: %v", err)
	}
	errs := spec.Validate(url.Values{"name": {" "}, "photo": {"not a file"}, "letter": {longest + "x"}}, nil)
	if len(errs) != 3 || fault.Code(errs) != "field" {
		t.Errorf("invalid form: %v", errs)
	}
}

func TestSubmittedValuesOverrideInitialOnes(t *testing.T) {
	view := View{Spec: Spec{Fields: []Field{
		{Name: "name", Kind: Text, Value: "initial"},
		{Name: "agree", Kind: Checkboxes, Value: "initial"},
	}}}
	for _, want := range []string{"initial", ""} {
		for _, row := range view.Rows() {
			if control := row.Controls[0]; control.Value != want {
				t.Errorf("%s = %q, want %q", control.Name, control.Value, want)
			}
		}
		view.Values = url.Values{"name": {""}}
	}
}

func TestInlineFieldsFormRowsOfThree(t *testing.T) {
	fields := append(slices.Repeat([]Field{{Inline: true}}, 4), Field{})
	rows := View{Spec: Spec{Fields: fields}}.Rows()
	if len(rows) != 3 || len(rows[0].Controls) != 3 || rows[0].LastInline || !rows[1].LastInline || rows[2].Inline {
		t.Errorf("rows = %+v", rows)
	}
}

func TestParseMileage(t *testing.T) {
	for _, typed := range []string{"84210", "84,210", "84.210", "84 210", "84\u202f210", "84'210", "84.210 km"} {
		if value, unit, ok := ParseMileage(typed, "KMT"); !ok || value != 84210 || unit != "KMT" {
			t.Errorf("%q is %d %s", typed, value, unit)
		}
	}
	if _, unit, _ := ParseMileage("52300 mi", "KMT"); unit != "SMI" {
		t.Errorf("a typed unit was read as %s", unit)
	}
	for _, typed := range []string{"", "-1", "84.21", "1e5", "99999999999999999999"} {
		if value, _, ok := ParseMileage(typed, "KMT"); ok {
			t.Errorf("%q was accepted as %d", typed, value)
		}
	}
}
