package notify_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

var receptionist = authz.Principal{Account: 9, Role: authz.Reception}

func (f fixture) send(m notify.Mail) {
	storetest.Update(f.t, f.db, func(tx *store.Tx) error { return f.Send(tx, m) })
}

func (f fixture) outbox() notify.Outbox {
	f.t.Helper()
	outbox, err := f.Outbox(f.t.Context(), receptionist, "")
	f.must(err)
	return outbox
}

func TestOnlyTheRecipientsFaultEndsDelivery(t *testing.T) {
	for _, c := range []struct {
		step   smtptest.Step
		reply  string
		state  notify.State
		outage string
	}{
		{smtptest.Recipient, "550 5.1.1", notify.Rejected, ""},
		{smtptest.Data, "550 5.2.1", notify.Rejected, ""},
		{smtptest.Recipient, "450 4.2.0", notify.Waiting, ""},
		{smtptest.Recipient, "552 5.2.2", notify.Waiting, ""},
		{smtptest.Recipient, "550", notify.Waiting, ""},
		{smtptest.Recipient, "501", notify.Waiting, ""},
		{smtptest.Data, "554 5.7.1", notify.Waiting, ""},
		{smtptest.Data, "550 5.4.5", notify.Waiting, "outside_refused"},
		{smtptest.Recipient, "553 5.1.8", notify.Waiting, "outside_refused"},
		{smtptest.Sender, "550 5.1.1", notify.Waiting, "outside_refused"},
		{smtptest.Sender, "530 5.7.0", notify.Waiting, "outside_credentials"},
	} {
		t.Run(string(c.step)+" "+c.reply, func(t *testing.T) {
			f := setUp(t)
			f.smtp.Refuse(c.step, c.reply)
			f.post(1, "recalled")
			f.pass(0)
			f.pass(59 * time.Second)
			outbox := f.outbox()
			if len(outbox.Items) != 1 || outbox.Items[0].State != c.state || outbox.Items[0].Reply != c.reply ||
				outbox.Outage.Code != c.outage || strings.Contains(outbox.Outage.Detail, "@") || f.smtp.Refusals.Load() != 1 {
				t.Fatalf("%+v after %d attempts", outbox, f.smtp.Refusals.Load())
			}
			f.smtp.Accept()
			if f.pass(time.Hour); c.state == notify.Rejected {
				f.wantMails("recalled", 0)
				f.must(f.Resend(t.Context(), receptionist, outbox.Items[0].ID))
			}
			f.wantMails("recalled", 1)
			if outbox := f.outbox(); len(outbox.Items) > 0 || outbox.Outage.Failures > 0 {
				t.Errorf("after the delivery: %+v", outbox)
			}
		})
	}
}

