package scalar

import (
	"errors"
	"testing"
	"time"
)

var distances = map[string]Distance{
	"84210": {84_210, ""}, " 84.210 KM": {84_210, "KMT"}, "84'210": {84_210, ""}, "84, 210": {84_210, ""},
	"084,210": {84_210, ""}, "48.200,00": {48_200, ""}, "84210.": {84_210, ""}, "1,23,456": {123_456, ""}, "0": {},
	"52 300mi": {52_300, "SMI"}, "52300 miles": {52_300, "SMI"}, "52.300 Meilen": {52_300, "SMI"},
}

func TestParseDistance(t *testing.T) {
	for text, want := range distances {
		if got, ok := ParseDistance(text); !ok || got != want {
			t.Errorf("%q: got %v, %t; want %v", text, got, ok, want)
		}
	}
	for _, text := range []string{
		"", "km", "-5", "+5", "84210.5", "8421.000", "84,21", "1e5", "12345678", "84 210 m", "0.500", ".500", "1,234.567",
	} {
		if got, ok := ParseDistance(text); ok {
			t.Errorf("%q was accepted as %v", text, got)
		}
	}
}

func TestMilesSurviveConversion(t *testing.T) {
	for miles := int64(0); miles < 200_000; miles += 7 {
		km := Distance{miles, "SMI"}.In("KMT")
		if back := (Distance{km, "KMT"}).In("SMI"); back != miles {
			t.Fatalf("%d mi is %d km, which is %d mi", miles, km, back)
		}
	}
	if km := (Distance{100_000, "SMI"}).In("KMT"); km != 160_934 {
		t.Errorf("100,000 mi is %d km", km)
	}
}

func TestParseDecimal(t *testing.T) {
	const refused = -1
	for _, test := range []struct {
		text   string
		places int
		want   int64
	}{
		{"1,5", 2, 150}, {".5", 2, 50}, {"+12.", 1, 120}, {"-1 200.25", 2, -120_025}, {"12.480", 3, 12_480},
		{"1.250", 2, refused}, {"1.000", 0, refused}, {"1.5", 0, refused}, {"1e2", 0, refused}, {".", 2, refused},
	} {
		if got, ok := ParseDecimal(test.text, test.places); ok != (test.want != refused) || ok && got != test.want {
			t.Errorf("%+v: got %d, %t", test, got, ok)
		}
	}
}

var amounts = map[string]string{ // an empty result means that the text is refused
	"312.40": "312.40 CHF", "1,312.40": "1312.40 CHF", "1.312,40": "1312.40 CHF", "1’312.40": "1312.40 CHF",
	"1 312,40 €": "1312.40 EUR", "89€50": "89.50 EUR", "1 289 € 05": "1289.05 EUR", "89,-": "89.00 CHF",
	"89,– €": "89.00 EUR", "-£5.00": "-5.00 GBP", "-0,5": "-0.50 CHF", "900 usd": "900.00 USD",
	"(75.00)": "-75.00 CHF", "75,00-": "-75.00 CHF", "EUR-5": "-5.00 EUR",
	"": "", "a lot": "", "1,234": "", "1.234": "", "89€5": "", "$5": "", "1e9": "", "99999999999999999999": "",
	"89-": "", "10-20": "", "EUR 5 EUR": "", "--5": "",
}

func TestParseAmount(t *testing.T) {
	for text, want := range amounts {
		if got, ok := ParseAmount(text, "CHF"); ok != (want != "") || ok && got.String() != want {
			t.Errorf("%q: got %v, %t; want %q", text, got, ok, want)
		}
	}
	if got, ok := ParseAmount("312.40", ""); ok {
		t.Errorf("an amount without a currency was accepted as %v", got)
	}
}

func TestAdd(t *testing.T) {
	euros := Amount{150, "EUR"}
	sum, _ := Amount{}.Add(euros)
	if sum, ok := sum.Add(euros); !ok || sum != (Amount{300, "EUR"}) {
		t.Errorf("sum = %v, %t", sum, ok)
	}
	if sum, ok := euros.Add(Amount{1, "GBP"}); ok {
		t.Errorf("added two currencies: %v", sum)
	}
}

