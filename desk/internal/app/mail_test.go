package app_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/auth/ssotest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/internal/monitor"
)

func TestStaffSeeAndResendUndeliveredMail(t *testing.T) {
	t.Parallel()
	inbox := smtptest.Start(t)
	d := desktest.Start(t, func(cfg *app.Config) { cfg.SMTP = inbox.Config })
	rita, client := d.Hire("Rita", authz.Reception), d.AddClient("Couriers")
	invite := func(address string) bool {
		invitation, err := d.Clients.Invite(t.Context(), rita.Principal, client, auth.Identity{Name: address, Email: address},
			auth.Access{Role: authz.ClientAdministrator}, i18n.English)
		desktest.Must(t, err)
		return invitation.Mailed
	}
	key, err := keyfile.ReadKeyFile(d.Config.Cluster.KeyPath(desktest.Lyon, keyfile.UseDesk), nil)
	desktest.Must(t, err)
	wantProblems := func(want ...string) {
		t.Helper()
		problems, err := app.Problems(t.Context(), d.Config.Dir, key.Seed)
		desktest.Must(t, err)
		if !slices.EqualFunc(problems, want, func(problem error, code string) bool { return fault.Code(problem) == code }) {
			t.Errorf("the doctor sees %v, want %q", problems, want)
		}
	}

	inbox.Refuse(smtptest.Recipient, "550 5.1.1")
	invite("unknown@couriers.example")
	rita.WaitFor("/", msg("mail.todo.abandoned", "count", "1"))
	inbox.Refuse(smtptest.Data, "550 5.4.5")
	invite("ines@couriers.example")
	rita.WaitFor("/", msg("mail.todo.outage"))
	if invite("jo@couriers.example") {
		t.Error("an invitation is said to be mailed during an outage")
	}
	wantProblems("outside_refused", "undelivered")
	if problems, _ := app.Problems(t.Context(), d.Config.Dir, key.Seed); !strings.Contains(problems[1].Error(), "messages: 3 (2 waiting") {
		t.Errorf("the doctor reports %v, but the page lists three mails", problems[1])
	}
	w := httptest.NewRecorder()
	monitor.New("desk", d.Status.Ready, d.Status).Metrics().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	for _, line := range []string{`mails{state="waiting"} 2`, `mails{state="rejected"} 1`, `outside_up{service="mail"} 0`} {
		if !strings.Contains(w.Body.String(), line) {
			t.Errorf("the metrics lack %s", line)
		}
	}
	page := rita.Get("/mail").Lacks("/join")
	page.Row("ines@couriers.example", msg("mail.state.waiting"), "550 5.4.5")
	page.Row("unknown@couriers.example", msg("mail.state.rejected"))
	rejected, test := page.Values("mail")[2], desktest.Set(nil, "do", "test") // the oldest mail is last
	rita.Post("/mail", test).WantStatus(http.StatusUnprocessableEntity).Shows("550 5.4.5")

	inbox.Accept()
	rita.Post("/mail", test).Shows(msg("mail.test.sent"))
	desktest.WaitForMail(t, inbox, msg("mail.test.body"))
	inbox.Wait(t, "ines@couriers.example")
	rita.Post("/mail", desktest.Set(nil, "do", "resend", "mail", rejected)).Shows(msg("mail.invitation.rejected"))
	invite("unknown@couriers.example")
	inbox.Wait(t, "unknown@couriers.example")
	rita.WaitFor("/mail", msg("mail.none"))
	rita.Post("/mail", desktest.Set(nil, "do", "discard", "mail", rejected)).Shows(msg("mail.too_late"))
	wantProblems()
}

func TestUndeliveredMailEndsWithItsInvitation(t *testing.T) {
	t.Parallel()
	inbox := smtptest.Start(t)
	d := desktest.Start(t, func(cfg *app.Config) { cfg.SMTP = inbox.Config })
	rita, client := d.Hire("Rita", authz.Reception), d.AddClient("Couriers")
	team := fmt.Sprintf("/clients/%d/team", client)
	invite := func(name, address, reply string) {
		inbox.Refuse(smtptest.Recipient, reply)
		_, err := d.Clients.Invite(t.Context(), rita.Principal, client, auth.Identity{Name: name, Email: address},
			auth.Access{Role: authz.ClientAdministrator}, i18n.English)
		desktest.Must(t, err)
		rita.WaitFor("/mail", reply)
	}
	invite("Ines", "typo@couriers.example", "550 5.1.1")
	rita.Get("/mail").Shows(msg("mail.invitation.new")).Shows(msg("mail.invitation.rejected"))
	rita.Get(team).WantStatus(http.StatusOK)

	invite("Ines", "ines@couriers.example", "450 4.2.0")
	rita.Get("/mail").Lacks("typo@")
	rita.Get("/").Lacks(msg("mail.todo.abandoned", "count", "1"))
	invite("Ines", "namesake@couriers.example", "452 4.2.2")
	overview, err := d.PortalAuth.ForClient(rita.Principal, client).Overview(t.Context(), "", "")
	if desktest.Must(t, err); len(overview.Invitations.Items) != 2 {
		t.Fatalf("open invitations: %+v", overview.Invitations.Items)
	}
	for _, invitation := range overview.Invitations.Items {
		rita.Post(team, desktest.Set(nil, "do", fmt.Sprint("revoke-", invitation.ID)))
	}
	rita.Get("/mail").Shows(msg("mail.none"))
}

func TestFailingServicesInABrowser_Long(t *testing.T) {
	t.Parallel()
	b, inbox, provider := desktest.NewBrowser(t), smtptest.Start(t), ssotest.Start(t)
	d := desktest.Start(t, func(cfg *app.Config) {
		cfg.SMTP = inbox.Config
		cfg.SSO = auth.SSOConfig{Issuer: provider.URL, ClientID: ssotest.ClientID, ClientSecret: ssotest.ClientSecret}
	})
	link, err := d.Auth.InviteAdministrator(t.Context())
	desktest.Must(t, err)
	provider.SetClaims(ssotest.Claims{"sub": "1", "name": "Ada"})
	b.As(d.Visitor())
	b.Open(strings.TrimPrefix(link, d.URL.String()))
	b.Click("#sso")
	b.Click("#approve")
	b.See(msg("sso.address"))
	b.Inspect("sso-address")
	b.Fill("#email", "ada@garage.example")
	b.Click(b.Button(msg("signin.continue")))
	b.See(msg("menu.status"))

	rita, client := d.Hire("Rita", authz.Administrator), d.AddClient("Couriers")
	for _, reply := range []string{"550 5.1.1", "550 5.4.5"} {
		inbox.Refuse(smtptest.Recipient, reply)
		_, err := d.Clients.Invite(t.Context(), rita.Principal, client, auth.Identity{Name: "Ines", Email: "ines@couriers.example"},
			auth.Access{Role: authz.ClientAdministrator}, i18n.English)
		desktest.Must(t, err)
		rita.WaitFor("/mail", reply)
	}
	for path, name := range map[string]string{"/status": "status-outage", "/mail": "mail"} {
		b.Open(path)
		b.See(msg("outside.cause.outside_refused"))
		b.Inspect(name)
	}
}
