package desktest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/locale"
)

// phraseLength is the number of consecutive words that identifies wording within a longer text.
const phraseLength = 3

var (
	// word excludes abbreviations, numbers, paths and identifiers.
	word = regexp.MustCompile(`^\pL[\pL’'-]*\p{Ll}$`)
	// formatID matches the messages that only format a value: distances and dates.
	formatID = regexp.MustCompile(`^(unit|locale:date)\.`)
)

// vocabulary indexes the catalogues of one language.
type vocabulary struct {
	phrases map[string]string // a message ID for each sequence of up to phraseLength words
	formats map[string]bool   // units and months, which belong to values
}

var vocabularies = func() map[i18n.Language]func() vocabulary {
	all := map[i18n.Language]func() vocabulary{}
	for _, lang := range i18n.Languages {
		all[lang] = sync.OnceValue(func() vocabulary { return readVocabulary(lang) })
	}
	return all
}()

func readVocabulary(lang i18n.Language) vocabulary {
	messages := map[string]string{}
	for _, id := range i18n.IDs() {
		messages[id] = strings.Join(i18n.Templates(id, lang), " / ")
	}
	for id, text := range locale.Language(lang).Section("") {
		messages[localePrefix+id] = text
	}
	v := vocabulary{phrases: map[string]string{}, formats: map[string]bool{}}
	for id, text := range messages {
		for _, run := range wordRuns(text, nil) {
			for i := range run {
				if formatID.MatchString(id) {
					v.formats[run[i]] = true
				}
				for end := i + 1; end <= min(i+phraseLength, len(run)); end++ {
					v.phrases[strings.Join(run[i:end], " ")] = id
				}
			}
		}
	}
	return v
}

// wordRuns returns the sequences of consecutive words in a text, without punctuation.
func wordRuns(text string, ignored map[string]bool) [][]string {
	runs := [][]string{nil}
	for field := range strings.FieldsSeq(text) {
		if field = strings.Trim(field, ".,:;!?()“”„«»"); word.MatchString(field) && !ignored[field] {
			runs[len(runs)-1] = append(runs[len(runs)-1], field)
		} else {
			runs = append(runs, nil)
		}
	}
	return slices.DeleteFunc(runs, func(run []string) bool { return run == nil })
}

// checkValue rejects a literal that is wording or markup. After a redesign, a test would no longer find such a text,
// and a test for its absence could no longer fail.
func checkValue(literal string, lang i18n.Language) error {
	if strings.Contains(literal, `="`) {
		return fmt.Errorf("%q is markup: find the element by its role or label", literal)
	}
	for _, lang := range slices.Compact([]i18n.Language{lang, i18n.English}) {
		v := vocabularies[lang]()
		for _, run := range wordRuns(literal, v.formats) {
			length := min(phraseLength, len(run))
			for i := 0; i+length <= len(run); i++ {
				if id, found := v.phrases[strings.Join(run[i:i+length], " ")]; found {
					return fmt.Errorf("%q is wording, as in the message %s: use Msg, or Verbatim for a value", literal, id)
				}
			}
		}
	}
	return nil
}
