package search

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Field identifies the attribute from which a term was derived. Its value is stored.
type Field string

// The searchable fields.
const (
	VIN   Field = "v"
	Plate Field = "p"
	Order Field = "o"
	Name  Field = "n" // a customer's name, or a vehicle's make and model
	Phone Field = "t"
	Email Field = "e"
)

const (
	maxTextBytes = 400 // longer text is truncated, in the index and in queries alike
	minSuffix    = 2   // shortest indexed suffix, in characters
	maxPaired    = 4   // number of words at the start of a name that are indexed in pairs; see pairs
	phoneDigits  = 9   // trailing digits that identify a phone number with or without its country code
)

// transliterate replaces the letters that Unicode does not decompose into a base letter and an accent.
var transliterate = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ı", "i")

// words splits text into normalised words.
func words(text string) []string {
	text = strings.ToLower(norm.NFKD.String(text[:min(len(text), maxTextBytes)]))
	text = strings.Map(func(r rune) rune {
		if unicode.IsMark(r) {
			return -1
		}
		return r
	}, text)
	return strings.FieldsFunc(transliterate.Replace(text), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}

// Normalise reduces text to the form in which it is indexed and compared.
func Normalise(text string) string { return strings.Join(words(text), "") }

// CompactSQL returns an SQL expression that normalises a document's number, which is ASCII with a few separators.
func CompactSQL(expression string) string {
	for _, separator := range " -/._#:" {
		expression = "replace(" + expression + ", '" + string(separator) + "', '')"
	}
	return "lower(" + expression + ")"
}

// Contains reports whether a text is part of a number, however it was typed.
func Contains(value, typed string) bool { return strings.Contains(Normalise(value), Normalise(typed)) }

// Same reports whether a text is a whole number, plate or VIN, however it was typed.
func Same(typed, value string) bool { return value != "" && Normalise(typed) == Normalise(value) }

// NameKey is equal for names that differ only in case, accents, punctuation and the order of their words.
func NameKey(name string) string { return strings.Join(slices.Sorted(slices.Values(words(name))), " ") }

// PhoneKey returns the part of a phone number that its national and international forms share.
// It returns "" if text is not a phone number.
func PhoneKey(text string) string {
	digits := strings.TrimLeft(Normalise(strings.ReplaceAll(text, "(0)", "")), "0")
	if strings.Trim(digits, "0123456789") != "" {
		return ""
	}
	return digits[max(0, len(digits)-phoneDigits):]
}

// terms returns the index terms of a value.
func (f Field) terms(value string) []string {
	var terms []string
	switch f {
	case VIN, Plate, Phone:
		characters := []rune(Normalise(value))
		for i := range max(1, len(characters)-minSuffix+1) {
			terms = append(terms, string(characters[i:]))
		}
	case Email:
		terms = []string{Normalise(value)}
	case Name, Order:
		parts := words(value)
		for i := range parts {
			terms = append(terms, strings.Join(parts[i:], ""))
		}
		if f == Name {
			terms = append(terms, pairs(parts[:min(len(parts), maxPaired)])...)
		}
	}
	slices.Sort(terms)
	return slices.DeleteFunc(slices.Compact(terms), func(term string) bool { return term == "" })
}

// pairs concatenates pairs of words, so that "Martin Jean" finds "Jean Pierre Martin". It skips pairs that already
// appear next to each other in that order.
func pairs(parts []string) (joined []string) {
	for i, first := range parts {
		for j, second := range parts {
			if j != i && j != i+1 {
				joined = append(joined, first+second)
			}
		}
	}
	return joined
}
