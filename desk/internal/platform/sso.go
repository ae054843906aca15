package platform

import (
	"errors"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// stateCookie binds a single sign-on flow to the browser that began it. It uses SameSite=Lax, because the browser
// must send it when the provider redirects back to the desk.
var stateCookie = ui.Cookie{Suffix: "-sso", Lifetime: auth.CeremonyLifetime, SameSite: http.SameSiteLaxMode}

// beginSSO redirects to the identity provider. accountPages use a link to reach it instead of a form, because the Content
// Security Policy does not let a form redirect to another site.
func (p accountPages) beginSSO(r *ui.Request) error {
	if p.SSO == nil {
		return ui.ErrNotFound
	}
	request := auth.SSORequest{InvitationCode: r.FormValue("code"), Next: ui.LocalPath(r.FormValue("next"))}
	if r.FormValue("link") != "" && r.Session != nil {
		request.SessionToken = r.SessionToken()
	}
	providerURL, state, err := p.SSO.Begin(r.Context(), request)
	if err != nil {
		return err
	}
	stateCookie.Set(r, state)
	return r.Redirect(providerURL)
}

func (p accountPages) finishSSO(r *ui.Request) error {
	if p.SSO == nil {
		return ui.ErrNotFound
	}
	result, err := p.SSO.Finish(r.Context(), stateCookie.Get(r), r.URL.Query())
	return concludeSSO(r, result, err)
}

// joinWithAddress receives the address of a new user for whom the provider reported none.
func (p accountPages) joinWithAddress(r *ui.Request) error {
	if p.SSO == nil {
		return ui.ErrNotFound
	}
	result, err := p.SSO.Join(r.Context(), stateCookie.Get(r), r.PostFormValue("email"))
	return concludeSSO(r, result, err)
}

func concludeSSO(r *ui.Request, result auth.SSOResult, err error) error {
	if stateCookie.Set(r, result.Ticket); result.Ticket != "" {
		errs, _ := errors.AsType[form.Errors](err)
		r.Session = nil // the page is for the invited user, even if a colleague is signed in to this browser
		page := ui.Page{Template: "sso-address", Title: i18n.M("join.title"), URL: "/signin"}
		return r.Render(ui.FormStatus(errs), page, addressView{Email: r.PostFormValue("email"), Errors: errs})
	}
	if err != nil {
		return err
	}
	ui.SessionCookie.Set(r, result.Token)
	// Render a page instead of redirecting. The browser would treat a redirect as part of the provider's cross-site
	// navigation, and would omit the SameSite=Strict session cookie.
	return renderContinue(r, continueView{Next: ui.LocalPath(result.Next), Automatic: true})
}

type addressView struct {
	Email  string
	Errors form.Errors
}
