package ui

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

//go:embed templates static
var files embed.FS

// templateCache parses each page on first use, once per language and time zone. The template functions are bound to
// the matching printer.
type templateCache struct {
	sources []fs.FS

	mu     sync.Mutex
	parsed map[templateKey]*template.Template
}

type templateKey struct {
	page, zone string
	language   i18n.Language
}

func newTemplateCache(sources []fs.FS) *templateCache {
	return &templateCache{sources: append([]fs.FS{files}, sources...), parsed: map[templateKey]*template.Template{}}
}

func (c *templateCache) get(page string, printer *i18n.Printer) (*template.Template, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := templateKey{page: page, zone: printer.Zone.String(), language: printer.Language}
	if parsed := c.parsed[key]; parsed != nil {
		return parsed, nil
	}
	parsed := template.New("layout.html").Funcs(templateFuncs(printer))
	for _, pattern := range []string{"layout.html", "partials/*.html", page + ".html"} {
		for _, source := range c.sources {
			paths, err := fs.Glob(source, "templates/"+pattern)
			if len(paths) > 0 {
				_, err = parsed.ParseFS(source, paths...)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	c.parsed[key] = parsed
	return parsed, nil
}

func templateFuncs(p *i18n.Printer) template.FuncMap {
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
		"qr":         newQRCode,
	}
}

// staticBundle returns a handler that serves all static files with the given extension, concatenated into one
// response.
func staticBundle(extension, contentType string) http.Handler {
	var bundle []byte
	// Errors are ignored, because listing and reading embedded files cannot fail.
	paths, _ := fs.Glob(files, "static/*"+extension)
	for _, path := range paths {
		data, _ := files.ReadFile(path)
		bundle = append(bundle, data...)
	}
	etag := fmt.Sprintf(`"%x"`, sha256.Sum256(bundle))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("ETag", etag)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(bundle))
	})
}
