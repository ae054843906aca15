package notify_test

import (
	"errors"
	"log/slog"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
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
}

var (
	orderer   = authz.Principal{Account: 1, Client: 1, Role: authz.ClientCustomer}
	financier = authz.Principal{Account: 2, Client: 1, Role: authz.ClientFinancier}
	stranger  = authz.Principal{Account: 3, Client: 2, Role: authz.Owner}
)

func setUp(t *testing.T) fixture {
	t.Parallel()
	f := fixture{t: t, db: storetest.Open(t), smtp: smtptest.Start(t)}
	logger := slog.New(slog.DiscardHandler)
	queue := jobs.New(f.db, logger)
	site := &url.URL{Scheme: "https", Host: "portal.example"}
	f.Service = notify.New(notify.Config{DB: f.db, Jobs: queue, URL: site, SMTP: f.smtp.Config, Log: logger})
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
	var running sync.WaitGroup
	running.Go(func() { queue.Run(t.Context()) })
	t.Cleanup(running.Wait)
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

func (f fixture) waitUntil(condition func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.t.Fatal("timed out")
		}
	}
}

func (f fixture) wantMails(text string, want int) {
	f.t.Helper()
	f.waitUntil(func() bool { return storetest.Value[int](f.t, f.db, `SELECT count(*) FROM mails`) == 0 })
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

func TestMailServerFailures(t *testing.T) {
	f := setUp(t)
	f.smtp.RefuseWith.Store(550)
	f.post(1, "bounced")
	f.wantMails("bounced", 0)

	f.smtp.RefuseWith.Store(451)
	f.post(1, "delayed")
	f.waitUntil(func() bool { return f.smtp.Refusals.Load() > 1 })
	f.smtp.RefuseWith.Store(0)
	f.wantMails("delayed", 1)

	f.smtp.RefuseWith.Store(451)
	f.post(1, "sold meanwhile")
	storetest.Update(t, f.db, func(tx *store.Tx) error { return tx.Exec(`DELETE FROM client_vehicles`) })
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
		if _, err := notify.ParseSMTP(address, "", "desk@garage.example"); (err == nil) != valid {
			f.Errorf("%s: error %v, but valid is %t", address, err, valid)
		}
		f.Add(address)
	}
	f.Fuzz(func(t *testing.T, address string) {
		_, err := notify.ParseSMTP(address, "", "desk@garage.example")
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
