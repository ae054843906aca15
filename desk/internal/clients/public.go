package clients

import (
	"errors"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
)

// publicPages serves visitors who have no session: applicants, mail and calendar programs, and locked-out users.
type publicPages struct{ *Area }

// concurrentApplications limits the number of applications that are uploaded at the same time, so that anonymous
// visitors cannot exhaust the memory.
const concurrentApplications = 8

var errBusy = i18n.NewError("overloaded", i18n.M("apply.full"))

func (p publicPages) routes() []ui.Route {
	return []ui.Route{
		ui.HandlePublic("GET /apply/{kind}", func(r *ui.Request) error { return p.renderApplication(r, nil) }),
		ui.HandlePublic("POST /apply/{kind}", limitConcurrency(concurrentApplications, p.apply)).
			WithUploads(clientaccounts.MaxApplicationBytes),
		ui.HandlePublic("GET /forgot", p.showForgotten),
		ui.HandlePublic("POST /forgot", p.requestReset),
		ui.HandlePublic("GET /reset", func(r *ui.Request) error { return p.renderReset(r, nil) }),
		ui.HandlePublic("POST /reset", p.reset),
		ui.HandlePublic("GET /unsubscribe", p.showUnsubscribe),
		ui.HandlePublic("POST /unsubscribe", p.unsubscribe),
		ui.HandlePublic("GET /calendar.ics", p.calendar).ForScript(),
	}
}

func limitConcurrency(limit int, handler ui.Handler) ui.Handler {
	slots := make(chan struct{}, limit)
	return func(r *ui.Request) error {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
			return handler(r)
		default:
			return errBusy
		}
	}
}

// singleFormView is a page that consists of one form.
type singleFormView struct {
	form.View
	Intro i18n.Message
}

func renderSingleForm(r *ui.Request, view form.View, intro i18n.Message) error {
	page := ui.Page{Template: "portal-form", Title: view.Title, URL: r.URL.RequestURI()}
	return r.Render(ui.FormStatus(view.Errors), page, singleFormView{View: view, Intro: intro})
}

func renderMessage(r *ui.Request, title, text i18n.Message) error {
	return r.Render(http.StatusOK, ui.Page{Template: "portal-message", Title: title}, form.Fact{Text: title, Detail: text})
}

func (p publicPages) renderApplication(r *ui.Request, errs form.Errors) error {
	kind := clientaccounts.Kind(r.PathValue("kind"))
	if !kind.Valid() {
		return ui.ErrNotFound
	}
	view := form.View{Spec: clientaccounts.ApplicationForm(kind), ID: drafts.NewID(p.Now()), Values: r.PostForm, Errors: errs}
	return renderSingleForm(r, view, i18n.M("apply.checklist"))
}

func (p publicPages) apply(r *ui.Request) error {
	posted, err := r.ReadForm()
	if err != nil {
		return err
	}
	err = p.Clients.Apply(r.Context(), clientaccounts.Kind(r.PathValue("kind")), posted, r.Printer.Language)
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderApplication(r, errs)
	}
	if err != nil {
		return err
	}
	return renderMessage(r, i18n.M("apply.received"), i18n.M("apply.received.next", "host", r.HostName))
}

func (p publicPages) showForgotten(r *ui.Request) error {
	if !p.Notify.CanMail() {
		return renderMessage(r, i18n.M("reset.title"), i18n.M("reset.in_person"))
	}
	return renderSingleForm(r, form.View{Spec: form.Spec{
		Name: "forgot", Title: i18n.M("reset.title"), Submit: i18n.M("reset.request"),
		Fields: []form.Field{{Name: "email", Kind: form.Email, Label: i18n.M("auth.email"), Required: true}},
	}}, i18n.M("reset.intro"))
}

func (p publicPages) requestReset(r *ui.Request) error {
	if !p.Notify.CanMail() {
		return p.showForgotten(r)
	}
	if err := p.Clients.RequestReset(r.Context(), r.PostFormValue("email")); err != nil {
		return err
	}
	return renderMessage(r, i18n.M("reset.title"), i18n.M("reset.requested"))
}

type resetView struct {
	MinPassword int
	Errors      form.Errors
}

func (p publicPages) renderReset(r *ui.Request, errs form.Errors) error {
	if err := p.PortalAuth.CheckReset(r.Context(), r.FormValue("code")); err != nil {
		return err
	}
	page := ui.Page{Template: "portal-reset", Title: i18n.M("reset.title"), URL: r.URL.RequestURI()}
	return r.Render(ui.FormStatus(errs), page, resetView{MinPassword: auth.MinPasswordLength, Errors: errs})
}

func (p publicPages) reset(r *ui.Request) error {
	field := r.PostFormValue
	token, err := p.PortalAuth.ResetPassword(r.Context(), r.FormValue("code"), field("password"), field("once"))
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderReset(r, errs)
	}
	if err != nil {
		return err
	}
	ui.SessionCookie.Set(r, token)
	return r.Redirect("/")
}

// showUnsubscribe shows a confirmation page. It must not unsubscribe the user, because mail scanners open links
// automatically.
func (p publicPages) showUnsubscribe(r *ui.Request) error {
	spec := form.Spec{Name: "unsubscribe", Title: i18n.M("unsubscribe.title"), Submit: i18n.M("unsubscribe.title")}
	return renderSingleForm(r, form.View{Spec: spec}, i18n.M("unsubscribe.effect"))
}

// unsubscribe stops a user's notification mail. It also serves one-click requests (RFC 8058), which carry no cookie
// and must not be redirected.
func (p publicPages) unsubscribe(r *ui.Request) error {
	if err := p.Notify.Unsubscribe(r.Context(), r.FormValue("token")); err != nil {
		return err
	}
	return renderMessage(r, i18n.M("unsubscribe.done"), i18n.M("unsubscribe.effect"))
}

func (p publicPages) calendar(r *ui.Request) error {
	feed, err := p.Calendar.Feed(r.Context(), r.FormValue("token"), r.HostName)
	if err != nil {
		return err
	}
	return r.Send(http.StatusOK, "text/calendar; charset=utf-8", feed)
}
