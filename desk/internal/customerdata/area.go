// Package customerdata is the area of the desk for what the business functions know about customers: facts, identity,
// consent, profiles, data flows and segments.
package customerdata

import (
	"github.com/milepost-log/milepost/desk/internal/clients"
	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles"
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

// Area holds the services of this area and of those below it.
type Area struct {
	*clients.Area
	Handovers   *handovers.Service
	Consent     *consent.Service
	FactImports *factimport.Service
	Identity    *identity.Service
	Profiles    *profiles.Service
	Segments    *segments.Service
}

// New builds the services.
func New(below *clients.Area) *Area {
	a := &Area{Area: below}
	a.Handovers = handovers.New(a.DB, a.Jobs, a.Webhooks)
	a.Consent = &consent.Service{DB: a.DB, OnWithdraw: handovers.Withdraw}
	a.FactImports = &factimport.Service{DB: a.DB, Consent: a.Consent, Currency: a.Currency}
	a.Identity = &identity.Service{DB: a.DB, Privacy: a.Privacy}
	a.Profiles = &profiles.Service{DB: a.DB, Vehicles: a.Facts.Store, Handovers: a.Handovers}
	a.Segments = segments.New(a.DB, a.Jobs, a.Handovers)
	a.Facts.OnSave = append(a.Facts.OnSave, func(tx *store.Tx, vehicle *vehiclefacts.Facts) error {
		return segments.IndexVehicle(tx, a.Member, vehicle)
	})
	return a
}

// pages serves the area's routes.
type pages struct{ *Area }
