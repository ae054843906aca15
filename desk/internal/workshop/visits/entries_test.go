package visits

import (
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/record"
)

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

func TestClassifyWork(t *testing.T) {
	for description, want := range map[string]string{
		"Oil change": "oil", "Vidange moteur": "oil", "Ölwechsel": "oil", "Freni anteriori": "brakes",
		"Ignition coil": "other", "Spoiler": "spoiler",
	} {
		if got, _ := classifyWork(description); got != want {
			t.Errorf("%q is %s, want %s", description, got, want)
		}
	}
}

func TestEntryErrorReason(t *testing.T) {
	for entered, want := range map[int64]string{
		842100: "extra_digit", 8421: "missing_digit", 48210: "transposed", 84710: "digit_typo",
	} {
		if got := EntryErrorReason(entered, 84210); got != want {
			t.Errorf("%d is %s, want %s", entered, got, want)
		}
	}
}

func FuzzCheckInForm(f *testing.F) {
	f.Add("km=84,210&work0=Oil&part0=4.5+l+oil,+0+x+filter&price0=89%E2%82%AC50&work1=&price1=x")
	f.Add("work0=Oil&hours0=1,5&rate=80&vat=5,5&op=A&odometer=reset&km_after=0")
	f.Fuzz(func(t *testing.T, query string) {
		values, _ := url.ParseQuery(query)
		edit := ParseEdit(values)
		if value, _, _ := ParseMileage(edit.Mileage, "KMT"); value < 0 || value > record.MaxOdometer {
			t.Errorf("mileage %d is out of range", value)
		}
		edit.Currency = "EUR"
		edit.validate(nil)
		if bill := edit.Bill(); bill.Net.Hundredths > 0 && bill.Gross.Hundredths < bill.Net.Hundredths {
			t.Errorf("the bill overflows: %+v", bill)
		}
		_, prices := edit.workLines()
		for _, price := range prices {
			if line := edit.FilledLines()[price.Line]; line.Price+line.Hours == "" {
				t.Errorf("line %d has another line's price", price.Line)
			}
		}
	})
}
