package work

import (
	"maps"
	"slices"
	"testing"
)

func TestBill(t *testing.T) {
	oil := []Line{{Name: "Oil", Quantity: "4,5", Price: "14.99"}}
	for name, test := range map[string]struct {
		rate, vat  string
		jobs       []Job
		gross      int64
		incomplete bool
	}{
		"VAT is rounded on the sum": {"", "5,5 %", []Job{{Price: "0.10"}, {Price: "0.10"}}, 21, false},
		"labour is rounded half up": {"80.01", "", []Job{{Hours: ".5"}}, 40_01, false},
		"a credit rounds likewise":  {"", "10", []Job{{Price: "-0.05"}}, -6, false},
		"a fraction of a part":      {"", "0", []Job{{Lines: oil}}, 67_46, false},
		"a job's own rates":         {"80", "20", []Job{{Hours: "1", Rate: "100", VAT: "0"}, {Hours: "1"}}, 196_00, false},
		"labour in the fixed price": {"80", "", []Job{{Hours: "2", Rate: "0", Price: "89"}}, 89_00, false},
		"others' jobs are omitted":  {"", "20", []Job{{Price: "89€50"}, {Price: "9", Pay: "warranty"}}, 107_40, false},
		"a declined job is omitted": {"", "", []Job{{Price: "1"}, {Price: "9", Decision: Decision{Verdict: Declined}}},
			1_00, false},
		"hours without a rate":        {"", "", []Job{{Hours: "4", Price: "300"}}, 300_00, true},
		"a part without a price":      {"80", "", []Job{{Hours: "1", Lines: []Line{{Number: "A"}}}}, 80_00, true},
		"included parts but no price": {"80", "", []Job{{Hours: "1", Part: "Battery"}}, 80_00, true},
		"mixed currencies":            {"", "", []Job{{Price: "1"}, {Price: "1 GBP"}}, 1_00, true},
		"an invalid price":            {"", "", []Job{{Price: "1"}, {Price: "some"}}, 1_00, true},
		"an erased price":             {"", "", []Job{{Price: "1"}, {Work: "Oil", PriceErased: true}}, 1_00, true},
		"an excessive total":          {"999999999", "100", []Job{{Hours: "1000"}}, 0, true},
	} {
		bill := Sheet{Currency: "EUR", Jobs: test.jobs, Rate: test.rate, VAT: test.vat}.Bill()
		if bill.Gross.Hundredths != test.gross || bill.Incomplete != test.incomplete {
			t.Errorf("%s: the total is %d (incomplete: %v), want %d", name, bill.Gross.Hundredths, bill.Incomplete, test.gross)
		}
	}
}

func TestMissingNamesTheFields(t *testing.T) {
	sheet := Sheet{Currency: "EUR", Jobs: []Job{
		{Work: "Priced", Price: "10"}, {}, {Work: "Bare"}, {Work: "Part", Price: "0", Lines: []Line{{}, {Number: "A"}}},
		{Work: "Warranty", Pay: "warranty", Hours: "1", Lines: []Line{{Number: "B"}}},
	}}
	if got, want := slices.Sorted(maps.Keys(sheet.Missing())), []string{"hours4", "price2", "price3_1",
		"vat"}; !slices.Equal(got, want) {
		t.Errorf("the missing fields are %q, want %q", got, want)
	}
}

func TestApprovalCoversOnlyItsAmount(t *testing.T) {
	for price, want := range map[string]Standing{"100": Agreed, "99": Agreed, "100.01": Exceeded, "": Exceeded,
		"90 CHF": Exceeded} {
		sheet := Sheet{Currency: "EUR", VAT: "20", Jobs: []Job{{ID: "a", Work: "Brakes", Price: "100"}}}
		sheet.Decide(sheet.Priced()[0], Approved)
		sheet.Jobs[0].Price = price
		if sheet.Redact(); sheet.Priced()[0].Standing != want || !sheet.Bill().Gross.IsZero() {
			t.Errorf("at %q the job is %+v, want %s without an amount", price, sheet.Priced()[0], want)
		}
	}
}
