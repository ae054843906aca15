package page

import (
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/locale/localetest"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

// everyReport returns inputs that cover the full report, the summary, each case and files that do not verify.
func everyReport(t *testing.T) map[string]Input {
	all := map[string]Input{"story": wholeStory(t), "broken": brokenStory(t), "empty": newStory(t).input(), "worst": worstCar()}
	for _, c := range buyertest.Cases() {
		all[c.Name] = inputOf(t, &c)
	}
	for name, in := range maps.Clone(all) {
		if m := in.Report.Meaning; m != nil {
			for i := range m.Cases {
				one := in
				one.Case = &m.Cases[i]
				all[fmt.Sprintf("%s, case %d", name, i)] = one
			}
			in.Summary = true
			all[name+", summary"] = in
		}
	}
	return all
}

// outline lists a page's elements, except those within a sentence.
func outline(doc *element) (names []string) {
	for _, e := range doc.all() {
		if !slices.Contains([]string{"b", "code", "bdi", "i", "span"}, e.name) {
			names = append(names, e.name)
		}
	}
	return names
}

// Every language has the same sections, rows and list items, no gaps, and no English sentence from the catalogue.
func TestReportsAreTranslatedInFull(t *testing.T) {
	t.Parallel()
	placeholder := regexp.MustCompile(`\{[a-z_.0-9]+\}|\*\*|___`)
	english := locale.English.Section("")
	for name, in := range everyReport(t) {
		want := outline(read(t, write(t, in)))
		for _, lang := range locale.Languages {
			in.Lang = string(lang)
			doc := read(t, write(t, in))
			text := doc.all("body")[0].text
			if doc.all("html")[0].attrs["lang"] != in.Lang || !slices.Equal(outline(doc), want) {
				t.Errorf("%s in %s: the language or the outline is wrong", name, lang)
			}
			if gap := placeholder.FindString(text); gap != "" {
				t.Errorf("%s in %s shows %s", name, lang, gap)
			}
			if lang == locale.English {
				continue
			}
			for _, e := range doc.all("bdi") {
				if e.attrs["lang"] == "en" || strings.Contains(e.text, "came into the log") { // the verifier's own messages
					text = strings.ReplaceAll(text, e.text, "")
				}
			}
			for id, message := range english {
				if strings.Count(message, " ") >= 3 && strings.Contains(text, message) {
					t.Errorf("%s in %s shows %s in English", name, lang, id)
				}
			}
		}
	}
}

func TestTheRepeatedCommandSelectsTheLanguage(t *testing.T) {
	t.Parallel()
	in := wholeStory(t)
	in.Lang = "de"
	says(t, read(t, write(t, in)).find(t, "repeat"), "--lang de")
}

// Text that is written in a template would appear in every language.
func TestTemplatesHaveNoTextOfTheirOwn(t *testing.T) {
	t.Parallel()
	names, err := fs.Glob(files, "*.html")
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	action, tag := regexp.MustCompile(`(?s)\{\{.*?\}\}`), regexp.MustCompile(`<[^>]*>|SHA-256|@page.*`)
	for _, name := range names {
		source, _ := files.ReadFile(name)
		rest := tag.ReplaceAllString(action.ReplaceAllString(string(source), ""), " ")
		if found := regexp.MustCompile(`\pL{2,}`).FindAllString(rest, -1); found != nil {
			t.Errorf("%s has text outside the catalogue: %q", name, found)
		}
		for _, use := range regexp.MustCompile(`\{\{(?:t|labelled) "([^"]+)"`).FindAllStringSubmatch(string(source), -1) {
			if !locale.Has(use[1]) {
				t.Errorf("%s uses the unknown message %s", name, use[1])
			}
		}
	}
}

func TestCataloguesAreComplete(t *testing.T) {
	t.Parallel()
	localetest.Compare(t)
	localetest.CheckUses(t, ".", "../../internal/words", "../../buyer", "../../../record")
}
