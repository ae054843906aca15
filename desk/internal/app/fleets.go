package app

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/app/pages/fleet"
	"github.com/milepost-log/milepost/desk/internal/clients/damage"
	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

// FleetServices holds the components for fleet reports, forecasts and damage reports.
type FleetServices struct {
	Facts   *vehiclefacts.Collector
	Fleets  *fleets.Service
	Outlook *outlook.Service
	Damage  *damage.Service
}

func (d *Desk) buildFleetServices() {
	facts := new(vehiclefacts.Store)
	d.Fleets = &fleets.Service{DB: d.DB, Facts: facts, Visits: d.Visits, Notify: d.Notify}
	d.Outlook = &outlook.Service{DB: d.DB, Facts: facts}
	d.Damage = &damage.Service{DB: d.DB, Facts: facts, Attachments: d.Attachments, Notify: d.Notify}
	d.Facts = &vehiclefacts.Collector{
		DB: d.DB, Store: facts, Member: d.cfg.Member, Logger: d.cfg.Log, OnSave: d.followVehicle,
	}
	d.Model.Observe(d.Facts.Observe)
	// This hook runs first, so that nobody is asked to approve an estimate that needs no approval.
	d.Visits.OnProgress = slices.Insert(d.Visits.OnProgress, 0, d.Fleets.ApproveWithinLimit)
}

func (d *Desk) followVehicle(tx *store.Tx, vehicle *vehiclefacts.Facts) error {
	if err := segments.IndexVehicle(tx, d.cfg.Member, vehicle); err != nil {
		return err
	}
	return d.Damage.Follow(tx, vehicle)
}

func (d *Desk) fleetPages() fleet.Pages {
	return fleet.Pages{
		Fleets: d.Fleets, Outlook: d.Outlook, Damage: d.Damage, Log: d.Log, Behind: d.Model.Behind, Now: d.cfg.Now,
	}
}
