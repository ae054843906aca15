package importer

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/currency"

	"github.com/milepost-log/milepost/internal/scalar"
)

// currencySymbols maps each upper-case symbol to the currencies that use it.
var currencySymbols = map[string][]string{
	"$": {"USD", "CAD", "AUD", "NZD", "MXN", "SGD", "HKD", "TWD", "ARS", "CLP", "COP", "UYU"},
	"€": {"EUR"}, "EURO": {"EUR"}, "£": {"GBP", "EGP", "GIP"}, "¥": {"JPY", "CNY"}, "円": {"JPY"}, "元": {"CNY"},
	"US$": {"USD"}, "C$": {"CAD"}, "CA$": {"CAD"}, "A$": {"AUD"}, "AU$": {"AUD"}, "NZ$": {"NZD"}, "MX$": {"MXN"},
	"S$": {"SGD"}, "HK$": {"HKD"}, "R$": {"BRL"}, "R": {"ZAR"}, "RM": {"MYR"}, "RP": {"IDR"}, "RS": {"INR", "PKR", "LKR"},
	"KR": {"SEK", "NOK", "DKK", "ISK"}, "FR": {"CHF"}, "SFR": {"CHF"}, "ZŁ": {"PLN"}, "KČ": {"CZK"}, "FT": {"HUF"},
	"LEI": {"RON"}, "TL": {"TRY"}, "₺": {"TRY"}, "₹": {"INR"}, "₽": {"RUB"}, "₴": {"UAH"}, "₩": {"KRW"}, "₪": {"ILS"},
	"฿": {"THB"}, "₱": {"PHP"},
}

// currencyInName finds the currency in a column name. It omits currency codes that are also ordinary words.
var currencyInName = regexp.MustCompile(
	`(R|US|C|A|NZ)?\$|[€£¥]|\b(?i:EUR|USD|GBP|CHF|CAD|AUD|NZD|JPY|SEK|NOK|DKK|PLN|CZK|HUF|BRL|MXN|INR|ZAR)\b`)

// isCurrency reports whether symbol is a currency symbol or an ISO 4217 code.
func isCurrency(symbol string) bool {
	_, err := currency.ParseISO(symbol)
	return err == nil || currencySymbols[strings.ToUpper(symbol)] != nil
}

// symbolMatches reports whether a symbol or code can denote the currency with the given code. An empty symbol
// matches every currency.
func symbolMatches(symbol, code string) bool {
	symbol = strings.ToUpper(symbol)
	return symbol == "" || symbol == code || slices.Contains(currencySymbols[symbol], code)
}

// amount parses a cost and returns it in hundredths. The currency symbol is checked separately, by checkCurrency.
func (f *numbers) amount(cell string) (int64, error) {
	digits, symbol := scalar.CutSymbol(cell)
	if symbol != "" && !isCurrency(symbol) {
		return 0, fmt.Errorf("%.40q is not an amount", cell)
	}
	// Currencies that use these symbols never have three decimals, so the comma in $1,310 is a thousands separator.
	if n, err := scalar.ReadNumber(digits); err == nil && n.Ambiguous && n.Mark == ',' && f.decimal() == 0 &&
		strings.ContainsAny(symbol, "$£¥₹") {
		digits = strings.Replace(digits, ",", "", 1)
	}
	return f.hundredths(digits)
}
