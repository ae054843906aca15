package notify_test

import (
	"errors"
	"log/slog"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

type fixture struct {
	*notify.Service
	t    *testing.T
	db   *store.DB
	smtp *smtptest.Server
	now  *time.Time
}

var (
	orderer   = authz.Principal{Account: 1, Client: 1, Role: authz.ClientCustomer}
	financier = authz.Principal{Account: 2, Client: 1, Role: authz.ClientFinancier}
	stranger  = authz.Principal{Account: 3, Client: 2, Role: authz.Owner}
)

// setUp returns a service without its background loop, so that tests decide when mail is sent.
func setUp(t *testing.T, options ...func(*notify.SMTPConfig)) fixture {
	t.Parallel()
	f := fixture{t: t, smtp: smtptest.Start(t), now: new(time.Now())}
	f.db = storetest.OpenWithClock(t, func() time.Time { return *f.now })
	for _, option := range options {
		option(&f.smtp.Settings)
	}
	server, err := f.smtp.Settings.Parse()
	f.must(err)
	site := &url.URL{Scheme: "https", Host: "portal.example"}
	f.Service = notify.New(notify.Config{DB: f.db, URL: site, SMTP: server, Log: slog.New(slog.DiscardHandler)})
	storetest.Update(t, f.db, func(tx *store.Tx) error {
		err := tx.Exec(`INSERT INTO customers (name, phone, email) VALUES ('A', '', ''), ('B', '', '');
			INSERT INTO clients (customer, kind) VALUES (1, 'company'), (2, 'owner');
			INSERT INTO client_vehicles (vin, customer, since) VALUES ('VAN', 1, 0)`)
		for _, p := range []authz.Principal{orderer, financier, stranger} {
			account := auth.FullAccount{Principal: p, Email: string(p.Role) + "@client.example"}
			account.Password.Hash = "unusable"
			err = errors.Join(err, auth.ImportAccount(tx, "garage.example", account))
		}
		return err
	})
	return f
}

// post reports a state of the company's van, which only the financier may see.
func (f fixture) post(customer int64, state string) {
	storetest.Update(f.t, f.db, func(tx *store.Tx) error {
		return f.Post(tx, notify.Event{
			Client: customer, Vehicle: "VAN", Kind: notify.Repair, State: state, Message: i18n.Raw(state),
			Permission: authz.ViewInvoices,
		})
	})
}

func (f fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// pass advances the clock, and sends the mail that is then due.
func (f fixture) pass(d time.Duration) {
	f.t.Helper()
	*f.now = f.now.Add(d)
	_, err := f.SendDue(f.t.Context())
	f.must(errors.Join(err, f.Expire(f.t.Context())))
}

func (f fixture) wantMails(text string, want int) {
	f.t.Helper()
	f.pass(0)
	if got := f.smtp.Matching(text); len(got) != want {
		f.t.Errorf("got %d mails with %q, want %d: %v", len(got), text, want, got)
	}
}

func (f fixture) wantListed(by authz.Principal, want int) {
	f.t.Helper()
	if page, err := f.List(f.t.Context(), by, i18n.French, ""); err != nil || len(page.Items) != want {
		f.t.Errorf("%s sees %v (%v), want %d notifications", by.Role, page.Items, err, want)
	}
}

func TestOneMessagePerChangeOfState(t *testing.T) {
	f := setUp(t)
	for _, state := range []string{"waiting", "waiting", "ready", "ready", "", "ready"} {
		f.post(1, state)
		f.post(2, state) // not that client's vehicle
	}
	f.wantListed(financier, 3)
	f.wantListed(orderer, 0)
	f.wantListed(stranger, 0)
	f.wantMails("", 3)
	f.wantMails("client_financier@", 3)

	if err := f.Subscribe(t.Context(), financier, []notify.Kind{notify.Recall}); err != nil {
		t.Fatal(err)
	}
	f.post(1, "collected")
	f.wantListed(financier, 4)
	f.wantMails("collected", 0)
}

func TestSaleCancelsWaitingMail(t *testing.T) {
	f := setUp(t)
	f.smtp.Refuse(smtptest.Recipient, "451")
	f.post(1, "sold meanwhile")
	f.pass(0)
	f.smtp.Accept()
	storetest.Update(t, f.db, func(tx *store.Tx) error { return tx.Exec(`DELETE FROM client_vehicles`) })
	f.pass(time.Hour)
	f.wantMails("sold meanwhile", 0)
	f.wantListed(financier, 0)
}

func TestTextCannotAddHeaders(t *testing.T) {
	f := setUp(t)
	const extra = "\r\nBcc: other@client.example"
	storetest.Update(t, f.db, func(tx *store.Tx) error {
		body := []i18n.Message{i18n.Raw("Grüße\r\n.\r\nlast line")}
		return errors.Join(
			f.Send(tx, notify.Mail{To: "a@client.example" + extra, Paragraphs: body}),
			f.Send(tx, notify.Mail{To: "b@client.example", Subject: i18n.Raw("Hello" + extra), Paragraphs: body}),
		)
	})
	f.wantMails("Grüße", 1)
	if message := f.smtp.Wait(t, "last line"); message.To != "b@client.example" || message.Header.Get("Bcc") != "" {
		t.Errorf("received %+v", message)
	}
}

func FuzzParseSMTP(f *testing.F) {
	for address, valid := range map[string]bool{
		"smtp://mail.example": true, "smtps://mail.example:465/": true, "smtp://[::1]:25": true,
		"mail.example:25": false, "smtp://": false, "smtp://mail.example:70000": false, "http://mail.example": false,
		"smtp://user@mail.example": false, "smtp://user:hunter2@mail.example": false,
	} {
		if _, err := (notify.SMTPConfig{Server: address, From: "desk@garage.example"}).Parse(); (err == nil) != valid {
			f.Errorf("%s: error %v, but valid is %t", address, err, valid)
		}
		f.Add(address)
	}
	f.Fuzz(func(t *testing.T, address string) {
		_, err := (notify.SMTPConfig{Server: address, From: "desk@garage.example"}).Parse()
		if err != nil && (fault.Code(err) != "usage" || strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("%q: %v", address, err)
		}
	})
}

func TestAWithdrawnNotificationDisappearsAndCanReturn(t *testing.T) {
	f := setUp(t)
	f.post(1, "unrelated")
	for i, step := range []struct {
		withdraw bool
		want     int
	}{{true, 1}, {false, 2}, {false, 2}, {true, 1}, {false, 2}} {
		storetest.Update(t, f.db, func(tx *store.Tx) error {
			return f.Post(tx, notify.Event{
				Client: 1, Vehicle: "VAN", Kind: notify.ServiceDue, State: "reached", Message: i18n.Raw("overdue"),
				Withdraw: step.withdraw,
			})
		})
		if got := storetest.Value[int](t, f.db, `SELECT count(*) FROM notifications`); got != step.want {
			t.Errorf("after step %d there are %d notifications, want %d", i, got, step.want)
		}
	}
}
