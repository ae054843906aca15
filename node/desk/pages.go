package desk

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/record"
)

//go:embed pages
var pages embed.FS

// frame is what stands around the content of each page.
type frame struct {
	Title string
	Place string // where one is: the name of one of places

	Who, Firm string
	Places    []link
	Idle      int // seconds until an idle session ends; 0 where nobody has signed in
	Ends      int // seconds until the session ends anyway
	Body      any
	Made      template.HTML // of a body, written before; "" if it isn't
}

type link struct{ Name, Text, Href string }

var funcs = template.FuncMap{
	"thousands": record.Thousands,
	"bytes":     health.Bytes,
	"day":       func(t time.Time) string { return t.Format("2 January 2006") },
	"date":      dayText,
	"clock":     func(t time.Time) string { return t.Format("15:04") },
	"stamp":     func(t time.Time) string { return t.Format(time.RFC3339) },
	"until":     func(t time.Time) string { return t.Format("Monday 2 January, 15:04") + " (" + clockOf(t) + ")" },
	"soon":      func(t time.Time) string { return t.Format("Mon 2 Jan, 15:04") },
	"form":      formOf,
}

// templates are parsed for the first page, and not at every start of the program.
var templates = sync.OnceValue(func() map[string]*template.Template {
	return parsePages("signin", "join", "error", "today", "visit", "saved", "cars", "card", "share", "people", "invited", "cases", "case", "open", "status")
})

// parsePages reads each page with what all have in common.
func parsePages(names ...string) map[string]*template.Template {
	common := template.Must(template.New("layout.html").Funcs(funcs).ParseFS(pages, "pages/layout.html", "pages/parts.html"))
	all := map[string]*template.Template{}
	for _, name := range names {
		all[name] = template.Must(template.Must(common.Clone()).ParseFS(pages, "pages/"+name+".html"))
	}
	return all
}

// show writes a page.
func (d *Desk) show(c *call, status int, name string, p frame, body any) {
	p.Firm, p.Body = d.firm(c.r.Context()).LegalName, body
	if a := c.account; a != nil {
		p.Who, p.Idle = a.Name, int(idleEnds.Seconds())
		p.Ends = int(c.ends.Sub(d.cfg.Now()).Seconds()) + 1
		p.Places = places(a.Role)
	}
	var b bytes.Buffer
	if err := templates()[name].Execute(&b, p); err != nil {
		d.cfg.Log.Error("a page can't be written", "page", name, "err", fmt.Errorf("template: %w", err))
		http.Error(c.w, "Something went wrong here.", http.StatusInternalServerError)
		return
	}
	c.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	c.w.WriteHeader(status)
	if c.r.Method != http.MethodHead {
		c.w.Write(b.Bytes())
	}
}

// write writes the body of a page alone.
func write(name string, body any) (template.HTML, error) {
	var b strings.Builder
	err := templates()[name].ExecuteTemplate(&b, "main", body)
	return template.HTML(b.String()), err
}

// places are the pages that a role is offered.
func places(of Role) (all []link) {
	add := func(may []Role, l link) {
		if slices.Contains(may, of) {
			all = append(all, l)
		}
	}
	add(inside, link{"today", "Today", "/"})
	add(enters, link{"visit", "Car in", "/visit"})
	add(inside, link{"cases", "Cases", "/cases"})
	add(everyone, link{"cars", "Cars", "/cars"})
	add(governs, link{"people", "People", "/people"})
	add(governs, link{"status", "Status", "/status"})
	return all
}

// clockOf names the clock that a time was read from: Paris time.
func clockOf(t time.Time) string {
	zone := t.Location().String()
	return strings.ReplaceAll(zone[strings.LastIndex(zone, "/")+1:], "_", " ") + " time"
}
