package auth

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/trustelem/zxcvbn/frequency"
	"golang.org/x/text/unicode/norm"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Limits on the length of a password, in characters. The minimum assumes that a password is always used together
// with a one-time code.
const (
	MinPasswordLength = 10
	maxPasswordLength = 256
)

// localWords supplements zxcvbn's English word lists with motor-trade terms and words from the desk's other
// languages.
var localWords = strings.Fields(`milepost desk garage workshop atelier werkstatt officina
	motdepasse bonjour bienvenue jetaime administrateur passwort kennwort willkommen geheim hallo ichliebedich
	parolachiave benvenuto buongiorno tiamo amministratore admin administrator changeme correcthorsebatterystaple`)

// sequences are the digits, the alphabet, and the rows and columns of common keyboard layouts.
var sequences = []string{
	"012345678901234567890", "abcdefghijklmnopqrstuvwxyz",
	"qwertyuiopasdfghjklzxcvbnm", "qwertzuiopasdfghjklyxcvbnm", "azertyuiopqsdfghjklmwxcvbn",
	"1q2w3e4r5t6y7u8i9o0p", "1qaz2wsx3edc4rfv5tgb", "qazwsxedcrfvtgb",
}

var lookalikes = strings.NewReplacer("@", "a", "4", "a", "3", "e", "1", "i", "0", "o", "$", "s", "5", "s", "7", "t")

// checkPassword returns the reason why a new password is unacceptable, or the zero message. The related argument
// lists words that an attacker would try, such as the names of the user and the company.
func checkPassword(password string, related ...string) i18n.Message {
	password = norm.NFKC.String(password)
	switch length := utf8.RuneCountInString(password); {
	case length < MinPasswordLength:
		return i18n.M("auth.password.short", "limit", MinPasswordLength)
	case length > maxPasswordLength:
		return i18n.M("auth.password.long", "limit", maxPasswordLength)
	case isGuessable(strings.ToLower(password), related):
		return i18n.M("auth.password.common")
	}
	return i18n.Message{}
}

// isGuessable reports whether a password consists of a single blocklisted word or sequence. It also recognises the
// word if it is repeated, written with look-alike characters, or surrounded by digits and punctuation.
func isGuessable(password string, related []string) bool {
	if utf8.RuneCountInString(repeatedUnit(password)) < MinPasswordLength {
		return true
	}
	blocked := slices.Clone(localWords)
	for _, text := range related {
		parts := words(strings.ToLower(norm.NFKC.String(text)))
		blocked = append(append(blocked, parts...), strings.Join(parts, ""))
	}
	stem := strings.TrimFunc(password, func(r rune) bool { return !unicode.IsLetter(r) })
	for _, variant := range []string{password, stem, lookalikes.Replace(stem)} {
		joined := strings.Join(words(variant), "")
		for _, word := range []string{joined, repeatedUnit(joined)} {
			if word != "" && (slices.Contains(blocked, word) || isSequence(word) || isListed(word)) {
				return true
			}
		}
	}
	return isListed(password)
}

func words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// repeatedUnit returns the shortest string of which the text is a repetition, such as "ab" for "ababab". If the text
// is not a repetition, it is returned unchanged.
func repeatedUnit(text string) string {
	for size := 1; size <= len(text)/2; size++ {
		if strings.HasPrefix(text, text[size:]) {
			return text[:size]
		}
	}
	return text
}

func isSequence(word string) bool {
	reversed := []rune(word)
	slices.Reverse(reversed)
	return slices.ContainsFunc(sequences, func(sequence string) bool {
		return strings.Contains(sequence, word) || strings.Contains(sequence, string(reversed))
	})
}

// isListed searches zxcvbn's lists of leaked passwords, English words and names.
func isListed(word string) bool {
	for _, list := range frequency.FrequencyLists {
		if slices.Contains(list, word) {
			return true
		}
	}
	return false
}