var days = []struct {
	text  string
	order Order
	want  string
}{
	{"31/01/2026", UnknownOrder, "2026-01-31"}, {"01/31/26", UnknownOrder, "2026-01-31"},
	{"20260131", UnknownOrder, "2026-01-31"}, {"31. 1. 2026 10:15 Uhr", UnknownOrder, "2026-01-31"},
	{"2027-04-03T23:30:00-05:00", UnknownOrder, "2027-04-03"}, {"2027/4/3", MonthFirst, "2027-04-03"},
	{"03.04.2027", MonthFirst, "2027-04-03"}, {"April 3, 2031", UnknownOrder, "2031-04-03"},
	{"03/04/2027", DayFirst, "2027-04-03"}, {"04/03/27", MonthFirst, "2027-04-03"},
	{"04/04/2027", UnknownOrder, "2027-04-04"}, {"3 févr. 2027", UnknownOrder, "2027-02-03"},
	{"03/04/2027", UnknownOrder, ""}, {"13/04/2027", MonthFirst, ""}, {"04/13/2027", DayFirst, ""},
	{"0001-01-01", UnknownOrder, ""}, {"2027-04-031", UnknownOrder, ""}, {"2027-02-29", UnknownOrder, ""},
	{"46053", UnknownOrder, ""}, {"today", UnknownOrder, ""}, {"", UnknownOrder, ""},
}

func TestParseDay(t *testing.T) {
	for _, test := range days {
		if got, err := ParseDay(test.text, test.order); got != test.want || (err == nil) != (got != "") {
			t.Errorf("%+v: got %q, %v", test, got, err)
		}
	}
	if _, err := ParseDay("03/04/2027", UnknownOrder); !errors.Is(err, ErrDateOrder) {
		t.Errorf("an ambiguous date gives %v", err)
	}
}

func TestInferOrder(t *testing.T) {
	for evidence, want := range map[string]Order{
		"31/01/2027": DayFirst, "01/31/2027": MonthFirst, "31.01.2027": UnknownOrder, "2027-01-31": UnknownOrder,
	} {
		if got := InferOrder([]string{"03/04/2027", "", evidence}); got != want {
			t.Errorf("%s: got order %d, want %d", evidence, got, want)
		}
	}
}

func TestSpreadsheetCells(t *testing.T) {
	for text, want := range map[string][2]bool{"WAHR": {true, true}, "non": {false, true}, "maybe": {}, "": {}} {
		if value, ok := ParseBool(text); [2]bool{value, ok} != want {
			t.Errorf("ParseBool(%q) = %t, %t", text, value, ok)
		}
	}
	for text, want := range map[string]bool{"1.2E+15": true, "7,7114e+9": true, "1E15": false, "7711": false} {
		if IsRoundedOff(text) != want {
			t.Errorf("IsRoundedOff(%q) = %t", text, !want)
		}
	}
}

// Whatever is accepted has a canonical form that reads back unchanged.
func FuzzParse(f *testing.F) {
	for text := range amounts {
		f.Add(text)
	}
	for text := range distances {
		f.Add(text)
	}
	for _, test := range days {
		f.Add(test.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if amount, ok := ParseAmount(text, "EUR"); ok {
			if again, _ := ParseAmount(amount.String(), ""); again != amount {
				t.Errorf("%q is stored as %v, which reads back as %v", text, amount, again)
			}
		}
		if day, err := ParseDay(text, UnknownOrder); err == nil {
			if _, err := time.Parse(time.DateOnly, day); err != nil || NormaliseDay(day) != day {
				t.Errorf("%q is stored as %q: %v", text, day, err)
			}
		}
		if d, ok := ParseDistance(text); ok && (d.Value < 0 || d.Value > MaxDistance) {
			t.Errorf("%q is read as %v", text, d)
		}
	})
}
