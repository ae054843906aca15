package factimport

import (
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
)

func TestParseDay(t *testing.T) {
	for _, test := range []struct {
		text  string
		order DateOrder
		want  string
	}{
		{"2027-04-03T23:30:00-05:00", "", "2027-04-03"}, {"2027/4/3", MonthFirst, "2027-04-03"},
		{"20270403", "", "2027-04-03"}, {"03.04.2027", MonthFirst, "2027-04-03"}, {"April 3, 2031", "", "2031-04-03"},
		{"03/04/2027", DayFirst, "2027-04-03"}, {"04/03/27", MonthFirst, "2027-04-03"}, {"04/04/2027", "", "2027-04-04"},
		{"03/04/2027", "", ""}, {"13/04/2027", MonthFirst, ""}, {"04/13/2027", DayFirst, ""}, {"0001-01-01", "", ""},
		{"2027-04-031", "", ""}, {"today", "", ""}, {"now", "", ""}, {"", "", ""},
	} {
		if got, problem := parseDay(test.text, test.order); got != test.want || problem.IsZero() != (got != "") {
			t.Errorf("%+v: got %q, %v", test, got, problem)
		}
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
