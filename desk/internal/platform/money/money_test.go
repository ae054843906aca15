package money

import "testing"

var typedAmounts = map[string]string{ // an empty result means that the input is refused
	"312.40": "312.40 CHF", "1,312.40": "1312.40 CHF", "1.312,40": "1312.40 CHF", "1’312.40": "1312.40 CHF",
	"1 312,40 €": "1312.40 EUR", "89€50": "89.50 EUR", "1 289 € 05": "1289.05 EUR", "89,-": "89.00 CHF",
	"89,– €": "89.00 EUR", "-£5.00": "-5.00 GBP", "-0,5": "-0.50 CHF", "900 usd": "900.00 USD",
	"": "", "a lot": "", "1,234": "", "1.234": "", "89€5": "", "$5": "", "1e9": "", "99999999999999999999": "",
}

func TestParseTyped(t *testing.T) {
	for text, want := range typedAmounts {
		if got, ok := ParseTyped(text, "CHF"); ok != (want != "") || ok && got.String() != want {
			t.Errorf("ParseTyped(%q) = %v, %t; want %q", text, got, ok, want)
		}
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

func TestCurrencyOf(t *testing.T) {
	for country, want := range map[string]string{"FR": "EUR", "GB": "GBP", "CH": "CHF", "HR": "EUR", "": "EUR"} {
		if got := CurrencyOf(country); got != want {
			t.Errorf("CurrencyOf(%q) = %s, want %s", country, got, want)
		}
	}
}

func FuzzParseTyped(f *testing.F) {
	for text := range typedAmounts {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if amount, ok := ParseTyped(text, "EUR"); ok {
			if again, _ := Parse(amount.String()); again != amount {
				t.Errorf("%q is stored as %v, which reads back as %v", text, amount, again)
			}
		}
	})
}
