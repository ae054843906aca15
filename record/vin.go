package record

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// VIN is an ISO 3779 vehicle identification number: 17 characters from A-Z and 0-9, without I, O and Q. ParseVIN
// returns only well-formed VINs.
type VIN string

// CheckDigit is the result of validating position 9 of a VIN.
type CheckDigit string

// The check digit is compulsory in North America (49 CFR 565.15) and China (GB 16735). A mismatch proves a typing
// error only for those regions.
const (
	CheckOK            CheckDigit = "ok"             // the check digit matches
	CheckBad           CheckDigit = "bad"            // a compulsory check digit does not match
	CheckNotApplicable CheckDigit = "not_applicable" // no match, but a check digit is optional for this VIN
)

const (
	vinLength   = 17
	vinCheckPos = 8 // zero-based index of position 9
)

// ParseVIN accepts exactly 17 characters of [A-HJ-NPR-Z0-9]. It accepts no other spelling, because histories are
// indexed by the exact bytes of the VIN. It does not validate the check digit. Errors have the code vin_form and
// suggest a correction where one is obvious.
func ParseVIN(s string) (VIN, error) {
	if why := vinFlaw(s); why != "" {
		e := fault.New("vin_form", "", fmt.Sprintf("%s is not a VIN: %s", quoteShort(s), why))
		if tidy := tidyVIN(s); tidy != s && vinFlaw(tidy) == "" {
			return "", e.WithHint("write it as " + tidy)
		}
		return "", e.WithHint("a VIN has 17 characters, A-Z without I, O and Q, and 0-9")
	}
	return VIN(s), nil
}

// vinFlaw explains why s is not a valid VIN, or returns "" if it is valid.
func vinFlaw(s string) string {
	for _, r := range s {
		switch {
		case r == 'I' || r == 'O' || r == 'Q':
			return fmt.Sprintf("it contains the letter %c, which no VIN has (1 and 0 look like I and O)", r)
		case r >= 'A' && r <= 'Z' || r >= '0' && r <= '9':
		case r >= 'a' && r <= 'z':
			return "it has lower-case letters"
		case r == ' ' || r == '-':
			return "it has spaces or dashes"
		default:
			return fmt.Sprintf("it contains the character %s", strconv.QuoteRuneToASCII(r))
		}
	}
	if len(s) != vinLength {
		return fmt.Sprintf("it has %d characters, not %d", len(s), vinLength)
	}
	return ""
}

// tidyVIN converts s to upper case and removes spaces and dashes.
func tidyVIN(s string) string {
	if len(s) > 64 {
		return s
	}
	return strings.NewReplacer(" ", "", "-", "").Replace(strings.ToUpper(s))
}

// quoteShort quotes up to 40 bytes of untrusted input in ASCII, so that the input cannot flood a message or reverse
// the text direction.
func quoteShort(s string) string {
	if len(s) > 40 {
		return strconv.QuoteToASCII(s[:40]) + "..."
	}
	return strconv.QuoteToASCII(s)
}

// checked reports whether the check digit is compulsory for the VIN. Under 49 CFR 565.15, this applies to VINs that
// start with 1 to 5, 7F to 7Z, or 70 to 79. Under GB 16735 (China), it applies to VINs that start with L.
func (v VIN) checked() bool {
	switch c, d := v[0], v[1]; {
	case c >= '1' && c <= '5', c == 'L':
		return true
	case c == '7':
		return d >= 'F' && d <= 'Z' || d >= '0' && d <= '9'
	}
	return false
}

// CheckDigit validates position 9 (49 CFR 565.15, tables III to VI; GB 16735 uses the same tables).
func (v VIN) CheckDigit() CheckDigit {
	if len(v) != vinLength {
		return CheckNotApplicable
	}
	switch {
	case v[vinCheckPos] == v.expectedCheck():
		return CheckOK
	case v.checked():
		return CheckBad
	}
	return CheckNotApplicable
}

// expectedCheck computes the check digit: 0 to 9 or X.
func (v VIN) expectedCheck() byte {
	weights := [vinLength]int{8, 7, 6, 5, 4, 3, 2, 10, 0, 9, 8, 7, 6, 5, 4, 3, 2}
	sum := 0
	for i, w := range weights {
		sum += w * vinDigit(v[i])
	}
	if sum%11 == 10 {
		return 'X'
	}
	return byte('0' + sum%11)
}

// vinDigit returns a character's numeric value: digits unchanged, A-H as 1-8, J-R as 1-9 and S-Z as 2-9.
func vinDigit(c byte) int {
	switch {
	case c >= '0' && c <= '9':
		return int(c - '0')
	case c >= 'A' && c <= 'H':
		return int(c-'A') + 1
	case c >= 'J' && c <= 'R':
		return int(c-'J') + 1
	case c >= 'S' && c <= 'Z':
		return int(c-'S') + 2
	}
	return 0
}
