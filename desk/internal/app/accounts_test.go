package app_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

const invitedPassword = "three plain words"

// invitedUser has joined through the desk's own forms, with a password and one-time codes.
type invitedUser struct {
	*desktest.User
	t             *testing.T
	email, secret string
}

// createInvitation returns the path of a new invitation.
func createInvitation(admin *desktest.User, name string, role authz.Role) string {
	return admin.Post("/people/invite", desktest.Set(nil, "name", name, "role", string(role))).Find(`/join\?code=[\w-]+`)
}

func acceptInvitation(t *testing.T, visitor *desktest.User, path, name string) invitedUser {
	t.Helper()
	page := visitor.Get(path)
	u := invitedUser{User: visitor, t: t, email: name + "@garage.example", secret: page.Find(`\b[A-Z2-7]{32}\b`)}
	u.Post("/join", page.Form("code", "name", name, "email", u.email, "password", invitedPassword, "once", u.nextCode())).
		Shows(msg("layout.sign_out"))
	return u
}

func inviteUser(t *testing.T, admin *desktest.User, name string, role authz.Role) invitedUser {
	t.Helper()
	return acceptInvitation(t, admin.Desk.Visitor(), createInvitation(admin, name, role), name)
}

func (u invitedUser) nextCode() string {
	u.Desk.Cluster.Advance(30 * time.Second)
	code, err := totp.GenerateCode(u.secret, u.Desk.Cluster.Now())
	desktest.Must(u.t, err)
	return code
}

// submitSignIn fills in and submits a sign-in page.
func (u invitedUser) submitSignIn(page *desktest.Page) *desktest.Page {
	return u.Post("/signin", page.Form("password", "email", u.email, "password", invitedPassword, "code", u.nextCode()))
}

func TestSessionTimeoutAndSignOut(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	bo := inviteUser(t, d.Hire("Ada", authz.Administrator), "Bo", authz.Reception)
	visit := bo.NewVisit(desktest.VIN(1), "84,210", "work0", "Brakes")

	// These are all the requests that an idle tab makes. None of them counts as activity.
	d.Cluster.Advance(auth.IdleTimeout - 2*time.Minute)
	bo.Get("/session").Lacks(`"idle":0`)
	bo.Get("/signin?ended=1&next=/cars").Shows(msg("signin.done"))
	bo.Try("/favicon.ico")
	d.Cluster.Advance(2 * time.Minute)
	bo.Get("/session").Shows(`"idle":0`)

	signInPage := bo.Post("/visit", visit).Shows(msg("signin.ended"), msg("signin.draft"))
	if draft := bo.submitSignIn(signInPage).Form("vin"); draft.Get("km") != "84,210" || draft.Get("work0") != "Brakes" {
		t.Errorf("draft after signing in again = %v", draft)
	}

	cookies := bo.Client.Jar.Cookies(d.URL)
	bo.Post("/signout", nil)
	bo.Client.Jar.SetCookies(d.URL, cookies)
	bo.Get("/cars").Lacks(msg("layout.sign_out"))
}

func TestManagingAccounts(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Administrator)
	ada.Get("/people").Shows(msg("people.sole_administrator"))
	leaver := inviteUser(t, ada, "Leaver", authz.Administrator)
	ada.Post("/people/2", desktest.Set(nil, "act", "close")).
		WantStatus(http.StatusUnprocessableEntity).Shows(msg("auth.administrators"))
	for _, path := range []string{"/people/2", "/people/invite"} {
		page := ada.Post(path, desktest.Set(nil, "name", "Cus", "role", "customer", "limit", "a lot", "cars", "VF1")).
			WantStatus(http.StatusUnprocessableEntity).
			Shows(msg("form.invalid_amount"), msg("auth.vehicles.invalid", "text", "VF1"))
		if form := page.Form("limit"); form.Get("limit") != "a lot" || form.Get("cars") != "VF1" {
			t.Errorf("%s lost the input: %v", path, form)
		}
	}

	cy := inviteUser(t, ada, "Cy", authz.Administrator)
	retained := createInvitation(leaver.User, "Trainee", authz.Administrator)
	ada.Get("/people").Shows("Trainee", msg("people.state.no_key"))
	ada.Post("/people/2", desktest.Set(nil, "act", "close")).WantStatus(http.StatusOK).Lacks("Leaver", "Trainee")
	leaver.submitSignIn(leaver.Get("/people")).WantStatus(http.StatusUnauthorized)
	leaver.Try(retained).WantStatus(http.StatusNotFound)
	ada.Get("/activity").Lacks("Leaver").
		Row(msg("audit.account.closed"), msg("activity.closed_account", "number", "2")).Cell(msg("activity.actor")).
		Shows("Ada")

	link := ada.Post("/people/3", desktest.Set(nil, "act", "again")).Find(`/join\?code=[\w-]+`)
	cy.submitSignIn(cy.Get("/people")).WantStatus(http.StatusUnauthorized)
	acceptInvitation(t, cy.User, link, "Cy").Get("/people").
		Row("cy@garage.example", msg("role.administrator")).Cell(msg("people.number")).ShowsExactly("3")
}

