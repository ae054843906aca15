package i18n

import (
	"slices"

	"golang.org/x/text/language"
)

// Language is the ISO 639-1 code of a supported language.
type Language string

// The supported languages.
const (
	English Language = "en"
	French  Language = "fr"
	German  Language = "de"
	Italian Language = "it"
)

// Languages lists the supported languages in menu order.
var Languages = []Language{English, French, German, Italian}

// Supported reports whether the catalogue has this language.
func (l Language) Supported() bool { return slices.Contains(Languages, l) }

// Name returns the native name of the language, such as "Deutsch".
func (l Language) Name() string { return locales[l].name }

const maxAcceptLanguageBytes = 512

// Negotiate returns the most preferred supported language in an Accept-Language header, or English.
func Negotiate(acceptLanguage string) Language {
	if len(acceptLanguage) > maxAcceptLanguageBytes {
		return English
	}
	tags, _, err := language.ParseAcceptLanguage(acceptLanguage)
	if err != nil {
		return English
	}
	for _, tag := range tags {
		base, _ := tag.Base()
		if candidate := Language(base.String()); candidate.Supported() {
			return candidate
		}
	}
	return English
}
