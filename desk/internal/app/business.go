package app

import (
	"github.com/milepost-log/milepost/desk/internal/app/pages/business"
	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

// Business holds the services for customers' accounts, receipts and support.
type Business struct {
	Receipts *receipts.Service
	Billing  *billing.Service
	Help     *helpdesk.Service
}

func (d *Desk) buildBusiness(logOrigin string) {
	d.Receipts = receipts.New(receipts.Config{
		DB: d.DB, Log: d.Log, Origin: logOrigin, Signer: d.Auth.Signer, Logger: d.cfg.Log,
	})
	d.Billing = &billing.Service{DB: d.DB, Notify: d.Notify.Post}
	d.Help = &helpdesk.Service{
		DB: d.DB, Attachments: d.Attachments, Notify: d.Notify.Post, WorkingDays: d.Log.WorkingDays,
	}
}

func (d *Desk) businessPages() business.Pages {
	return business.Pages{
		Segments: d.Segments,
		Billing:  d.Billing, Receipts: d.Receipts, Help: d.Help, Visits: d.Visits, Now: d.cfg.Now,
		Webhooks: d.Webhooks, Handovers: d.Handovers, Consent: d.Consent,
	}
}
