package ui

import (
	"embed"
	"fmt"
	"html/template"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

//go:embed templates static
var files embed.FS

// Templates holds the pages and partials of a site. It parses each page on first use, once per language and time
// zone, because the template functions are bound to a printer.
type Templates struct {
	pages    map[string]string // source by the file's name without .html
	partials []string

	mu     sync.Mutex
	parsed map[templateKey]*template.Template
}

type templateKey struct {
	page, zone string
	language   i18n.Language
}

var (
	definition = regexp.MustCompile(`\{\{-? *(?:define|block) "([^"]+)"`)
	// indentation is removed from templates, because it would be a third of a long table's bytes.
	indentation = regexp.MustCompile(`\n\s+`)
)

// ReadTemplates collects the *.html files of the sources, at any depth. Every page can use the templates that are
// defined in a directory named partials. Any other file is a page, and defines "main". Nothing overrides anything
// else: two pages or partials of one name are an error, and so is a page that redefines a partial.
func ReadTemplates(sources ...fs.FS) (*Templates, error) {
	t := &Templates{pages: map[string]string{}, parsed: map[templateKey]*template.Template{}}
	for _, source := range append([]fs.FS{files}, sources...) {
		err := fs.WalkDir(source, ".", func(file string, _ fs.DirEntry, err error) error {
			name, isTemplate := strings.CutSuffix(path.Base(file), ".html")
			if err != nil || !isTemplate {
				return err
			}
			text, err := fs.ReadFile(source, file)
			text = indentation.ReplaceAll(text, []byte("\n"))
			switch {
			case path.Base(path.Dir(file)) == "partials":
				t.partials = append(t.partials, string(text))
			case t.pages[name] != "":
				return fmt.Errorf("two pages are named %s", name)
			default:
				t.pages[name] = string(text)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("read the templates: %w", err)
		}
	}
	return t, t.checkDefinitions()
}

func (t *Templates) checkDefinitions() error {
	shared := map[string]bool{}
	for i, text := range slices.AppendSeq(slices.Clone(t.partials), maps.Values(t.pages)) {
		for _, match := range definition.FindAllStringSubmatch(text, -1) {
			if shared[match[1]] {
				return fmt.Errorf("read the templates: the partial %s is defined again", match[1])
			}
			shared[match[1]] = i < len(t.partials)
		}
	}
	return nil
}

func (t *Templates) get(page string, printer *i18n.Printer) (*template.Template, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := templateKey{page: page, zone: printer.Zone.String(), language: printer.Language}
	if parsed := t.parsed[key]; parsed != nil {
		return parsed, nil
	}
	parsed := template.New(page).Funcs(templateFuncs(printer))
	for _, text := range slices.Concat([]string{t.pages["layout"]}, t.partials, []string{t.pages[page]}) {
		if _, err := parsed.Parse(text); err != nil {
			return nil, err
		}
	}
	t.parsed[key] = parsed
	return parsed, nil
}

func templateFuncs(p *i18n.Printer) template.FuncMap {
	p = p.Unbroken()
	return template.FuncMap{
		// t translates a message ID with its arguments, or an i18n.Message. A missing map entry prints as "".
		"t": func(message any, args ...any) string {
			switch message := message.(type) {
			case nil:
				return ""
			case string:
				return p.T(message, args...)
			}
			return p.Format(message)
		},
		"number":     p.Format,
		"decimal":    p.Decimal,
		"money":      p.Money,
		"distance":   func(value int64, unit string) string { return p.Text(i18n.Distance(value, unit)) },
		"date":       p.Date,
		"day":        p.Day,
		"weekday":    p.Weekday,
		"clock":      p.Clock,
		"dateTime":   p.DateTime,
		"deadline":   p.Deadline,
		"rfc3339":    func(t time.Time) string { return t.In(p.Zone).Format(time.RFC3339) },
		"pathEscape": url.PathEscape,
		"notice":     newNotice,
		"badge":      func(tone, text string) Cell { return Cell{Tone: tone, Text: i18n.Raw(text)} },
		"iconPath":   iconPath,
		"dialled":    func(phone string) string { return strings.ReplaceAll(phone, "(0)", "") },
		"qr":         newQRCode,
	}
}