func TestLongOutage(t *testing.T) {
	f := setUp(t)
	f.smtp.Refuse(smtptest.Sender, "535 5.7.8")
	f.post(1, "recalled")
	f.send(notify.Mail{Client: 1, To: "reset@client.example", ValidFor: time.Hour})
	f.send(notify.Mail{To: "erased@client.example", Subject: i18n.Raw("Erased")})
	for range 24 * 12 {
		f.pass(5 * time.Minute)
	}
	if attempts := f.smtp.Refusals.Load(); attempts < 30 || attempts > 55 {
		t.Errorf("%d failed sign-ins in a day", attempts)
	}
	f.pass(3 * 24 * time.Hour)
	for _, m := range f.outbox().Items {
		if m.State != notify.Expired || m.TooLate == strings.HasPrefix(m.To, "client_") || (m.To == "") != (m.Subject == "Erased") {
			t.Errorf("after four days: %+v", m)
		}
		if m.TooLate && fault.Code(f.Resend(t.Context(), receptionist, m.ID)) != "field" {
			t.Errorf("%+v can be sent again", m)
		}
	}

	// The outage ends although no mail is waiting. The notification is retained for as long as it takes.
	f.smtp.Accept()
	f.pass(365 * 24 * time.Hour)
	if outbox := f.outbox(); len(outbox.Items) != 1 || outbox.Outage.Failures > 0 {
		t.Fatalf("after a year: %+v", outbox)
	}
	storetest.Update(t, f.db, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE accounts SET email = 'corrected@client.example' WHERE id = ?`, financier.Account)
	})
	f.must(f.Resend(t.Context(), receptionist, ""))
	f.wantMails("", 1)
	f.wantMails("corrected@", 1)
}

// A server that refuses every message without saying why must not receive the whole backlog.
func TestRepeatedUnclearRefusalsPauseAllMail(t *testing.T) {
	f := setUp(t)
	f.smtp.Refuse(smtptest.Recipient, "550 5.7.1")
	for i := range 10 {
		f.post(1, fmt.Sprint(i))
	}
	if f.pass(0); f.smtp.Refusals.Load() != 3 || f.outbox().Outage.Failures != 1 {
		t.Errorf("%d attempts: %+v", f.smtp.Refusals.Load(), f.outbox().Outage)
	}
	f.smtp.Accept()
	f.pass(time.Hour)
	f.wantMails("", 10)
}

func TestInternationalAddresses(t *testing.T) {
	f := setUp(t, func(c *notify.SMTPConfig) {
		c.From, c.PortalURL = "desk@bücher.example", "https://kunden.bücher.example"
	})
	f.send(notify.Mail{Client: 1, To: "jo@müller.example"})
	f.send(notify.Mail{Client: 1, To: "jö@mueller.example"}) // needs SMTPUTF8, which the server lacks
	f.wantMails("", 1)
	got := f.smtp.Wait(t, "jo@xn--mller-kva.example")
	if got.Hello != "kunden.xn--bcher-kva.example" || got.Header.Get("From") != "<desk@xn--bcher-kva.example>" {
		t.Errorf("received %+v", got)
	}
	if left := f.outbox().Items; len(left) != 1 || left[0].State != notify.Rejected {
		t.Errorf("undelivered: %+v", left)
	}
}

func TestXOAUTH2(t *testing.T) {
	for grant, refreshToken := range map[string]string{"client_credentials": "", "refresh_token": "refresh 0"} {
		t.Run(grant, func(t *testing.T) {
			var issued atomic.Int64
			var busy atomic.Bool
			endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if busy.Load() {
					w.Header().Set("Retry-After", "7200")
					w.WriteHeader(http.StatusTooManyRequests)
					return
				}
				stale := refreshToken != "" && r.FormValue("refresh_token") != fmt.Sprint("refresh ", issued.Load())
				if r.FormValue("grant_type") != grant || r.FormValue("client_secret") != "secret" || stale {
					t.Errorf("token request: %v", r.Form)
				}
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprintf(w, `{"access_token":"token%d","refresh_token":"refresh %[1]d","expires_in":3600}`, issued.Add(1))
			}))
			defer endpoint.Close()
			f := setUp(t, func(c *notify.SMTPConfig) {
				c.Server, c.Hello = strings.Replace(c.Server, "//", "//desk%40garage.example@", 1), "out.garage.example"
				c.OAuth = notify.OAuth{TokenURL: endpoint.URL, ClientID: "desk", ClientSecret: "secret", RefreshToken: refreshToken}
			})
			f.must(f.Probe(t.Context()))
			f.smtp.Refuse(smtptest.Auth, "535 5.7.3") // the cached token was revoked
			f.post(1, "recalled")
			if f.pass(0); f.outbox().Outage.Code != "outside_credentials" {
				t.Errorf("outage: %+v", f.outbox().Outage)
			}
			f.smtp.Accept()
			busy.Store(true)
			f.pass(time.Hour)
			busy.Store(false)
			f.pass(time.Hour)
			f.wantMails("recalled", 0)
			f.pass(time.Hour)
			f.wantMails("recalled", 1)
			signIn := func(token string) string { return "user=desk@garage.example\x01auth=Bearer " + token + "\x01\x01" }
			want := []string{signIn("token1"), signIn("token1"), signIn("token2"), signIn("token3")} // token2 is the immediate retry
			if got := f.smtp.SignIns(); !slices.Equal(got, want) {
				t.Errorf("sign-ins: %q", got)
			}
			if hello := f.smtp.Wait(t, "recalled").Hello; hello != "out.garage.example" {
				t.Errorf("EHLO %s", hello)
			}
		})
	}
}

func TestInvalidMailSettings(t *testing.T) {
	oauth := notify.OAuth{TokenURL: "https://id.example/token", ClientID: "desk", ClientSecret: "secret"}
	for name, c := range map[string]notify.SMTPConfig{
		"bare EHLO name":      {Server: "smtp://mail.example", Hello: "desk"},
		"EHLO with a command": {Server: "smtp://mail.example", Hello: "a.example\r\nRSET"},
		"OAuth without user":  {Server: "smtp://mail.example", OAuth: oauth},
		"OAuth and password":  {Server: "smtp://desk@mail.example", OAuth: oauth, Password: "secret"},
		"unencrypted tokens": {Server: "smtp://desk@mail.example", OAuth: notify.OAuth{
			TokenURL: "http://id.example", ClientID: "desk", ClientSecret: "secret",
		}},
	} {
		c.From = "desk@garage.example"
		if _, err := c.Parse(); fault.Code(err) != "usage" {
			t.Errorf("%s: %v", name, err)
		}
	}
}
