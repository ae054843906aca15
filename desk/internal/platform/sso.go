package platform

import (
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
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
	stateCookie.Set(r, "")
	token, next, err := p.SSO.Finish(r.Context(), stateCookie.Get(r), r.URL.Query())
	if err != nil {
		return err
	}
	ui.SessionCookie.Set(r, token)
	// Render a page instead of redirecting. The browser would treat a redirect as part of the provider's cross-site
	// navigation, and would omit the SameSite=Strict session cookie.
	return renderContinue(r, continueView{Next: next, Automatic: true})
}
