package visits

import (
	"testing"
)

func TestBill(t *testing.T) {
	for name, test := range map[string]struct {
		rate, vat string
		lines     []Line
		gross     int64
	}{
		"VAT is rounded on the sum": {"", "5,5 %", []Line{{Price: "0.10"}, {Price: "0.10"}}, 21},
		"labour is rounded half up": {"80.01", "", []Line{{Hours: ".5"}}, 40_01},
		"a credit rounds likewise":  {"", "10", []Line{{Price: "-0.05"}}, -6},
		"others' lines are omitted": {"", "20", []Line{{Price: "89€50"}, {Price: "9", Pay: "warranty"}}, 107_40},
		"mixed currencies":          {"", "", []Line{{Price: "1"}, {Price: "1 GBP"}}, 0},
		"an invalid price":          {"", "", []Line{{Price: "1"}, {Price: "some"}}, 0},
		"an invalid VAT rate":       {"", "200", []Line{{Price: "1"}}, 0},
		"an erased price":           {"", "", []Line{{Price: "1"}, {Work: "Oil", PriceErased: true}}, 0},
		"an excessive total":        {"999999999", "100", []Line{{Hours: "1000"}}, 0},
	} {
		in := Input{Currency: "EUR", Lines: test.lines, Details: Details{Rate: test.rate, VAT: test.vat}}
		if got := in.Bill().Gross.Hundredths; got != test.gross {
			t.Errorf("%s: the total is %d, want %d", name, got, test.gross)
		}
	}
}
