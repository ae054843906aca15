package privacy

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
)

var (
	email = regexp.MustCompile(`[\pL\d._+-]+@[\pL\d-]+\.\pL{2,}`)
	title = regexp.MustCompile(`\b(Mr|Mrs|Ms|Miss|Mme|Mlle|Monsieur|Madame|Herrn?|Frau|Sig\.ra|Sig|Signora?)\.? \p{Lu}\pL+`)
	phone = regexp.MustCompile(`(?:^|[^\pL\d-])(` + strings.Join([]string{
		`\+\d(?:[ ()./-]{0,2}\d){7,14}`,     // international
		`00?[1-9](?:[ ()./-]{0,3}\d){8,12}`, // national, with a trunk prefix
		`[2-9]\d\d\)?[ .-]\d{3}[ .-]?\d{4}`, // North American, and Italian mobile
	}, "|") + `)(?:$|[^\pL\d])`)

	// date matches dates such as 01.02.2027. A date followed by a number could otherwise be mistaken for a phone
	// number.
	date = regexp.MustCompile(`\b\d\d?[./-]\d\d?[./-](19|20)\d\d\b`)
)

// Check returns an error message if the text contains contact details, and the zero message otherwise. The remaining
// arguments are further details to look for, such as the customer's name, phone number or plate. Empty arguments are
// ignored.
func Check(text string, known ...string) i18n.Message {
	if match := phone.FindStringSubmatch(date.ReplaceAllString(text, ";")); match != nil {
		return found(match[1])
	}
	return CheckIdentifier(text, known...)
}

// CheckIdentifier is like Check, but accepts text that merely resembles a phone number. Use it for part, order and
// version numbers.
func CheckIdentifier(text string, known ...string) i18n.Message {
	if match := cmp.Or(email.FindString(text), title.FindString(text)); match != "" {
		return found(match)
	}
	for _, detail := range known {
		if ContainsWords(text, detail) {
			return found(detail)
		}
	}
	return i18n.Message{}
}

func found(detail string) i18n.Message { return i18n.M("privacy.contact_details", "text", detail) }

// ContainsWords reports whether consecutive words of text spell detail, ignoring case, accents and punctuation.
func ContainsWords(text, detail string) bool {
	const minLength = 4 // shorter details match by chance
	if detail = search.Normalise(detail); len(detail) < minLength {
		return false
	}
	var words []string
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) }) {
		if word = search.Normalise(word); word != "" {
			words = append(words, word)
		}
	}
	for start := range words {
		rest, matches := detail, true
		for i := start; matches && i < len(words); i++ {
			if rest, matches = strings.CutPrefix(rest, words[i]); rest == "" {
				return true
			}
		}
	}
	return false
}
