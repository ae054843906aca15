package scalar

import "fmt"

// Amount is a sum of money, in hundredths like the log's price commitments. The zero value means no amount.
type Amount struct {
	Hundredths int64  `json:"hundredths"`
	Currency   string `json:"currency" doc:"ISO 4217"`
}

// String returns the canonical form used in storage and in commitments, such as "1312.40 EUR".
func (a Amount) String() string { return FormatHundredths(a.Hundredths) + " " + a.Currency }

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

// FormatHundredths formats a number with two decimals and no thousands separators.
func FormatHundredths(n int64) string {
	sign := ""
	if n < 0 {
		sign, n = "-", -n
	}
	return fmt.Sprintf("%s%d.%02d", sign, n/100, n%100)
}