func TestLanguageChoice(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Administrator)
	ada.Header.Set("Accept-Language", "it-CH")
	ada.Post("/people/1", ada.Get("/people/1").WantLanguage(i18n.Italian).Form("limit", "limit", "1.500,5"))
	ada.Post("/language", desktest.Set(nil, "language", "xx")).WantStatus(http.StatusUnprocessableEntity)
	german := ada.Post("/language", ada.Get("/people/1").Form("back", "language", "de")).WantLanguage(i18n.German)
	if limit := german.Field(msg("people.limit")).Attr("value"); limit != "1.500,50 EUR" {
		t.Errorf("limit = %q", limit)
	}
	ada.Post("/signout", nil).WantLanguage(i18n.German).Shows(msg("signin.title"))

	otherBrowser := d.Visitor()
	otherBrowser.Principal = ada.Principal
	otherBrowser.SignIn()
	otherBrowser.Get("/account").WantLanguage(i18n.German).Shows(msg("profile.title"))
}

func TestRestoredDeskDefersToTheLog(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Administrator)
	leaver := inviteUser(t, ada, "Leaver", authz.Reception)
	leaver.Register()
	visit := leaver.CheckIn(desktest.VIN(1), "84210", "work0", "Brakes", "price0", "731.45")

	key, err := keyfile.ReadKeyFile(d.Config.Cluster.KeyPath(desktest.Lyon, keyfile.UseDesk), nil)
	desktest.Must(t, err)
	backupDir := t.TempDir()
	desktest.Must(t, app.Backup(t.Context(), d.Config.Dir, backupDir, key.Seed))

	d.Hire("Anna", authz.Reception) // account 3, which the backup lacks
	revokeRecordKey(t, d, ada.Get("/people/2").Find(`key revoke (\w+)`))

	d.Stop()
	d.Config.Dir = t.TempDir()
	desktest.Must(t, app.Restore(t.Context(), d.Config.Dir, backupDir, key.Seed))
	d.Start()

	leaver.submitSignIn(leaver.Get("/")).WantStatus(http.StatusUnauthorized).Shows(msg("auth.key_revoked"))
	if page := ada.Get("/"); !strings.HasPrefix(page.Path, "/signin") {
		t.Error("a session survived the restore")
	}
	ada.SignIn()
	ada.Get(visit.Path).Shows("731.45")
	inviteUser(t, ada, "Bruno", authz.Reception).Get("/").Shows("account-4.request")
}

func revokeRecordKey(t *testing.T, d *desktest.Desk, keyID string) {
	t.Helper()
	key, err := keyfile.ReadKeyFile(d.Config.Cluster.KeyPath(desktest.Lyon+"/chief", keyfile.UseAdmin), nil)
	desktest.Must(t, err)
	signer, err := key.Signer()
	desktest.Must(t, err)
	member, err := d.Cluster.As(desktest.Lyon).Member(t.Context(), desktest.Lyon, false)
	desktest.Must(t, err)
	d.Cluster.Submit(desktest.Lyon, record.Draft{
		Type: "key.revoked/1", Author: desktest.Lyon, Actor: "chief", Subjects: []string{record.MemberSubject(desktest.Lyon)},
		Body: jcs.Make().With("key_id", jcs.Text(keyID)).With("name", jcs.Text(desktest.Lyon)).
			With("prev", jcs.Text(member.Last)).With("reason", jcs.Text("retired")),
	}, signer)
}
