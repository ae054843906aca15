package platform

import (
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

type profileView struct {
	User            auth.User
	Passkeys        []auth.Passkey
	SSO             bool
	MinPassword     int
	PasswordChanged bool
	Errors          form.Errors
}

func (p accountPages) showProfile(r *ui.Request) error { return p.renderProfile(r, nil) }

func (p accountPages) renderProfile(r *ui.Request, errs form.Errors) error {
	user, err := p.Auth.Profile(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	passkeys, err := p.Passkeys.List(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "profile", Title: i18n.M("profile.title"), URL: "/account"}
	return r.Render(ui.FormStatus(errs), page, profileView{
		User: user, Passkeys: passkeys, SSO: p.SSO != nil && user.Role.IsStaff(), MinPassword: auth.MinPasswordLength,
		PasswordChanged: r.FormValue("changed") != "", Errors: errs,
	})
}

func (p accountPages) changePassword(r *ui.Request) error {
	err := p.Auth.ChangePassword(r.Context(), r.SessionToken(), r.PostFormValue("current"), r.PostFormValue("password"))
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderProfile(r, errs)
	}
	if err != nil {
		return err
	}
	return r.Redirect("/account?changed=1")
}

func (p accountPages) setLanguage(r *ui.Request) error {
	language := i18n.Language(r.PostFormValue("language"))
	if !language.Supported() {
		return form.Errors{"language": i18n.M("profile.language.invalid")}
	}
	if r.Principal.Can(authz.OwnAccount) {
		if err := p.Auth.SetLanguage(r.Context(), r.Principal, language); err != nil {
			return err
		}
	}
	ui.LanguageCookie.Set(r, string(language))
	return r.Redirect(ui.LocalPath(r.PostFormValue("back")))
}

// downloadKeyRequest serves the key request for the account named in the URL path. If the path names no account, it
// serves the request for the user's own account.
func (p accountPages) downloadKeyRequest(r *ui.Request) error {
	account := r.Principal.Account
	if number := r.PathValue("no"); number != "" {
		account = ui.WholeNumber(number)
	}
	request, err := p.Auth.KeyRequest(r.Context(), r.Principal, account)
	if err != nil {
		return err
	}
	return r.Download(fmt.Sprintf("account-%d.request", account), "application/json", request)
}
