package app_test

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/billing/billingtest"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/verify"
)

// issueInvoice invoices a customer for 240.00 EUR.
func issueInvoice(t *testing.T, d *desktest.Desk, customer int64) (invoice billing.Document) {
	t.Helper()
	billingtest.Configure(t, d.DB, customer)
	storetest.Update(t, d.DB, func(tx *store.Tx) (err error) {
		invoice, err = d.Billing.Issue(tx, 0, billing.Draft{
			Key: rand.Text(), Customer: customer, Source: "sale/1", Currency: "EUR",
			Lines: []billing.Line{{Item: "BD-280", Description: "Brake disc", Quantity: 2, UnitPrice: 100_00}},
		})
		return err
	})
	return invoice
}

func receiptURL(invoice billing.Document) string { return receipts.Path(invoice.Receipt) + "/file" }

func wantValidReceipt(t *testing.T, d *desktest.Desk, file string, invoice billing.Document) {
	t.Helper()
	policy, err := d.Log.Policy()
	desktest.Must(t, err)
	report, err := receipt.Verify([]byte(file), verify.Options{Policy: policy, Now: d.Cluster.Now()})
	desktest.Must(t, err)
	if report.Member != desktest.Lyon || !strings.Contains(report.Text(), "invoice/"+invoice.Number) {
		t.Errorf("the receipt of %s reads: %s", invoice.Number, report.Text())
	}
}

func TestReceiptsSurviveErasureRestoreAndRecovery(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, vans := d.Hire("Ada", authz.Administrator), d.AddClient("Vans")
	download := func(invoice billing.Document) string {
		t.Helper()
		file := ada.WaitFor(receiptURL(invoice), "milepost/receipt@v1").Lacks("Odile").HTML
		wantValidReceipt(t, d, file, invoice)
		return file
	}

	// Events are anchored in the background once the signing key has been registered.
	first, erased := issueInvoice(t, d, vans), issueInvoice(t, d, d.AddClient("Odile"))
	ada.Try(receiptURL(first)).Shows(msg("receipts.no_key"))
	d.RegisterPortalKey()
	d.Stop()
	d.Start()
	ada.WaitFor(receipts.Path(first.Receipt), msg("receipts.anchored"))
	desktest.Must(t, d.Customers.Erase(t.Context(), ada.Principal, erased.Customer))
	ada.Try(receiptURL(erased)).WantStatus(http.StatusGone)
	ada.Get(fmt.Sprint("/billing/", erased.Customer)).Shows(erased.Number)
	download(first)
	if _, err := d.Cluster.As("").Proof(t.Context(), "anchor/"+desktest.Lyon+"/1"); err == nil {
		t.Error("an anonymous reader fetched an anchor")
	}

	// A crash between submitting an anchor and confirming it must not be reported as a gap.
	storetest.Update(t, d.DB, func(tx *store.Tx) error { return tx.Exec(`UPDATE anchors SET sequence = NULL`) })
	download(first)
	ada.Get("/billing").Lacks(msg("receipts.gap"))

	// The desk is restored from a backup that lacks three invoices.
	d.Stop()
	stale := copyDirectory(t, d.Config.Dir)
	d.Start()
	var lost billing.Document
	var lostFile string
	for range 3 {
		lost = issueInvoice(t, d, vans)
		lostFile = download(lost)
	}
	d.Stop()
	d.Config.Dir = stale
	d.Start()
	ada.WaitFor("/billing", msg("receipts.gap", "first", "3"))
	next := issueInvoice(t, d, vans)
	if !strings.Contains(next.Number, "-R") || !strings.Contains(download(next), "previous") {
		t.Errorf("%s reuses a number, or its anchor has no predecessor", next.Number)
	}

	// With the log stopped, issued receipts verify and invoicing continues.
	d.Cluster.Stop()
	wantValidReceipt(t, d, lostFile, lost)
	survivor := copyDirectory(t, d.Cluster.Config().DataPath("lyon"))
	offline := issueInvoice(t, d, vans)
	ada.Try(receiptURL(offline)).WantStatus(http.StatusServiceUnavailable)
	d.Cluster.Start()
	download(offline)

	// The log is recovered from a copy that lacks the last anchor.
	d.Stop()
	d.Cluster.Stop()
	d.Config.Cluster = recoverLog(t, d.Cluster, survivor).Config()
	d.Start()
	download(offline)
	download(first)
}

func TestReceiptsRevealAForkedOrder(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	d.RegisterPortalKey()
	ada := d.Hire("Ada", authz.Administrator)
	buyer := d.PortalUser(openShop(t, ada), authz.ClientAdministrator)
	order := orderPads(buyer, "").Path
	erp := newAPIClient(t, buyer, "receipts:read")
	download := func(action string) *receipt.Report {
		t.Helper()
		page := buyer.Get(order).Row(msg("audit.parts." + action)).URL(`^/receipts/\d+$`)
		file, trust := buyer.WaitFor(page+"/file", "milepost/receipt@v1").HTML, buyer.Get(page+"/policy").HTML
		erp.call("GET "+page, "", "", 200, "action: parts."+action)
		policy, err := verify.ParsePolicy([]byte(trust))
		desktest.Must(t, err)
		report, err := receipt.Verify([]byte(file), verify.Options{Policy: policy, Now: d.Cluster.Now()})
		desktest.Must(t, err)
		return report
	}
	placed := download("placed")
	d.Stop()
	stale := copyDirectory(t, d.Config.Dir)
	d.Start()
	takeStep(ada, order, "ship", "tracking", "TRACK-1")
	shipped := download("shipped")
	for _, name := range []string{"shipment.1.tracking", "shipment.1.payment_due", "line.1.unit"} {
		if receipt.Value(shipped.Facts, name) == "" {
			t.Errorf("the receipt lacks %s", name)
		}
	}
	d.Stop()
	d.Config.Dir = stale
	d.Start()
	takeStep(ada, order, "cancel")
	cancelled := download("cancelled")
	got := fmt.Sprintln(receipt.Compare(placed, shipped), receipt.Compare(placed, cancelled), receipt.Compare(shipped, cancelled))
	if got != "consecutive consecutive conflict\n" {
		t.Errorf("the relations are %s", got)
	}
}
