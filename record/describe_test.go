package record

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record/jcs"
)

// variants returns the bodies that differ from a valid body in one top-level code or flag.
func variants(def *Type, body jcs.Value) (all []jcs.Value) {
	for _, field := range def.Body {
		switch kind := field.Kind.(type) {
		case Enum:
			for _, code := range kind {
				all = append(all, body.With(field.Name, jcs.Text(code)))
			}
		case YesNo:
			all = append(all, body.With(field.Name, jcs.Boolean(true)), body.With(field.Name, jcs.Boolean(false)))
		}
	}
	return all
}

// Two records that read differently in English must read differently in every language, with as many details.
func TestEveryLanguageCarriesTheSameFacts(t *testing.T) {
	t.Parallel()
	for _, def := range Types() {
		if def.Governed() {
			continue
		}
		example := examples[def.Name]
		bodies := slices.Concat([]jcs.Value{example.body}, example.also, variants(def, example.body))
		for _, lang := range locale.Languages {
			englishOf := map[string]Description{}
			for _, body := range bodies {
				english, got := def.Describe(body, "en"), def.Describe(body, string(lang))
				text := strings.Join(append(got.Details, got.Title), "\n")
				untranslated := lang != locale.English && got.Title == english.Title
				if untranslated || got.Title == def.Sentence || strings.Contains(text, "{") || len(got.Details) != len(english.Details) {
					t.Errorf("%s in %s: %q, in English %q", def.Name, lang, got, english)
				}
				if other, ok := englishOf[text]; ok && !reflect.DeepEqual(other, english) {
					t.Errorf("%s in %s: %q stands for both %q and %q", def.Name, lang, got, other, english)
				}
				englishOf[text] = english
			}
		}
	}
}
