package page

import (
	"embed"
	"html/template"
	"regexp"
	"strings"
	"sync"
	"unicode"

	"github.com/milepost-log/milepost/internal/locale"
)

//go:embed *.html messages
var files embed.FS

func init() { locale.Register(files) }

// templates holds each language's templates. They are parsed on first use, so that other commands start faster.
var templates = func() map[locale.Language]func() *template.Template {
	all := map[locale.Language]func() *template.Template{}
	for _, lang := range locale.Languages {
		all[lang] = sync.OnceValue(func() *template.Template {
			functions := template.FuncMap{
				"t":        func(id string, pairs ...string) template.HTML { return markUp(lang, id, pairs) },
				"labelled": func(id string) string { return lang.Labelled(lang.T(id), " ") },
				"number":   func(n int) string { return locale.Number(n).Format(lang) },
			}
			return template.Must(template.New("").Funcs(functions).ParseFS(files, "*.html"))
		})
	}
	return all
}()

var (
	boldMarks = regexp.MustCompile(`\*\*(.+?)\*\*`)
	codeMarks = regexp.MustCompile("`(.+?)`")
)

// markUp formats a message as HTML. A message may contain **bold** text, `code`, and ___ for a blank to fill in. The
// arguments are inserted last, so they are never interpreted.
func markUp(lang locale.Language, id string, pairs []string) template.HTML {
	html := template.HTMLEscapeString(lang.T(id))
	html = boldMarks.ReplaceAllString(html, "<b>$1</b>")
	html = codeMarks.ReplaceAllString(html, "<code>$1</code>")
	replacements := []string{"___", `<span class="blank">&#160;</span>`}
	for i := 0; i+1 < len(pairs); i += 2 {
		placeholder, value := "{"+pairs[i]+"}", template.HTMLEscapeString(pairs[i+1])
		if strings.ContainsFunc(value, isForeignLetter) { // it may run from right to left
			value = "<bdi>" + value + "</bdi>"
		}
		// The first pair avoids a second full stop after a name such as "Motors Inc."
		replacements = append(replacements, placeholder+".", strings.TrimSuffix(value, ".")+".", placeholder, value)
	}
	return template.HTML(strings.NewReplacer(replacements...).Replace(html))
}

func isForeignLetter(r rune) bool { return unicode.IsLetter(r) && !unicode.Is(unicode.Latin, r) }
