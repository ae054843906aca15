package app_test

import (
	"fmt"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

// addBillingObjects gives a customer an invoice and a ticket with a file, for the tests of all routes.
func addBillingObjects(t *testing.T, d *desktest.Desk, customer int64) routeIDs {
	d.RegisterPortalKey()
	invoice, by := issueInvoice(t, d, customer), authz.Principal{Role: authz.Owner, Client: customer}
	ticket, err := d.Help.Post(t.Context(), by, helpdesk.Post{
		FormID: drafts.NewID(d.Cluster.Now()), Subject: "Odile asks", Body: "Why?", Priority: helpdesk.Normal,
		Files: []form.Upload{{Data: desktest.PDF("Odile")}},
	})
	desktest.Must(t, err)
	thread, err := d.Help.Thread(t.Context(), by, ticket.ID, "")
	desktest.Must(t, err)
	payment, err := d.Billing.SubmitPayment(t.Context(), authz.Principal{Role: authz.Administrator}, invoice.Number,
		billing.Payment{Invoice: invoice.Number, Date: invoice.Date, Amount: "1"})
	desktest.Must(t, err)
	return routeIDs{
		"payment": fmt.Sprint(payment), "invoice": fmt.Sprint(invoice.ID), "receipt": fmt.Sprint(invoice.Receipt), "ticket": fmt.Sprint(ticket.ID),
		"ticketfile": thread.Messages.Items[0].Files[0].ID,
	}
}

var businessPath = regexp.MustCompile(` /(billing|invoices|payments|receipts|help|tickets|sharing)\b`)

func TestClientsSeeOnlyTheirOwnInvoicesAndTickets(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, company := d.Hire("Ada", authz.Administrator), d.AddClient("Odile")
	ids := addBillingObjects(t, d, company)
	financier, buyer := d.PortalUser(company, authz.ClientFinancier), d.PortalUser(company, authz.ClientCustomer)
	rival := d.PortalUser(d.AddClient("Taxis"), authz.ClientAdministrator)
	for _, route := range d.PortalRoutes() {
		if !businessPath.MatchString(route.Pattern) {
			continue
		}
		if strings.HasPrefix(route.Pattern, "GET") {
			ids.request(t, financier, route.Pattern).WantStatus(http.StatusOK)
		}
		ids.request(t, buyer, route.Pattern).Lacks("240.00")
		if page := ids.request(t, rival, route.Pattern).Lacks("Odile", "240.00"); strings.Contains(route.Pattern, "{") {
			page.WantStatus(http.StatusNotFound)
		}
	}
	rival.Try("/receipts/1").WantStatus(http.StatusNotFound) // this event belongs to no client

	if d.Log.WorkingDays(t.Context()).ID == "" {
		t.Error("deadlines do not use the calendar in the log's rules")
	}
	message := rival.Get("/tickets").Form("do=message", "subject", "<i>Late</i>", "body", "Where is it?")
	rival.Post("/tickets/"+ids["ticket"], message).WantStatus(http.StatusNotFound)
	rival.PostFiles("/tickets", message, map[string][]byte{"file": []byte("<html>")}).
		WantStatus(http.StatusUnprocessableEntity).Shows("Where is it?", msg("ticket.none_own"))
	own := rival.Post("/tickets", message).Shows("<i>Late</i>").Path
	if again := rival.Post("/tickets", message).Path; again != own {
		t.Errorf("submitting twice opened %s and %s", own, again)
	}
	rival.Post("/tickets", desktest.Set(message, "body", "Changed")).Shows(msg("billing.conflict"), verbatim("Changed"))
	rival.Try(own + "/files/" + ids["ticketfile"]).WantStatus(http.StatusNotFound)

	desktest.Must(t, d.Customers.Erase(t.Context(), ada.Principal, company))
	ada.Get("/tickets").Lacks("Odile").Shows(verbatim("Late"))
	if files := storetest.Value[int](t, d.DB, `SELECT count(*) FROM attachment_chunks`); files != 0 {
		t.Errorf("%d files outlived the erasure", files)
	}
}

func TestRepairOrderIsInvoicedPaidAndCredited_Long(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada, company := d.Hire("Ada", authz.Administrator), d.AddClient("Rhône Vans", vin)
	financier, statement := d.PortalUser(company, authz.ClientFinancier), fmt.Sprint("/billing/", company)
	send := func(target, name string, fields ...string) *desktest.Page {
		t.Helper()
		return ada.Post(target, ada.Get(target).Form("do="+name, fields...))
	}
	visit := ada.CheckIn(vin, "84210", "order", "OR-7", "vat", "20", "work0", "Timing belt", "price0", "500",
		"work1", "Water pump", "price1", "90", "pay1", "warranty", "customer", "A driver")
	repair := visit.URL(`.*/invoice$`)

	ada.Get(repair).Shows(msg("billing.no_seller"))
	send("/billing", "seller", "street", "1 rue Exemple", "city", "Lyon", "country", "fr",
		"vat_id", "FR 00 123456789", "currency", "eur", "rate", "8,1 %").WantStatus(http.StatusOK)
	ada.Get(repair).Shows(msg("billing.no_terms"))
	send(statement, "terms", "street", "2 quai Exemple", "city", "Lyon", "limit", "a lot").
		Shows(msg("billing.bad_amount"))
	send(statement, "terms", "street", "2 quai Exemple", "city", "Lyon", "limit", "700").
		Labelled(msg("billing.limit")).Shows("700.00 EUR")

	issued := send(repair, "invoice").Shows(msg("billing.due", "amount", "600.00 EUR"), vin).Lacks("Water pump")
	issued.Labelled(msg("billing.vat", "rate", "20")).Shows("100.00 EUR")
	invoice := issued.Path
	if again := ada.Post(repair, nil).Path; again != invoice {
		t.Errorf("the order was invoiced as %s and %s", invoice, again)
	}
	financier.Get("/").Shows(msg("billing.near_limit", "available", "100.00 EUR"),
		msg("billing.issued", "amount", "600.00 EUR"))
	t.Run("PDF", func(t *testing.T) {
		command := exec.Command("pdftotext", "-", "-")
		if command.Err != nil {
			t.Skip("pdftotext is not installed")
		}
		command.Stdin = strings.NewReader(financier.Get(invoice + "/pdf").HTML)
		text, err := command.Output()
		for _, want := range []string{"Rhône Vans", "FR00123456789", "Timing belt", "600.00"} {
			if !strings.Contains(string(text), want) {
				t.Errorf("the PDF lacks %q (%v): %s", want, err, text)
			}
		}
	})

	payment := ada.Get(invoice).Form("do=payment", "amount", "100")
	ada.Post(invoice, payment)
	ada.Post(invoice, payment).Shows(msg("billing.due", "amount", "500.00 EUR"))
	file := fmt.Appendf(nil, "date,amount,reference,customer\n2020-01-02,500,T1,%d\n", company)
	ada.PostFiles("/billing", desktest.Set(nil, "do", "import"), map[string][]byte{"file": file}).
		Shows(msg("billing.imported", "added", "1"), msg("billing.settled"))
	send(invoice, "credit", "reason", "Wrong address").Shows(msg("billing.title.credit"), "CN-", "Wrong address")
	financier.Get("/billing").Labelled(msg("billing.balance")).Shows("-600.00 EUR")
	send(repair, "invoice").Shows("-00002", msg("billing.settled"))

	article := ada.Get("/help").URL(`^/help/.+`)
	send(article, "article", "title", "Depot hours", "body", "Open on <b>Saturdays</b>.")
	financier.Get("/help?q=saturday").Shows("Open on <b>Saturdays</b>.")
	send(article, "delete").Lacks("Depot hours")

	t.Run("browser", func(t *testing.T) {
		b := desktest.NewBrowser(t)
		b.As(financier)
		b.Open("/billing")
		b.Inspect("billing-statement")
		b.Open("/help")
		b.Inspect("billing-help")
		b.Open("/tickets")
		b.Click(b.Button(msg("ticket.new")))
		b.Fill("#message-subject", "Two invoices")
		b.Fill("#message-body", "Which invoice applies?")
		b.Upload("#message-file", "screen.jpg", desktest.JPEG(t, 8, 8))
		b.Click(b.Button(msg("ticket.send")))
		b.See(msg("ticket.download"))
		send("/tickets/1", "message", "body", "The second.").Shows(msg("ticket.answered"))
		financier.Get("/").Shows(msg("ticket.replied", "subject", "Two invoices"))
		b.As(ada)
		for name, target := range map[string]string{
			"ticket": "/tickets/1", "accounts": "/billing", "invoice": invoice,
			"receipt": ada.Get(invoice).URL(`/receipts/\d+`),
		} {
			b.Open(target)
			b.Inspect("billing-" + name)
		}
	})
}
