package scalar

import (
	"cmp"
	"fmt"
	"strings"
)

var (
	symbolAsMark = pattern{expr: `^(.*\d) ?€ ?(\d\d)$`} // French: 89€50
	dashAsMark   = pattern{expr: `^[^.,]*\d ?[-–]`}     // 89- may be a credit, or 89,- without its comma
	currencyCode = pattern{expr: `^[A-Z]{3}$`}
)

// ReadAmount reads an amount such as "1,312.40", "1 312,40 €", "89€50" or "CHF 89.–". It uses defaultCurrency if the
// text names no currency; pass "" to require one. Credits are negative.
func ReadAmount(text, defaultCurrency string) (Amount, error) {
	text = strings.TrimSpace(text)
	digits, symbol := CutSymbol(symbolAsMark.regexp().ReplaceAllString(text, "${1},${2} €"))
	currency := strings.ToUpper(cmp.Or(symbol, defaultCurrency))
	switch currency {
	case "€":
		currency = "EUR"
	case "£":
		currency = "GBP"
	case "$":
		return Amount{}, fmt.Errorf("%.40q does not specify which dollar: use a currency code, as in 120.50 USD", text)
	}
	if !currencyCode.regexp().MatchString(currency) {
		return Amount{}, fmt.Errorf("%.40q is not an amount with a currency, such as 120.50 EUR", text)
	}
	hundredths, ok := ParseDecimal(digits, 2)
	if !ok || len(text) > maxTextBytes || dashAsMark.regexp().MatchString(text) {
		return Amount{}, fmt.Errorf("%.40q is invalid or ambiguous: write it with two decimals, such as 120.50 EUR", text)
	}
	return Amount{Hundredths: hundredths, Currency: currency}, nil
}

// ParseAmount is ReadAmount for callers that have their own error message.
func ParseAmount(text, defaultCurrency string) (Amount, bool) {
	amount, err := ReadAmount(text, defaultCurrency)
	return amount, err == nil
}

// CutSymbol separates a number from the currency or unit around it. A credit, whether written as (75.00), 75.00-,
// 75.00 CR or -$75.00, is returned with a leading minus. Unrecognised text is returned unchanged.
func CutSymbol(cell string) (digits, symbol string) {
	first, last := strings.IndexAny(cell, "0123456789"), strings.LastIndexAny(cell, "0123456789")
	if first < 0 || first == 0 && last == len(cell)-1 {
		return cell, ""
	}
	before, digits, after := cell[:first], cell[first:last+1], cell[last+1:]
	if rest := strings.TrimRight(before, ".,"); rest != before && !strings.ContainsFunc(rest, IsLetter) {
		before, digits = rest, "0"+before[len(rest):]+digits // add the missing zero to an amount such as $.50
	} else if rest != before {
		return cell, "" // Fr.50 may be fifty francs or half a franc
	}
	if dash := wholeAmount.regexp().FindString(after); dash != "" {
		digits, after = digits+dash[:1]+"00", after[len(dash):]
	}
	sign := ""
	if strings.Contains(before, "(") && strings.Contains(after, ")") {
		before, after = strings.Replace(before, "(", "-", 1), strings.Replace(after, ")", "", 1)
	}
	around := before + " " + after
	if at := creditMark.regexp().FindStringIndex(around); at != nil {
		sign, around = "-", around[:at[0]]+around[at[1]:]
	}
	return sign + digits, strings.TrimSuffix(strings.TrimSpace(around), ".")
}

var (
	wholeAmount = pattern{expr: `^[.,][-–—]+`} // as in 48,- or 48.–
	creditMark  = pattern{expr: `[-−–]|\bCR$`}
)
