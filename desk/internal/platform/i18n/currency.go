package i18n

import (
	"golang.org/x/text/currency"
	"golang.org/x/text/language"
)

// adoptedEuro lists countries whose change of currency is newer than the tables in golang.org/x/text.
var adoptedEuro = map[string]bool{"HR": true, "BG": true}

// CurrencyOf returns the currency of a country given by its ISO 3166 code, or EUR if the country is unknown.
func CurrencyOf(country string) string {
	if region, err := language.ParseRegion(country); err == nil && !adoptedEuro[country] {
		if unit, ok := currency.FromRegion(region); ok {
			return unit.String()
		}
	}
	return "EUR"
}
