package scalar

import "strings"

// ParseBool reads yes or no, including the words with which spreadsheets in English, French, German and Italian save
// a Boolean cell.
func ParseBool(text string) (value, ok bool) {
	switch strings.ToLower(text) {
	case "yes", "true", "1", "oui", "vrai", "ja", "wahr", "sì", "si", "vero":
		return true, true
	case "no", "false", "0", "non", "faux", "nein", "falsch", "falso":
		return false, true
	}
	return false, false
}

// IsRoundedOff reports whether an identifier is a long number that a spreadsheet has damaged, such as 1.2E+15.
func IsRoundedOff(text string) bool {
	n, err := ReadNumber(text)
	return err == nil && n.Exponent && strings.Contains(text, "+")
}
