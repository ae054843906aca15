package app_test

import (
	"bytes"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/verify"
)

const surveyFlow = "/flows/intelligence-aftersales"

// addPoorSurvey stores a survey of a customer who consents to a follow-up, and returns the consent's receipt.
func addPoorSurvey(t *testing.T, admin *desktest.User, customer int64, comment string) int64 {
	d := admin.Desk
	addSurvey(t, d, customer, comment)
	id, err := d.Consent.Set(t.Context(), admin.Principal, consent.Decision{
		Customer: customer, Purpose: consent.ServiceCare, Channels: consent.Channels, Granted: true,
		Wording: "The workshop may contact me.", Source: "survey", Expires: d.DB.Now().AddDate(1, 0, 0),
	})
	desktest.Must(t, err)
	return id
}

func addSurvey(t *testing.T, d *desktest.Desk, customer int64, comment string) {
	storetest.Update(t, d.DB, func(tx *store.Tx) error {
		return facts.Put(tx, facts.Fact{
			Kind: "survey", Source: "panel", SourceID: comment, Customer: customer,
			Fields: map[string]string{"date": "2026-05-04", "score": "2", "comment": comment},
		})
	})
}

// deliverSurveys changes fields of the survey flow's form, and runs the flow.
func deliverSurveys(admin *desktest.User, fields ...string) {
	page := admin.Post(surveyFlow, admin.Get(surveyFlow).Form("do=terms", fields...)).WantStatus(http.StatusOK)
	admin.Post(surveyFlow, page.Form("do=run")).WantStatus(http.StatusOK)
	admin.Desk.Drain()
}

func TestSurveyHandOverAndWithdrawalInBrowser_Long(t *testing.T) {
	t.Parallel()
	b := desktest.NewBrowser(t)
	d := desktest.Start(t, startWebhookReceiver(t).allow)
	d.RegisterPortalKey()
	admin := d.AddUser(authz.Principal{Name: "Ada", Role: authz.Administrator})
	afterSales := d.AddUser(authz.Principal{Name: "Bo", Role: authz.AfterSales.Role()})
	odile, marc := d.AddOwner("Odile Exemple"), d.AddOwner("Marc Exemple")
	intelligence := d.AddUser(authz.Principal{Name: "Cy", Role: authz.Intelligence.Role()})
	desktest.Must(t, d.Customers.Update(t.Context(), admin.Principal, customers.Customer{
		ID: odile.Principal.Client, Revision: 1, Contact: customers.Contact{Name: "Odile Exemple", Phone: "0639981234"},
	}))
	open := func(user *desktest.User, path, text string) {
		b.As(user)
		b.Open(user.Site().String() + path)
		b.See(text)
	}

	open(odile, "/settings", msg("consent.title"))
	b.Click(`a[href="/consent"]`)
	b.Click(`details:has([value=grant]) summary`)
	b.Click(`form:has([value=grant]) [value=service]`)
	b.Click(`form:has([value=grant]) [value=phone]`)
	b.Inspect("consent")
	b.Click(`form:has([value=grant]) button`)
	b.See(msg("consent.scope", "purpose", msg("purpose.service"), "channels", msg("consent.channel.phone")))

	open(intelligence, "/", msg("flows.deliveries"))
	b.Click(`a[href="/facts"]`)
	b.Fill(`[name=source]`, "panel")
	b.Upload(`[name=file]`, "surveys.csv",
		[]byte("id;date;name;phone;score;comment\n1;04.05.2026;Odile Exemple;+33 6 39 98 12 34;2;Ready two hours late"))
	b.Click(`form:has([value=upload]) button`)
	b.See(msg("factimport.done"))
	b.Inspect("facts")

	open(admin, surveyFlow, msg("flows.never"))
	b.Inspect("flow")
	b.Click(`form:has([value=run]) button`)
	b.Wait(`!!document.querySelector('a[href="/inbox/1"]')`)
	d.Drain()
	open(admin, "/flows", msg("flows.rows", "rows", "1"))
	matrix := admin.Get("/flows").Section(msg("flows.matrix"))
	if links := matrix.URLs(`^/flows/.+`); len(links) != 24 {
		t.Errorf("the matrix has %d flows", len(links))
	}
	matrix.Row(msg("flows.matrix.delivered")).Link(msg("flows.matrix.delivered")).URL("^" + surveyFlow + "$")
	b.Inspect("flows")
	open(admin, "/webhooks", msg("webhooks.title"))
	b.Inspect("webhooks")
	open(afterSales, "/", msg("flows.deliveries"))
	b.Click(`a[href="/inbox/1"]`)
	b.See("Ready two hours late")
	b.Inspect("delivery")
	b.Click(`a[href="/profiles/1"]`)
	b.See(msg("profiles.received", "function", msg("function.intelligence")))

	open(odile, "/settings", msg("sharing.title"))
	b.Click(`a[href="/sharing"]`)
	b.See(msg("flows.route", "from", msg("function.intelligence"), "to", msg("function.aftersales")))
	b.Click(`[name=purpose][value=service]`)
	b.Click(`form:has([value=withdraw]) button`)
	b.See(msg("flows.notice.pending"))
	b.Inspect("sharing")
	marc.Get("/sharing").Lacks(msg("function.aftersales"))

	addSurvey(t, d, odile.Principal.Client, "Still not repaired")
	addPoorSurvey(t, admin, marc.Principal.Client, "No courtesy car")
	deliverSurveys(admin)
	afterSales.Try("/profiles/1").WantStatus(http.StatusNotFound)
	afterSales.Get("/inbox/1").Lacks("Odile", "two hours late")
	afterSales.Get("/inbox/2").Shows("No courtesy car").Lacks("Odile", "Still not repaired")
	open(afterSales, "/inbox", msg("flows.notice.pending"))
	b.Inspect("inbox")
	b.Click(`[name=notice]`)
	b.Click(`form:has([value=confirm]) button`)
	b.See(msg("flows.notice.confirmed"))
	odile.Get("/sharing").Shows(msg("flows.notice.confirmed"))

	files := map[string]string{}
	for _, action := range []string{
		"consent.granted", "handover.disclosed", "consent.withdrawn", "handover.deletion_confirmed",
	} {
		id := storetest.Value[int64](t, d.DB, `SELECT min(id) FROM audit_events WHERE action = ?`, action)
		files[action] = odile.Get(receipts.Path(id) + "/file").HTML
		marc.Try(receipts.Path(id)).WantStatus(http.StatusNotFound)
	}
	policy, err := d.Log.Policy()
	desktest.Must(t, err)
	d.Cluster.Stop()
	for action, file := range files {
		report, err := receipt.Verify([]byte(file), verify.Options{Policy: policy, Now: d.Cluster.Now()})
		if desktest.Must(t, err); !strings.Contains(report.Text(), action) {
			t.Errorf("the receipt for %s reads: %s", action, report.Text())
		}
	}
}

