package business

import (
	"embed"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// Templates holds the package's pages, for ui.Config.
//
//go:embed templates
var Templates embed.FS

// Pages holds the services behind the pages.
type Pages struct {
	Billing   *billing.Service
	Receipts  *receipts.Service
	Help      *helpdesk.Service
	Visits    *visits.Service
	Segments  *segments.Service
	Webhooks  *webhooks.Service
	Handovers *handovers.Service
	Consent   *consent.Service
	Now       func() time.Time
}

const maxUpload = 2 * ui.MaxFileBytes

// Routes returns the routes of the staff site.
func (p Pages) Routes() []ui.Route {
	accounts, statements, documents := accountsPage{p}, statementPage{p}, documentPage{p}
	return append(p.sharedRoutes(authz.ManageBilling, authz.ManageBilling, authz.AnswerTickets),
		ui.Handle("GET /billing", authz.ManageBilling, show(accounts)),
		ui.Handle("POST /billing", authz.ManageBilling, post(accounts)).WithUploads(maxUpload),
		ui.Handle("GET /billing/{customer}", authz.ManageBilling, show(statements)),
		ui.Handle("POST /billing/{customer}", authz.ManageBilling, post(statements)),
		ui.Handle("POST /invoices/{invoice}", authz.ManageBilling, post(documents)),
		ui.Handle("GET /visit/{id}/invoice", authz.ManageBilling, show(repairPage{p})),
		ui.Handle("POST /visit/{id}/invoice", authz.ManageBilling, post(repairPage{p})),
		ui.Handle("GET /receipts", authz.ViewAudit, p.listReceipts),
		ui.Handle("GET /help/{id}", authz.AnswerTickets, show(articlePage{p})),
		ui.Handle("POST /help/{id}", authz.AnswerTickets, post(articlePage{p})),
		ui.Handle("GET /segments", authz.UseFunction, p.listSegments),
		ui.Handle("GET /segments/new", authz.UseFunction, show(segmentEditor{p})),
		ui.Handle("POST /segments/new", authz.UseFunction, post(segmentEditor{p})),
		ui.Handle("GET /segments/{segment}", authz.UseFunction, show(segmentPage{p})),
		ui.Handle("POST /segments/{segment}", authz.UseFunction, post(segmentPage{p})),
		ui.Handle("GET /segments/{segment}/edit", authz.UseFunction, show(segmentEditor{p})),
		ui.Handle("POST /segments/{segment}/edit", authz.UseFunction, post(segmentEditor{p})),
		ui.Handle("GET /segments/{segment}/file", authz.UseFunction, p.downloadSegment),
		ui.Handle("GET /campaigns/{segmentcampaign}", authz.UseFunction, show(campaignPage{p})),
		ui.Handle("POST /campaigns/{segmentcampaign}", authz.UseFunction, post(campaignPage{p})),
		ui.Handle("GET /campaigns/{segmentcampaign}/file", authz.UseFunction, p.downloadCampaign),
		ui.Handle("GET /flows", authz.UseFunction, p.listFlows),
		ui.Handle("GET /flows/{flow}", authz.UseFunction, show(flowPage{p})),
		ui.Handle("POST /flows/{flow}", authz.UseFunction, post(flowPage{p})),
		ui.Handle("GET /inbox", authz.UseFunction, show(inboxPage{p})),
		ui.Handle("POST /inbox", authz.UseFunction, post(inboxPage{p})),
		ui.Handle("GET /inbox/{delivery}", authz.UseFunction, p.showDelivery),
		ui.Handle("GET /inbox/{delivery}/file", authz.UseFunction, p.downloadDelivery),
		ui.Handle("GET /webhooks", authz.ManageFlows, show(webhooksPage{Pages: p})),
		ui.Handle("POST /webhooks", authz.ManageFlows, post(webhooksPage{Pages: p})),
	)
}

// PortalRoutes returns the routes of the portal.
func (p Pages) PortalRoutes() []ui.Route {
	return append(p.sharedRoutes(authz.ViewInvoices, authz.UsePortal, authz.UsePortal),
		ui.Handle("GET /billing", authz.ViewInvoices, show(statementPage{p})),
		ui.Handle("GET /sharing", authz.UsePortal, show(sharingPage{p})),
		ui.Handle("POST /sharing", authz.UsePortal, post(sharingPage{p})),
		ui.Handle("POST /tickets", authz.UsePortal, post(ticketsPage{p})).WithUploads(maxUpload),
	)
}

func (p Pages) sharedRoutes(forInvoices, forReceipts, forHelp authz.Permission) []ui.Route {
	return []ui.Route{
		ui.Handle("GET /invoices/{invoice}", forInvoices, show(documentPage{p})),
		ui.Handle("GET /invoices/{invoice}/pdf", forInvoices, p.downloadPDF),
		ui.Handle("GET /invoices/{invoice}/ubl", forInvoices, p.downloadUBL),
		ui.Handle("GET /receipts/{receipt}", forReceipts, p.showReceipt),
		ui.Handle("GET /receipts/{receipt}/file", forReceipts, p.downloadReceipt),
		ui.Handle("GET /help", forHelp, p.listArticles),
		ui.Handle("GET /tickets", forHelp, show(ticketsPage{p})),
		ui.Handle("GET /tickets/{ticket}", forHelp, show(threadPage{p})),
		ui.Handle("POST /tickets/{ticket}", forHelp, post(threadPage{p})).WithUploads(maxUpload),
		ui.Handle("GET /tickets/{ticket}/files/{ticketfile}", forHelp, p.downloadTicketFile),
	}
}
