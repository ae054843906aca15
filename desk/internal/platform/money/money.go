package money

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/record/importer"
)

// Amount is a sum of money. The zero value means no amount.
type Amount struct {
	Hundredths int64  `json:"hundredths"`
	Currency   string `json:"currency"` // ISO 4217 code
}

const (
	maxHundredths = 1e15
	maxTextBytes  = 64
)

// String returns the canonical form used in storage and in commitments, such as "1312.40 EUR".
func (a Amount) String() string {
	sign, n := "", a.Hundredths
	if n < 0 {
		sign, n = "-", -n
	}
	return fmt.Sprintf("%s%d.%02d %s", sign, n/100, n%100, a.Currency)
}

// IsZero reports whether a is the zero value. 0.00 EUR is not the zero value.
func (a Amount) IsZero() bool { return a == Amount{} }

// Add returns the sum of two amounts. It fails if their currencies differ.
func (a Amount) Add(b Amount) (sum Amount, ok bool) {
	switch {
	case a.IsZero():
		return b, true
	case b.IsZero():
		return a, true
	case a.Currency != b.Currency:
		return Amount{}, false
	}
	return Amount{Hundredths: a.Hundredths + b.Hundredths, Currency: a.Currency}, true
}

// Parse reads an amount that names its currency, such as "312.40 EUR" or "€900".
func Parse(text string) (amount Amount, ok bool) {
	if len(text) > maxTextBytes {
		return Amount{}, false
	}
	canonical, err := importer.ParseAmount(text)
	if err != nil {
		return Amount{}, false
	}
	number, currency, _ := strings.Cut(canonical, " ")
	n, err := strconv.ParseInt(strings.Replace(number, ".", "", 1), 10, 64)
	if err != nil || n <= -maxHundredths || n >= maxHundredths {
		return Amount{}, false
	}
	return Amount{Hundredths: n, Currency: currency}, true
}

var (
	symbolAsSeparator = regexp.MustCompile(`^(.*\d) ?€ ?(\d\d)$`) // French: 89€50
	dashForCents      = regexp.MustCompile(`(\d[.,])[-–]+`)       // German and Swiss: 89,- or 89.–
	signBeforeSymbol  = regexp.MustCompile(`^-([€£])`)            // English: -£5.00
)

// ParseTyped reads an amount as people type it in any of the desk's languages: "1,312.40", "1 312,40 €", "89€50" or
// "89,-". It uses defaultCurrency if the text names none. Discounts are negative.
func ParseTyped(text, defaultCurrency string) (amount Amount, ok bool) {
	text = strings.TrimSpace(text)
	if len(text) > maxTextBytes {
		return Amount{}, false
	}
	text = symbolAsSeparator.ReplaceAllString(text, "${1},${2} €")
	text = dashForCents.ReplaceAllString(text, "${1}00")
	text = signBeforeSymbol.ReplaceAllString(text, "${1}-")
	if amount, ok := Parse(text); ok {
		return amount, true
	}
	return Parse(text + " " + defaultCurrency)
}
