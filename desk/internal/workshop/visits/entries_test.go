package visits

import (
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/record"
)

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
	f.Add("job0=a&work0=Oil&line0_0=b&number0_0=5W30&quantity0_0=4,5&unit0_0=LTR&price0_0=14&base=a%3D1&remove=a.b")
	f.Fuzz(func(t *testing.T, query string) {
		values, _ := url.ParseQuery(query)
		edit := ParseEdit(values)
		if value, _, _ := form.ParseMileage(edit.Mileage, "KMT"); value < 0 || value > record.MaxOdometer {
			t.Errorf("mileage %d is out of range", value)
		}
		edit.Currency = "EUR"
		edit.complete(&Visit{})
		merged, m := &Visit{}, merger{by: everything, edit: &edit, base: parseBaseline(edit.Base), sent: baseline{}}
		if m.merge(merged, &merged.Input); len(merged.Jobs) > work.MaxJobs {
			t.Errorf("the order has %d jobs", len(merged.Jobs))
		}
		edit.validate(nil)
		if bill := edit.Bill(); bill.Net.Hundredths > 0 && len(bill.Taxes) < 2 && bill.Gross.Hundredths < bill.Net.Hundredths {
			t.Errorf("the bill overflows: %+v", bill)
		}
		_, prices := edit.workLines()
		for _, price := range prices {
			if job := edit.Done()[price.Line]; job.Price+job.Hours == "" && len(job.FilledLines()) == 0 {
				t.Errorf("line %d has another line's price", price.Line)
			}
		}
	})
}
