package app_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func TestBankStatementIsPreviewedAssignedAndCorrected(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, vans := d.Hire("Ada", authz.Administrator), d.AddClient("Vans")
	client := d.PortalUser(vans, authz.ClientAdministrator)
	first, second := issueInvoice(t, d, vans), issueInvoice(t, d, vans)
	file := fmt.Sprintf("Date;Libellé;Solde;Crédit\n%[1]s;VIR %[2]s;0;240,00\n%[1]s;VIR VANS;0;100,00\n", first.Date, first.Number)

	uploadFile(ada, "/billing", "import", file+"x;A;0;1\ny;B;0;1\n").Shows(msg("parts.problems.help", "total", "2"))
	preview := uploadFile(ada, "/billing", "import", file, "more", "1").Shows(msg("billing.file.ignored", "columns", "Solde"))
	client.Get(first.Path()).Lacks(msg("billing.settled"))
	preview = ada.Post("/billing", preview.Form("previewed", "assign_3", "INV-0")).Shows(msg("billing.unknown_invoice"))
	ada.Post("/billing", preview.Form("previewed", "assign_3", second.Number)).Shows(msg("billing.imported", "added", "2"))
	client.Get(second.Path()).Shows(msg("billing.due", "amount", "140.00 EUR"))

	payment := client.Get(first.Path()).Shows(msg("billing.settled")).URL(`^/payments/\d+$`)
	takeStep(ada, payment, "reverse").Shows(msg("billing.allocation.reversed"))
	client.Get(first.Path()).Shows(msg("billing.due", "amount", "240.00 EUR"))
	ada.Get("/billing/reports").Shows("80.00 EUR").Row("Vans").Shows("380.00 EUR")
	ada.Get("/billing?q=vans").Shows(second.Number)

	erp := newAPIClient(t, ada, "invoices:read", "accounts:read", "payments:write")
	body := fmt.Sprintf(`{"invoice": %q, "date": %q, "amount": 4000, "currency": "EUR"}`, second.Number, first.Date)
	for range 2 {
		erp.call("POST /payments", "k", body, 200, `{"id":6,`)
	}
	erp.call("POST /payments", "l", strings.Replace(body, "EUR", "CZK", 1), 422, `"field":"amount"`)
	erp.call("POST /payments/import?test=true", "", file, 200, `"already_recorded"`)
	erp.call("POST /payments/import", "", file+"x;A;0;1\n", 422, `"row":4`)
	erp.call("GET /invoices?q="+second.Number, "", "", 200, `"outstanding":10000`)
	erp.call("GET /accounts/debts", "", "", 200, `"total":34000`)
	erp.call("GET /accounts/vat", "", "", 200, `"net":40000,"vat":8000`)
	erp.call("GET /accounts/journal", "", "", 200, ",EUR,-40.00,")
	erp.call("GET /accounts/vat?from=2001-01-01", "", "", 422, `"field":"to"`)
	newAPIClient(t, d.PortalUser(d.AddClient("Rival"), authz.ClientAdministrator), "invoices:read").
		call("GET /invoices", "", "", 200, `{"items":[]}`)
}
