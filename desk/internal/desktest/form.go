package desktest

import (
	"net/url"
	"strings"

	"golang.org/x/net/html"
)

// Form returns the values that a browser would submit for the first form that contains the given field, specified as
// "name" or "name=value". The pairs are alternating names and values to set in the result.
func (p *Page) Form(field string, pairs ...string) url.Values {
	p.t.Helper()
	name, value, hasValue := strings.Cut(field, "=")
	for _, element := range p.elements("form") {
		if values := formValues(element); values.Has(name) && (!hasValue || values.Get(name) == value) {
			return Set(values, pairs...)
		}
	}
	p.stop("has no form with %s", field)
	return nil
}

// Values returns every value that the controls with a name offer, whether selected or not.
func (p *Page) Values(name string) (values []string) {
	for _, element := range p.elements("input", "button", "option") {
		control := element
		if element.Data == "option" {
			control = closest(element, "select")
		}
		if attributes(control).Get("name") == name {
			values = append(values, attributes(element).Get("value"))
		}
	}
	return values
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
	if element == nil {
		return all
	}
	for _, attribute := range element.Attr {
		all.Set(attribute.Key, attribute.Val)
	}
	return all
}
