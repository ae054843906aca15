package desktest

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Page is a response from the desk, or a part of one, such as a row or a section.
//
// The texts that its methods expect consist of values and of references from Msg. A literal that is catalogue wording
// or markup stops the test.
type Page struct {
	Status int
	Path   string // path and query after redirects
	Header http.Header
	HTML   string // the response body, even if it is not HTML; for a part, its markup

	t     testing.TB
	trial bool // an assertion that fails ends Check instead of failing the test

	// The remaining fields are set by parse.
	nodes    []*html.Node // the elements and texts, in document order; the first is the outermost
	lines    string       // the text, with a line for each text node
	language i18n.Language
}

// NewPage wraps content that a test obtained without a User, such as the body of an email.
func NewPage(t testing.TB, contentType, content string) *Page {
	return &Page{Path: "the page", Header: http.Header{"Content-Type": {contentType}}, HTML: content, t: t}
}

// parse reads the body on first use. Content other than HTML has no elements and counts as English.
func (p *Page) parse() {
	if p.language != "" {
		return
	}
	p.language = i18n.English
	if !strings.HasPrefix(p.Header.Get("Content-Type"), "text/html") {
		p.lines = joinLines(strings.Split(p.HTML, "\n"))
		return
	}
	document, err := html.Parse(strings.NewReader(p.HTML))
	Must(p.t, err)
	p.nodes = slices.Collect(document.Descendants())
	p.lines = linesOf(p.nodes)
	if lang := i18n.Language(attributes(p.elements("html")[0]).Get("lang")); lang.Supported() {
		p.language = lang
	}
}

func linesOf(nodes []*html.Node) string {
	var texts []string
	for _, node := range nodes {
		if node.Type == html.TextNode && !isElement(node.Parent, "style", "script") {
			texts = append(texts, node.Data)
		}
	}
	return joinLines(texts)
}

func joinLines(texts []string) string {
	var lines []string
	for _, text := range texts {
		if words := strings.Fields(text); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	return strings.Join(lines, "\n")
}

// Text returns the page's text, with tags and every kind of white space reduced to single spaces.
func (p *Page) Text() string {
	p.parse()
	return strings.ReplaceAll(p.lines, "\n", " ")
}

// failure ends a trial.
type failure struct{ error }

// Check runs assertions on the page and returns the first failure, without failing the test.
func (p *Page) Check(assert func(*Page)) (err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case failure:
			err = cause
		default:
			panic(cause)
		}
	}()
	trial := *p
	trial.trial = true
	assert(&trial)
	return nil
}

func (p *Page) fail(format string, args ...any) {
	p.t.Helper()
	err := fmt.Errorf("%s %s: %s", p.Path, fmt.Sprintf(format, args...), p.Text())
	if p.trial {
		panic(failure{err})
	}
	p.t.Error(err)
}

func (p *Page) stop(format string, args ...any) {
	p.t.Helper()
	p.fail(format, args...)
	p.t.FailNow()
}

// expression translates an expected text. A mistake in the text stops the test, even during Check.
func (p *Page) expression(text string) string {
	p.t.Helper()
	p.parse()
	source, err := expression(text, p.language)
	if err != nil {
		p.t.Fatal(err)
	}
	return source
}

// matcher returns a function that counts the occurrences of an expected text in some lines. A literal may be part of
// a word, but a text with references matches only whole words and numbers.
func (p *Page) matcher(text string) func(lines string) int {
	p.t.Helper()
	source := p.expression(text)
	if !strings.Contains(text, openMark) {
		return func(lines string) int { return strings.Count(strings.ReplaceAll(lines, "\n", " "), text) }
	}
	pattern := regexp.MustCompile(`(?m:^|[^\pL\d\n])` + source + `(?m:$|[^\pL\d\n])`)
	return func(lines string) int { return len(pattern.FindAllStringIndex(lines, -1)) }
}

// Count returns the number of times that the page shows a text.
func (p *Page) Count(text string) int {
	p.t.Helper()
	count := p.matcher(text)
	return count(p.lines)
}

// Has reports whether the page shows a text.
func (p *Page) Has(text string) bool {
	p.t.Helper()
	return p.Count(text) > 0
}

// WantStatus stops the test unless the page has the given status.
func (p *Page) WantStatus(status int) *Page {
	p.t.Helper()
	if p.Status != status {
		p.stop("has status %d, want %d", p.Status, status)
	}
	return p
}

// WantLanguage fails the test unless the page is in a language, and has no English sentences if that is another.
func (p *Page) WantLanguage(lang i18n.Language) *Page {
	p.t.Helper()
	if text := p.Text(); p.language != lang || lang != i18n.English && strings.Contains(text, " the ") {
		p.fail("is not entirely in the language %s", lang)
	}
	return p
}

// WantTranslated fails the test if a message or one of its arguments is missing.
func (p *Page) WantTranslated() *Page {
	p.t.Helper()
	for _, trace := range []string{"⟦", "<no value>", "&lt;no value&gt;"} {
		if strings.Contains(p.HTML, trace) {
			p.fail("contains %s", trace)
		}
	}
	return p
}

// Shows fails the test unless the page shows all the given texts.
func (p *Page) Shows(texts ...string) *Page {
	p.t.Helper()
	for _, text := range texts {
		if !p.Has(text) {
			p.fail("does not show %q", text)
		}
	}
	return p
}

// ShowsExactly is like Shows, but each text must stand alone, as a count in a cell or tile does.
func (p *Page) ShowsExactly(texts ...string) *Page {
	p.t.Helper()
	for _, text := range texts {
		if pattern := p.wholeLine(text); !pattern.MatchString(p.lines) {
			p.fail("does not show exactly %q", text)
		}
	}
	return p
}

func (p *Page) wholeLine(text string) *regexp.Regexp {
	p.t.Helper()
	return regexp.MustCompile(`(?m)^` + p.expression(text) + `$`)
}

// Lacks fails the test if the page shows any of the given texts. A value must be absent from the markup too.
func (p *Page) Lacks(texts ...string) *Page {
	p.t.Helper()
	for _, text := range texts {
		value := text
		if _, fields, _ := cutReference(text); len(fields) == 2 && text == Verbatim(fields[1]) {
			value = fields[1]
		}
		if p.Has(text) || strings.Contains(p.HTML, value) {
			p.fail("contains %q", text)
		}
	}
	return p
}

// Find matches a regular expression against the page's text and returns the last capture group. It stops the test if
// there is no match.
func (p *Page) Find(pattern string) string {
	p.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(p.Text())
	if match == nil {
		p.stop("does not match %s", pattern)
	}
	return match[len(match)-1]
}
