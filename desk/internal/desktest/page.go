package desktest

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

// Page is a response from the desk.
type Page struct {
	Status int
	Path   string // path and query after redirects
	Header http.Header
	HTML   string // the response body, even if it is not HTML

	t testing.TB
}

var tag = regexp.MustCompile(`<[^>]*>`)

// Text returns the page's text, with tags and every kind of white space reduced to single spaces.
func (p *Page) Text() string {
	return strings.Join(strings.Fields(html.UnescapeString(tag.ReplaceAllString(p.HTML, " "))), " ")
}

// WantStatus stops the test unless the page has the given status.
func (p *Page) WantStatus(status int) *Page {
	p.t.Helper()
	if p.Status != status {
		p.t.Fatalf("%s has status %d, want %d: %s", p.Path, p.Status, status, p.Text())
	}
	return p
}

// Shows fails the test unless the page shows all the given texts.
func (p *Page) Shows(texts ...string) *Page {
	p.t.Helper()
	for _, text := range texts {
		if !strings.Contains(p.Text(), text) {
			p.t.Errorf("%s does not show %q: %s", p.Path, text, p.Text())
		}
	}
	return p
}

// Lacks fails the test if any of the given texts occurs in the page's text or markup.
func (p *Page) Lacks(texts ...string) *Page {
	p.t.Helper()
	shown := p.Text()
	for _, text := range texts {
		if strings.Contains(p.HTML, text) || strings.Contains(shown, text) {
			p.t.Errorf("%s contains %q: %s", p.Path, text, shown)
		}
	}
	return p
}

// Find matches a regular expression against the markup and returns the last capture group. It fails the test if
// there is no match.
func (p *Page) Find(pattern string) string {
	p.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(p.HTML)
	if match == nil {
		p.t.Fatalf("%s does not match %s: %s", p.Path, pattern, p.Text())
	}
	return html.UnescapeString(match[len(match)-1])
}

// Form returns the values that a browser would submit for the first form that contains the given field, specified as
// "name" or "name=value". The pairs are alternating names and values to set in the result.
func (p *Page) Form(field string, pairs ...string) url.Values {
	p.t.Helper()
	document, err := html.Parse(strings.NewReader(p.HTML))
	Must(p.t, err)
	name, value, hasValue := strings.Cut(field, "=")
	for element := range document.Descendants() {
		if element.Data != "form" {
			continue
		}
		if values := formValues(element); values.Has(name) && (!hasValue || values.Get(name) == value) {
			return Set(values, pairs...)
		}
	}
	p.t.Fatalf("%s has no form with %s: %s", p.Path, field, p.Text())
	return nil
}

func formValues(form *html.Node) url.Values {
	values := url.Values{}
	for element := range form.Descendants() {
		attr := attributes(element)
		name, kind := attr.Get("name"), attr.Get("type")
		switch {
		case name == "", kind == "file", (kind == "radio" || kind == "checkbox") && !attr.Has("checked"):
		case element.Data == "input":
			values.Add(name, attr.Get("value"))
		case element.Data == "textarea":
			values.Set(name, "")
			if element.FirstChild != nil {
				values.Set(name, element.FirstChild.Data)
			}
		case element.Data == "select":
			for option := range element.Descendants() {
				if attr := attributes(option); attr.Has("value") && (attr.Has("selected") || !values.Has(name)) {
					values.Set(name, attr.Get("value"))
				}
			}
		}
	}
	return values
}

func attributes(element *html.Node) url.Values {
	all := url.Values{}
	for _, attribute := range element.Attr {
		all.Set(attribute.Key, attribute.Val)
	}
	return all
}
