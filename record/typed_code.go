//go:build !js

package record

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// TypedCode converts words to a code: "Brakes / front" becomes brakes_front and "Révision" becomes revision. It
// fails for letters without an ASCII equivalent, because dropping them would change the meaning.
func TypedCode(words string) (code string, ok bool) {
	text, gap, lost := []byte{}, false, markup.MatchString(words)
	for _, c := range plainLetters.Replace(norm.NFKD.String(strings.ToLower(words))) {
		switch {
		case c >= 'a' && c <= 'z' || c >= '0' && c <= '9':
			if gap && len(text) > 0 {
				text = append(text, '_')
			}
			text, gap = append(text, byte(c)), false
		case unicode.Is(unicode.Mn, c): // combining accent
		default:
			gap, lost = true, lost || unicode.IsLetter(c) || unicode.IsNumber(c)
		}
	}
	return string(text), !lost && codeForm.MatchString(string(text))
}

// markup matches HTML tags and entities.
var markup = regexp.MustCompile(`<[A-Za-z/][^>]*>|&#?[A-Za-z0-9]+;`)

// plainLetters transliterates letters that Unicode decomposition leaves unchanged.
var plainLetters = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "đ", "d", "ð", "d", "ł", "l", "þ", "th", "ı", "i")
