package app_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/auth/ssotest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// accountMenu selects the control that reveals the button for signing out.
const accountMenu = `details:has([action="/signout"]) > summary`

func TestFirstAdministratorInBrowser_Long(t *testing.T) {
	t.Parallel()
	b, d := desktest.NewBrowser(t), desktest.Start(t)
	link, err := d.Auth.InviteAdministrator(t.Context())
	desktest.Must(t, err)
	b.As(d.Visitor())
	b.AddAuthenticator()
	b.Open(link)
	b.Click("#with-password summary")
	b.Inspect("join")
	b.Fill("#name", "Ada")
	b.Click("#new-passkey button")
	b.See(msg("auth.email.invalid"))
	b.Fill("#email", "ada@garage.example")
	b.Click("#new-passkey button")
	b.See(msg("setup.key"))

	b.Click(accountMenu)
	b.Click(b.Button(msg("layout.sign_out")))
	b.See(msg("passkey.use"))
	b.Inspect("signin")
	b.Click("#passkey button")
	b.Click(b.Link(msg("menu.people")))
	b.See(msg("people.invite"))
	b.Click(`#language [value=de]`)
	b.WaitUntil(func(page *desktest.Page) { page.WantLanguage(i18n.German).Shows(msg("people.invite")) })
	b.Fill("#invite-name", "Bo")
	b.Click("[name=role][value=reception]")
	b.Fill("#invite-limit", "x")
	b.Press("\r")
	b.Wait(`document.querySelector("#invite-limit[aria-invalid]")`)
	b.Inspect("people")
	b.Fill("#invite-limit", "500,-")
	b.Press("\r")
	b.See(msg("people.invited", "name", "Bo"))
	b.Inspect("invited")
	for name, path := range map[string]string{
		"person": "/people/1", "activity": "/activity", "status": "/status", "error": "/elsewhere",
	} {
		b.Open(path)
		b.Inspect(name)
	}
}

func TestAddAndRemovePasskeyByKeyboard_Long(t *testing.T) {
	t.Parallel()
	b, d := desktest.NewBrowser(t), desktest.Start(t)
	bo := inviteUser(t, d.Hire("Ada", authz.Administrator), "Bo", authz.Reader)
	b.As(d.Visitor())
	b.AddAuthenticator()
	b.Open("/account")
	b.TabTo("#with-password summary", "\r")
	b.TabTo("#email", bo.email)
	b.TabTo("#password", invitedPassword)
	b.TabTo("#code", bo.nextCode()+"\r")
	// Some password managers return credentials whose toJSON throws.
	b.Eval(`PublicKeyCredential.prototype.toJSON = () => { throw new TypeError("Illegal invocation") }; ""`)
	b.TabTo("#label", "Tablet\r")
	b.See(msg("passkey.created"))
	b.Inspect("account")
	bo.Get("/account").Shows("Tablet")

	b.TabTo("#passkeys button", "\r")
	b.See(msg("passkey.none"))
	bo.Get("/account").Lacks(msg("layout.sign_out"))
	b.TabTo(accountMenu, "\r")
	b.TabTo(b.Button(msg("layout.sign_out")), "\r")
	b.TabTo("#passkey button", "\r")
	b.See(msg("auth.passkey.unknown"))
}

func TestIdleTabsDoNotKeepEachOtherSignedIn_Long(t *testing.T) {
	t.Parallel()
	first, second, d := desktest.NewBrowser(t), desktest.NewBrowser(t), desktest.Start(t)
	user := d.Hire("Ada", authz.Reader)
	advance := func(by time.Duration, tabs ...*desktest.Browser) {
		d.Cluster.Advance(by)
		for _, tab := range tabs {
			tab.Eval(fmt.Sprintf(`{ const now = Date.now; Date.now = () => now() + %d }`, by.Milliseconds()))
		}
	}
	for _, tab := range []*desktest.Browser{first, second} {
		tab.As(user)
		tab.Open("/account")
	}
	advance(13*time.Minute, first, second)
	first.See(msg("session.idle"))
	second.Click("#stay")
	second.Wait(`document.getElementById("ending").hidden`)

	// The first tab reaches its original timeout. It finds out that the session was extended, without extending the
	// session again.
	advance(5*time.Minute, first, second)
	first.Wait(`location.pathname === "/account" && document.getElementById("ending").hidden`)
	advance(10*time.Minute+5*time.Second, first, second)
	first.See(msg("signin.ended"))
	second.See(msg("signin.ended"))

	// A busy user is warned before the absolute limit.
	user.SignIn()
	const requests = 60
	for range requests {
		d.Cluster.Advance((auth.MaxSession - 2*time.Minute) / requests)
		user.Post("/stay", nil)
	}
	first.As(user)
	first.Open("/account")
	first.See(msg("session.limit"))
	first.Inspect("session-limit")
}

// The provider is at 127.0.0.1 and the desk at localhost, so the browser applies its cross-site cookie rules.
func TestSingleSignOnInBrowser_Long(t *testing.T) {
	t.Parallel()
	b, provider := desktest.NewBrowser(t), ssotest.Start(t)
	d := desktest.Start(t, func(cfg *app.Config) {
		cfg.SSO = auth.SSOConfig{Issuer: provider.URL, ClientID: ssotest.ClientID, ClientSecret: ssotest.ClientSecret}
	})
	provider.SetClaims(ssotest.Claims{"sub": "17", "email": "bo@garage.example"})
	b.As(d.Visitor())
	b.Open(createInvitation(d.Hire("Ada", authz.Administrator), "Bo", authz.Reader))
	b.Click("#sso")
	b.Click("#approve")
	b.Click(accountMenu)
	b.Click(b.Button(msg("layout.sign_out")))
	b.See(msg("signin.trouble"))

	b.Open("/account")
	b.Click("#sso")
	b.Click("#approve")
	b.See(msg("sso.linked"))
}
