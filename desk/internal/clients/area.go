// Package clients is the area of the desk for owners and fleets: the portal's own pages, reminders, fleet reports,
// forecasts, damage reports and help.
//
// On the portal every session belongs to a client, and the services limit each request to that client and its
// vehicles. Each table of a fleet report is defined once, so the page and its exports always agree.
package clients

import (
	"github.com/milepost-log/milepost/desk/internal/clients/damage"
	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/clients/reminders"
	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/trade"
)

// Area holds the services of this area and of those below it.
type Area struct {
	*trade.Area
	Help        *helpdesk.Service
	SelfService *selfservice.Service
	Reminders   *reminders.Watcher
	Calendar    *reminders.Calendar
	Fleets      *fleets.Service
	Outlook     *outlook.Service
	Damage      *damage.Service
}

// New builds the services.
func New(below *trade.Area) *Area {
	a := &Area{Area: below}
	a.Help = &helpdesk.Service{DB: a.DB, Attachments: a.Attachments, Notify: a.Notify.Post, WorkingDays: a.Log.WorkingDays}
	a.SelfService = &selfservice.Service{
		DB: a.DB, Log: a.Log, Submit: a.Submit, Notify: a.Notify, Vehicles: a.Vehicles, Visits: a.Visits, Help: a.Help,
	}
	a.Reminders = &reminders.Watcher{DB: a.DB, Log: a.Log, Model: a.Model, Notify: a.Notify}
	a.Model.Observe(a.Reminders.Observe)
	a.Calendar = &reminders.Calendar{DB: a.DB, Model: a.Model, URL: a.PortalURL, Appointments: selfservice.Appointments}
	a.Fleets = &fleets.Service{DB: a.DB, Facts: a.Facts.Store, Visits: a.Visits, Notify: a.Notify}
	a.Outlook = &outlook.Service{DB: a.DB, Facts: a.Facts.Store}
	a.Damage = &damage.Service{DB: a.DB, Facts: a.Facts.Store, Attachments: a.Attachments, Notify: a.Notify}
	a.Facts.OnSave = append(a.Facts.OnSave, a.Damage.Follow)
	// In this order, nobody is asked to approve an estimate that was approved automatically.
	a.Visits.OnProgress = append(a.Visits.OnProgress, a.Fleets.ApproveWithinLimit, a.SelfService.NotifyProgress)
	return a
}
