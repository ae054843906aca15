package ui

import (
	"errors"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// FormPage is a page whose forms are posted to the page's own URL.
type FormPage interface {
	Render(r *Request, errs form.Errors) error
	// Submit returns an empty address if it has sent the response itself.
	Submit(r *Request, files []form.Upload) (redirectTo string, err error)
}

// Show returns a handler that renders a page.
func Show(page FormPage) Handler {
	return func(r *Request) error { return page.Render(r, nil) }
}

// Post returns a handler that submits a page's form. After an error that the user can correct, it shows the page
// again with the user's input.
func Post(page FormPage) Handler {
	return func(r *Request) error {
		submission, err := r.ReadForm()
		if err != nil {
			return err
		}
		if len(submission.Errors) > 0 {
			return page.Render(r, submission.Errors)
		}
		target, err := page.Submit(r, submission.Files)
		if errs, ok := errors.AsType[form.Errors](err); ok {
			return page.Render(r, errs)
		}
		if refused, ok := errors.AsType[*i18n.Error](err); ok && refused.Code == "field" {
			return page.Render(r, form.Errors{"": refused.Message})
		}
		if errors.Is(err, store.ErrConflict) {
			r.PostForm.Del("revision")
			return page.Render(r, form.Errors{"": i18n.M("billing.conflict")})
		}
		if err != nil || target == "" {
			return err
		}
		return r.Redirect(target)
	}
}

// Present prepares a form of the current page for display, with a new ID. If this form was just rejected, it
// includes the user's input.
func (r *Request) Present(spec form.Spec, errs form.Errors) form.View {
	view := form.View{Spec: spec, ID: drafts.NewID(r.server.Now()), Action: r.URL.EscapedPath()}
	if r.Posted(spec.Name) {
		view.Values, view.Errors = r.PostForm, errs
	}
	return view
}

// Posted reports whether the named form was just posted. A rejected form must be shown again, even if a colleague's
// change has since made it unnecessary.
func (r *Request) Posted(name string) bool { return r.PostFormValue("do") == name }

// Page describes a page that can be reloaded at the request's own URL.
func (r *Request) Page(template, section string, title i18n.Message) Page {
	return Page{Template: template, Section: section, Title: title, URL: r.URL.RequestURI()}
}

// RenderQueued reports that a record is stored on the desk but not yet acknowledged by the log.
func (r *Request) RenderQueued(section, statusURL string) error {
	page := Page{Template: "queued", Title: i18n.M("queued.title"), Section: section, URL: statusURL}
	return r.Render(http.StatusAccepted, page, statusURL)
}
