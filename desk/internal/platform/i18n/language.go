package i18n

import (
	"golang.org/x/text/language"

	"github.com/milepost-log/milepost/internal/locale"
)

// Language is the ISO 639-1 code of a supported language.
type Language = locale.Language

// The supported languages.
const (
	English          = locale.English
	French  Language = "fr"
	German  Language = "de"
	Italian Language = "it"
)

// Languages lists the supported languages in menu order.
var Languages = locale.Languages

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
