package platform

import (
	"net/http"

	"github.com/go-webauthn/webauthn/protocol"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

func (p accountPages) beginPasskeySignIn(r *ui.Request) error {
	options, err := p.Passkeys.BeginSignIn()
	if err != nil {
		return err
	}
	return r.JSON(options)
}

func (p accountPages) finishPasskeySignIn(r *ui.Request) error {
	token, err := p.Passkeys.FinishSignIn(r.Context(), r.Body)
	if err != nil {
		return err
	}
	ui.SessionCookie.Set(r, token)
	return r.Text(http.StatusOK, i18n.Raw("/"))
}

func (p accountPages) beginPasskeyRegistration(r *ui.Request) (err error) {
	var options *protocol.CredentialCreation
	if code := r.PostFormValue("code"); code != "" {
		options, err = p.Passkeys.BeginJoin(r.Context(), code, ReadIdentity(r))
	} else {
		options, err = p.Passkeys.BeginAdd(r.Context(), r.SessionToken(), r.PostFormValue("label"))
	}
	if err != nil {
		return err
	}
	return r.JSON(options)
}

// finishPasskeyRegistration stores a new passkey. It responds with the path of the page that the browser's script
// should open next.
func (p accountPages) finishPasskeyRegistration(r *ui.Request) error {
	token, err := p.Passkeys.FinishRegistration(r.Context(), r.Body)
	if err != nil {
		return err
	}
	if token == "" {
		return r.Text(http.StatusOK, i18n.Raw("/account"))
	}
	if err := p.welcome(r, token); err != nil {
		return err
	}
	return r.Text(http.StatusOK, i18n.Raw("/"))
}

func (p accountPages) removePasskey(r *ui.Request) error {
	if err := p.Passkeys.Remove(r.Context(), r.SessionToken(), r.PathID("passkey")); err != nil {
		return err
	}
	return r.Redirect("/account")
}
