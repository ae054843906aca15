package ui

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Page selects a template and describes its place in the layout.
type Page struct {
	Template string // file name without .html; the file defines "main"
	Title    i18n.Message
	Section  string // menu item to highlight
	URL      string // URL at which a page rendered after a POST can be reloaded with GET; optional
}

// layoutView is the data of layout.html.
type layoutView struct {
	Page
	Body      any
	HostName  string
	Language  i18n.Language
	Languages []i18n.Language
	Session   *authz.Session
	Remaining Remaining
	Frame     Frame
	Menu      []menuSection
	BottomBar []Link
	Tabs      Tabs
}

// Remaining is the time left in a session, in seconds.
type Remaining struct {
	Idle  int `json:"idle"`  // seconds until the session ends for lack of activity
	Total int `json:"total"` // seconds until the session ends regardless of activity
}

// Remaining returns the time left in the user's session, or zero if nobody is signed in.
func (r *Request) Remaining() Remaining {
	if r.Session == nil {
		return Remaining{}
	}
	now := r.server.Now()
	return Remaining{
		Idle:  int(math.Ceil(r.Session.IdleAt.Sub(now).Seconds())),
		Total: int(math.Ceil(r.Session.EndsAt.Sub(now).Seconds())),
	}
}

// Render responds with a page inside the layout. It sends nothing if the template fails.
func (r *Request) Render(status int, page Page, data any) error {
	page.URL = cmp.Or(page.URL, r.returnPath())
	view := layoutView{
		Page: page, Body: data, HostName: r.HostName,
		Language: r.Printer.Language, Languages: i18n.Languages,
		Session: r.Session, Remaining: r.Remaining(),
	}
	section, tabs := r.sectionTabs()
	view.Menu, view.BottomBar = r.menu(cmp.Or(section, page.Section))
	view.Tabs = tabs
	if r.server.Frame != nil {
		view.Frame = r.server.Frame(r)
		view.HostName = cmp.Or(view.Frame.Brand.Name, view.HostName)
	}
	parsed, err := r.server.Templates.get(page.Template, r.Printer)
	if err != nil {
		return fmt.Errorf("parse page %s: %w", page.Template, err)
	}
	var html bytes.Buffer
	if err := parsed.Execute(&html, view); err != nil {
		return fmt.Errorf("render page %s: %w", page.Template, err)
	}
	r.Writer.Header().Set("Content-Language", string(view.Language))
	return r.Send(status, "text/html; charset=utf-8", html.Bytes())
}

// FormStatus returns the status of a page that shows a form: 422 if it has errors, otherwise 200.
func FormStatus(errs form.Errors) int {
	if len(errs) > 0 {
		return http.StatusUnprocessableEntity
	}
	return http.StatusOK
}
