package platform

import (
	"embed"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

//go:embed assets/accounts
var accountAssets embed.FS

// Accounts is signing in, and the administration of staff accounts.
func Accounts(a *Area) Feature {
	const credential = "a credential is a secret, and tells its holder nothing new"
	staff := accountPages{Auth: a.Auth, Passkeys: auth.NewPasskeys(a.Auth), SSO: auth.NewSSO(a.Auth, a.SSO, a.Logger)}
	portal := accountPages{Auth: a.PortalAuth, Passkeys: auth.NewPasskeys(a.PortalAuth), Portal: true}
	var tasks []jobs.Task
	if staff.SSO != nil {
		tasks = append(tasks, jobs.Task{Name: "sso", Every: 10 * time.Second, Run: staff.SSO.CheckProvider})
	}
	return Feature{
		Name:        "platform/accounts",
		Permissions: []authz.Permission{authz.OwnAccount, authz.ManageAccounts, authz.UsePortal},
		Assets:      accountAssets,
		Staff: Site{
			Menu: []ui.MenuItem{{
				Position: 140, Group: ui.GroupOther, Section: "people", Icon: "person",
				Label: i18n.M("menu.people"), URL: "/people", Permission: authz.ManageAccounts,
			}},
			Tabs: []ui.MenuItem{
				{Position: 10, Section: "people", Label: i18n.M("menu.people"), URL: "/people", Permission: authz.ManageAccounts},
				{Position: 20, Section: "people", Label: i18n.M("activity.title"), URL: "/activity", Permission: authz.ViewAudit},
			},
			Routes: staff.staffRoutes(),
			Setup:  []ui.SetupSource{staff.setup},
		},
		Portal: Site{Routes: portal.ownRoutes()},
		Tasks:  tasks,
		Data: privacy.Data{
			Personal: []string{"accounts", "passkeys"},
			Unexported: map[string]string{
				"passwords": credential, "sso_identities": credential, "sessions": credential, "invitations": credential,
				"password_resets": credential, "calendar_feeds": credential, "api_tokens": credential,
				"sign_in_failures": "it holds only a counter that limits the guessing of passwords",
			},
			Erase:  func(tx *store.Tx, c privacy.Customer) error { return auth.CloseClient(tx, c.ID) },
			Export: auth.Export,
		},
	}
}

// accountPages serves the accounts of one site. Redirect targets taken from a request are limited to that site, and
// an invitation's link is shown once, when it is created.
type accountPages struct {
	Auth     *auth.Service
	Passkeys *auth.Passkeys
	SSO      *auth.SSO // nil if single sign-on is not configured
	Portal   bool
}

// ownRoutes returns the routes by which users sign in and manage their own credentials. The portal serves them too.
func (p accountPages) ownRoutes() []ui.Route {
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

// staffRoutes returns the routes of the staff site.
func (p accountPages) staffRoutes() []ui.Route {
	return append(p.ownRoutes(),
		ui.HandlePublic("GET /sso", p.beginSSO),
		ui.HandlePublic("GET /sso/callback", p.finishSSO),
		ui.HandlePublic("POST /sso/address", p.joinWithAddress),
		ui.Handle("GET /key", authz.SignRecords, p.downloadKeyRequest),

		ui.Handle("GET /people", authz.ManageAccounts, p.showPeople),
		ui.Handle("GET /people/requests", authz.ManageAccounts, p.downloadRequests),
		ui.Handle("POST /people/invite", authz.ManageAccounts, p.invite),
		ui.Handle("POST /people/invitations/{invitation}/revoke", authz.ManageAccounts, p.revokeInvitation),
		ui.Handle("GET /people/{no}", authz.ManageAccounts, p.showPerson),
		ui.Handle("POST /people/{no}", authz.ManageAccounts, p.changePerson),
		ui.Handle("GET /people/{no}/key", authz.ManageAccounts, p.downloadKeyRequest),
		ui.Handle("GET /activity", authz.ViewAudit, p.showActivity),
	)
}
