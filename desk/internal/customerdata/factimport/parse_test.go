package factimport

import (
	"errors"
	"maps"
	"reflect"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
)

func TestValuesFollowTheFile(t *testing.T) {
	rows, err := readFile("service", []byte("id,date,name,mileage\n1,03/04/2026,A,52300 miles\n2,01/31/2026,B,48.200 km\n"))
	if err != nil {
		t.Fatal(err)
	}
	entries, err := parseRows("service", rows, conventions{})
	if want := map[string]string{"date": "2026-03-04", "mileage": "84169"}; err != nil || !maps.Equal(entries[0].Fields, want) {
		t.Fatalf("got %+v, %v; want %v first", entries, err, want)
	}
	_, err = parseRows("service", rows[:1], conventions{})
	if errs, _ := errors.AsType[form.Errors](err); errs["file"].ID != "form.table.cell" {
		t.Errorf("an ambiguous date gives %v", err)
	}
}

// FuzzFile checks that a file is either refused with a field error, or yields canonical values.
func FuzzFile(f *testing.F) {
	f.Add([]byte("id;date;name;phone;mileage;due;amount\n1;03/02/2027;Zoé;06 39 98 12 34;48 200;31/01/2028;1 289,50 €"))
	f.Add([]byte("id,date,customer,work,amount,currency\n1,3 Feb 2027,7,\"a\nb\",5,chf"))
	f.Add([]byte("id,date,purpose,channels,granted,wording,expires,name\n1,1.2.27,service,email|post,ja,Yes,2028-1-1,A"))
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, kind := range []string{"service", Consents} {
			rows, err := readFile(kind, data)
			var entries []entry
			if err == nil {
				entries, err = parseRows(kind, rows, conventions{currency: "EUR"})
			}
			if _, ok := errors.AsType[form.Errors](err); err != nil && !ok {
				t.Fatalf("unexpected error: %v", err)
			}
			for _, e := range entries {
				if _, err := time.Parse(time.DateOnly, e.Fields["date"]); err != nil {
					t.Error(err)
				}
				if again, _ := parseRow(kind, e.Fields, conventions{}); !reflect.DeepEqual(again.Fields, e.Fields) {
					t.Errorf("%q is parsed again as %q", e.Fields, again.Fields)
				}
			}
		}
	})
}