func TestErasureReachesEveryCopyAndRecipient(t *testing.T) {
	t.Parallel()
	receiver := startWebhookReceiver(t)
	d := desktest.Start(t, receiver.allow)
	d.RegisterPortalKey()
	admin := d.Hire("Ada", authz.Administrator)
	receiver.subscribe(admin)
	admin.CheckIn(desktest.VIN(1), "12000", "customer", "Odile Quenneville", "phone", "0639981234")
	personal := []string{"Quenneville", "639981234", "grievance", "may contact me"}

	addPoorSurvey(t, admin, 1, "downloaded grievance")
	deliverSurveys(admin, "method", "file")
	admin.Get("/inbox/1/file").Shows("1,Odile Quenneville,,0639981234,2026-05-04,,2,downloaded grievance")
	addSurvey(t, d, 1, "sent grievance")
	deliverSurveys(admin, "method", "webhook", "destination", "1")
	receiver.wait("sent grievance")
	receiver.status.Store(http.StatusGone)
	addSurvey(t, d, 1, "queued grievance")
	deliverSurveys(admin)
	failures := admin.WaitFor("/webhooks", msg("webhooks.stopped"))
	wantStoredIn(t, d, "grievance", "facts")
	desktest.Must(t, d.Receipts.Anchor(t.Context()))

	desktest.Must(t, d.Customers.Erase(t.Context(), admin.Principal, 1))
	for _, value := range personal {
		wantStoredIn(t, d, value)
	}
	admin.Get("/inbox/1/file").Lacks(personal...)
	receiver.status.Store(http.StatusOK)
	admin.Post("/webhooks", failures.Form("do=retry"))
	admin.WaitFor("/webhooks", msg("webhooks.idle"))
	if events := receiver.wait(`{"notice":2,"customer":"1","to":"aftersales"}`); strings.Contains(events, "queued") {
		t.Errorf("a queued delivery was sent after the erasure: %s", events)
	}
	admin.Get("/inbox").Shows(msg("flows.notice.erased", "customer", "1")).Lacks(msg("flows.notice.confirmed"))
	confirmed := admin.Post("/inbox", url.Values{"notice": {"1", "2"}}).Lacks(msg("flows.notice.pending"))
	admin.Get(confirmed.URL(`/receipts/\d+`) + "/file")

	d.Stop()
	d.Cluster.Stop()
	stored := readAllFiles(t, d.Cluster.Config().DataPath("lyon"))
	for _, value := range append(personal, desktest.VIN(1)) {
		if found := bytes.Contains(stored, []byte(value)); found != (value == desktest.VIN(1)) {
			t.Errorf("%q is in the node's files: %t", value, found)
		}
	}
}

func readAllFiles(t *testing.T, dir string) (content []byte) {
	desktest.Must(t, filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		content = append(content, data...)
		return err
	}))
	return content
}
