package importer

import (
	"fmt"
	"regexp"
	"strings"
)

var amountForm = regexp.MustCompile(`^(?:([A-Za-z]{3}|[€£$])[ \x{a0}]*)?(-?[0-9][0-9., '’\x{a0}\x{202f}]*?)[ \x{a0}]*([A-Za-z]{3}|[€£])?$`)

// ParseAmount converts an amount that a user entered, such as "120,50 EUR" or "€120.5", to the canonical form
// "120.50 EUR" that openings use.
func ParseAmount(s string) (string, error) {
	m := amountForm.FindStringSubmatch(strings.TrimSpace(s))
	if m == nil || (m[1] == "") == (m[3] == "") {
		return "", fmt.Errorf("%.40q is not an amount with a currency, such as 120.50 EUR", s)
	}
	currency := strings.ToUpper(m[1] + m[3])
	switch currency {
	case "€":
		currency = "EUR"
	case "£":
		currency = "GBP"
	case "$":
		return "", fmt.Errorf("%.40q does not specify which dollar: use a currency code, as in 120.50 USD", s)
	}
	n, err := (&numbers{}).hundredths(m[2])
	if err != nil {
		return "", fmt.Errorf("%.40q is invalid or ambiguous: write it with two decimals, such as 120.50 EUR", s)
	}
	return formatHundredths(n) + " " + currency, nil
}

// formatHundredths formats an amount with two decimals.
func formatHundredths(n int64) string {
	sign := ""
	if n < 0 {
		sign, n = "-", -n
	}
	return fmt.Sprintf("%s%d.%02d", sign, n/100, n%100)
}
