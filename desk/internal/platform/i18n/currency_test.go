package i18n

import "testing"

func TestCurrencyOf(t *testing.T) {
	for country, want := range map[string]string{"FR": "EUR", "GB": "GBP", "CH": "CHF", "HR": "EUR", "": "EUR"} {
		if got := CurrencyOf(country); got != want {
			t.Errorf("CurrencyOf(%q) = %s, want %s", country, got, want)
		}
	}
}
