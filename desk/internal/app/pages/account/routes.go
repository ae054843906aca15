package account

import (
	"embed"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/status"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// Templates holds the package's pages, for ui.Config.
//
//go:embed templates
var Templates embed.FS

// Pages holds the services behind the package's routes.
type Pages struct {
	Auth     *auth.Service
	Passkeys *auth.Passkeys
	SSO      *auth.SSO // nil if single sign-on is not configured
	Status   *status.Service
}

// OwnRoutes returns the routes by which users sign in and manage their own credentials. The portal serves them too.
func (p *Pages) OwnRoutes() []ui.Route {
	return []ui.Route{
		ui.HandlePublic("GET /signin", p.showSignIn),
		ui.HandlePublic("POST /signin", p.signIn),
		ui.HandlePublic("POST /signout", p.signOut),
		ui.HandlePublic("GET /join", p.showJoin),
		ui.HandlePublic("POST /join", p.join),
		ui.HandlePublic("POST /passkey", p.beginPasskeySignIn).ForScript(),
		ui.HandlePublic("POST /passkey/used", p.finishPasskeySignIn).ForScript(),
		ui.HandlePublic("POST /passkey/new", p.beginPasskeyRegistration).ForScript(),
		ui.HandlePublic("POST /passkey/made", p.finishPasskeyRegistration).ForScript(),
		ui.HandlePublic("POST /language", p.setLanguage),
		ui.HandlePublic("GET /session", func(r *ui.Request) error { return r.JSON(r.Remaining()) }).ForScript(),

		ui.Handle("POST /stay", authz.OwnAccount, (*ui.Request).NoContent),
		ui.Handle("GET /account", authz.OwnAccount, p.showProfile),
		ui.Handle("POST /account/password", authz.OwnAccount, p.changePassword),
		ui.Handle("POST /account/passkeys/{passkey}/remove", authz.OwnAccount, p.removePasskey),
	}
}

// Routes returns the routes of the staff site.
func (p *Pages) Routes() []ui.Route {
	return append(p.OwnRoutes(),
		ui.HandlePublic("GET /sso", p.beginSSO),
		ui.HandlePublic("GET /sso/callback", p.finishSSO),
		ui.Handle("GET /key", authz.SignRecords, p.downloadKeyRequest),

		ui.Handle("GET /people", authz.ManageAccounts, p.showPeople),
		ui.Handle("GET /people/requests", authz.ManageAccounts, p.downloadRequests),
		ui.Handle("POST /people/invite", authz.ManageAccounts, p.invite),
		ui.Handle("POST /people/invitations/{invitation}/revoke", authz.ManageAccounts, p.revokeInvitation),
		ui.Handle("GET /people/{no}", authz.ManageAccounts, p.showPerson),
		ui.Handle("POST /people/{no}", authz.ManageAccounts, p.changePerson),
		ui.Handle("GET /people/{no}/key", authz.ManageAccounts, p.downloadKeyRequest),
		ui.Handle("GET /activity", authz.ViewAudit, p.showActivity),
		ui.Handle("GET /status", authz.ViewStatus, p.showStatus),
	)
}

// parseID parses a row ID. For invalid text it returns 0, which matches no row.
func parseID(text string) int64 {
	id, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0
	}
	return id
}
