package record

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// lookAlikes maps letters from other scripts to the VIN characters they resemble.
var lookAlikes = map[rune]rune{
	'А': 'A', 'В': 'B', 'Е': 'E', 'К': 'K', 'М': 'M', 'Н': 'H', 'Р': 'P', 'С': 'C', 'Т': 'T', 'У': 'Y', 'Х': 'X', 'Ѕ': 'S', 'Ј': 'J', // Cyrillic
	'Α': 'A', 'Β': 'B', 'Ε': 'E', 'Ζ': 'Z', 'Η': 'H', 'Κ': 'K', 'Μ': 'M', 'Ν': 'N', 'Ρ': 'P', 'Τ': 'T', 'Υ': 'Y', 'Χ': 'X', // Greek
	'О': '0', 'Ο': '0', 'І': '1', 'Ι': '1', // look-alikes of O and I
}

// TypedVIN parses a VIN that a user has typed, pasted or exported. It silently accepts lower case, spaces and
// dashes. It also replaces O, I and look-alike letters from other scripts, and returns a note if it does so. It
// fails with vin_form if the check digit is wrong after these replacements, or if the input contains Q, which could
// mean 0 or 9.
func TypedVIN(s string) (v VIN, note string, err error) {
	if v, err = ParseVIN(s); err == nil || len(s) > 128 {
		return v, "", err
	}
	changed := false
	typed := strings.Map(func(r rune) rune {
		switch {
		case strings.ContainsRune(" \t\u00a0\u202f\u2009\u200b\u2060\ufeff-\u2010\u2011\u2013.*", r):
			return -1
		case r >= 'a' && r <= 'z':
			r -= 'a' - 'A'
		case r >= '！' && r <= '～': // full-width forms of ASCII
			r = r - '！' + '!'
		}
		if r >= 'а' && r <= 'я' { // lower-case Cyrillic
			r -= 'а' - 'А'
		}
		if plain, ok := lookAlikes[r]; ok {
			changed = true
			return plain
		}
		if r == 'O' || r == 'I' {
			changed = true
			return map[rune]rune{'O': '0', 'I': '1'}[r]
		}
		return r
	}, s)
	read, other := ParseVIN(typed)
	if other != nil {
		if strings.ContainsRune(typed, 'Q') {
			return "", "", fault.New("vin_form", "", fmt.Sprintf("%s is not a VIN: it contains the letter Q, which no VIN has", quoteShort(s))).WithHint("it may be a 0 or a 9: compare it with the car")
		}
		return "", "", err
	}
	if !changed {
		return read, "", nil
	}
	if read.CheckDigit() == CheckBad {
		return "", "", fault.New("vin_form", "", fmt.Sprintf("%s is not a VIN, and the similar-looking %s fails its check digit", quoteShort(s), read)).WithHint("compare it with the car, letter by letter")
	}
	return read, fmt.Sprintf("the VIN %s was read as %s", quoteShort(s), read), nil
}

// TypedVehicle returns the subject for a VIN entered by a user, or for a classic vehicle's short/NUMBER. It ignores
// case, spaces and dashes. Unlike TypedVIN, it rejects look-alike letters and suggests the corrected VIN.
func TypedVehicle(s string) (subject string, err error) {
	s = strings.TrimSpace(s)
	if class, number, ok := strings.Cut(s, "/"); ok && strings.EqualFold(class, "short") {
		return ParseVehicle("short/" + strings.ToUpper(strings.ReplaceAll(strings.TrimSpace(number), " ", "")))
	}
	v, note, err := TypedVIN(s)
	if err == nil && note != "" {
		_, err = ParseVIN(s)
		return "", fault.New(fault.Code(err), "", err.Error()).WithHint("write it as " + string(v))
	}
	if err != nil {
		return "", err
	}
	return VehicleSubject(string(v)), nil
}
