package trade

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// billingPages serves accounts and invoices.
type billingPages struct{ *Area }

func (p billingPages) staffRoutes() []ui.Route {
	accounts, statements, repairs := accountsPage{p}, statementPage{p}, repairPage{p}
	return append(p.sharedRoutes(authz.ManageBilling),
		ui.Handle("GET /billing", authz.ManageBilling, ui.Show(accounts)),
		ui.Handle("POST /billing", authz.ManageBilling, ui.Post(accounts)).WithUploads(2*ui.MaxFileBytes),
		ui.Handle("GET "+reportsPath, authz.ManageBilling, show(p.reports)),
		ui.Handle("GET "+reportsPath+"/journal", authz.ManageBilling, p.downloadJournal),
		ui.Handle("POST /payments/{payment}", authz.ManageBilling, post(p.payment, p.postPayment)),
		ui.Handle("GET /billing/{customer}", authz.ManageBilling, ui.Show(statements)),
		ui.Handle("POST /billing/{customer}", authz.ManageBilling, ui.Post(statements)),
		ui.Handle("POST /invoices/{invoice}", authz.ManageBilling, ui.Post(documentPage{p})),
		ui.Handle("GET /orders/parts", authz.EnterVisits, p.suggestParts).ForScript(),
		ui.Handle("GET /visit/{id}/invoice", authz.ManageBilling, ui.Show(repairs)),
		ui.Handle("POST /visit/{id}/invoice", authz.ManageBilling, ui.Post(repairs)),
	)
}

func (p billingPages) sharedRoutes(view authz.Permission) []ui.Route {
	return []ui.Route{
		ui.Handle("GET /invoices/{invoice}", view, ui.Show(documentPage{p})),
		ui.Handle("GET /payments/{payment}", view, show(p.payment)),
		ui.Handle("GET /invoices/{invoice}/pdf", view, p.downloadPDF),
		ui.Handle("GET /invoices/{invoice}/ubl", view, p.downloadUBL),
	}
}
