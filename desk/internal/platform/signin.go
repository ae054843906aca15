package platform

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

type signInView struct {
	Next, Email string
	Error       i18n.Message
	Ended       bool // the user's session has timed out
	Draft       bool // true if the page in Next resumes a draft
	SSO, Portal bool
}

func (p accountPages) showSignIn(r *ui.Request) error {
	switch next := ui.LocalPath(r.FormValue("next")); {
	case r.Session == nil:
		return p.renderSignIn(r, http.StatusOK, i18n.Message{})
	case r.FormValue("ended") != "":
		// This tab's idle timer expired, but the session is still valid. Do not redirect back automatically, because
		// that request would extend the session.
		return renderContinue(r, continueView{Next: next})
	default:
		return r.Redirect(next)
	}
}

func (p accountPages) renderSignIn(r *ui.Request, status int, refusal i18n.Message) error {
	next := ui.LocalPath(r.FormValue("next"))
	page := ui.Page{Template: "signin", Title: i18n.M("signin.title"), URL: "/signin?next=" + url.QueryEscape(next)}
	return r.Render(status, page, signInView{
		Next: next, Email: r.PostFormValue("email"), Error: refusal, SSO: p.SSO != nil, Portal: p.Portal,
		Ended: r.FormValue("ended") != "",
		Draft: strings.HasPrefix(next, "/visit/") || strings.Contains(next, "typed="),
	})
}

type continueView struct {
	Next      string
	Automatic bool
}

func renderContinue(r *ui.Request, view continueView) error {
	if view.Automatic {
		r.Writer.Header().Set("Refresh", "0; url="+view.Next)
	}
	return r.Render(http.StatusOK, ui.Page{Template: "continue", Title: i18n.M("signin.done"), URL: view.Next}, view)
}

func (p accountPages) signIn(r *ui.Request) error {
	field := r.PostFormValue
	token, err := p.Auth.SignIn(r.Context(), field("email"), field("password"), field("code"))
	if refusal, ok := errors.AsType[*i18n.Error](err); ok {
		return p.renderSignIn(r, http.StatusUnauthorized, refusal.Message)
	}
	if err != nil {
		return err
	}
	ui.SessionCookie.Set(r, token)
	return r.Redirect(ui.LocalPath(r.FormValue("next")))
}

func (p accountPages) signOut(r *ui.Request) error {
	ui.SessionCookie.Set(r, "")
	if err := p.Auth.SignOut(r.Context(), r.SessionToken()); err != nil {
		return err
	}
	return r.Redirect("/signin")
}

type joinView struct {
	auth.Invitation
	Code        string
	TOTPLink    string // otpauth URL for the QR code
	MinPassword int
	SSO, Portal bool
	Errors      form.Errors
}

func (p accountPages) showJoin(r *ui.Request) error { return p.renderJoin(r, nil) }

func (p accountPages) renderJoin(r *ui.Request, errs form.Errors) error {
	code := r.FormValue("code")
	invitation, err := p.Auth.Invitation(r.Context(), code)
	if err != nil {
		return err
	}
	if errs != nil {
		invitation.Name, invitation.Email = r.PostFormValue("name"), r.PostFormValue("email")
	}
	totpLink := url.URL{
		Scheme: "otpauth", Host: "totp", Path: "/" + r.HostName,
		RawQuery: url.Values{"secret": {invitation.TOTPSecret}, "issuer": {"milepost"}}.Encode(),
	}
	// Ignore any existing session. The page is for the invited user, even if a colleague is signed in to this
	// browser.
	r.Session = nil
	page := ui.Page{Template: "join", Title: i18n.M("profile.title"), URL: "/join?code=" + url.QueryEscape(code)}
	return r.Render(ui.FormStatus(errs), page, joinView{
		Invitation: invitation, Code: code, TOTPLink: totpLink.String(), MinPassword: auth.MinPasswordLength,
		SSO: p.SSO != nil && invitation.Role.IsStaff(), Errors: errs,
	})
}

// ReadIdentity returns the posted name and email address of an account.
func ReadIdentity(r *ui.Request) auth.Identity {
	return auth.Identity{Name: r.PostFormValue("name"), Email: r.PostFormValue("email")}
}

func (p accountPages) join(r *ui.Request) error {
	field := r.PostFormValue
	token, err := p.Auth.Join(r.Context(), r.FormValue("code"), ReadIdentity(r), field("password"), field("once"))
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderJoin(r, errs)
	}
	if err != nil {
		return err
	}
	if err := p.welcome(r, token); err != nil {
		return err
	}
	return r.Redirect("/")
}

// welcome starts the first session after an invitation. A portal account adopts the browser's language for its mail.
func (p accountPages) welcome(r *ui.Request, token string) error {
	ui.SessionCookie.Set(r, token)
	session, err := p.Auth.Authenticate(r.Context(), token, false)
	if err != nil || session == nil || !session.Principal.Role.IsPortal() {
		return err
	}
	return p.Auth.SetLanguage(r.Context(), session.Principal, r.Printer.Language)
}
