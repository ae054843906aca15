package fleets

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// ViewFleet lets a user see the reports on a corporate client's fleet.
var ViewFleet = authz.Permit("fleet.view", authz.CompanyUsers)

// Service provides fleet reports and settings to the users of corporate clients.
type Service struct {
	DB     *store.DB
	Facts  *vehiclefacts.Store
	Visits *visits.Service
	Notify *notify.Service

	rosters rosterCache
}

// listing is the part of a Vehicle that does not depend on the report.
type listing struct {
	*vehiclefacts.Facts
	Label  string // the company's name for the vehicle; defaults to the number plate or VIN
	Plate  string
	Depot  string
	Unread bool // true if the desk has not been able to read the vehicle's history

	model    string  // result of Name
	staysEnd []int64 // see latestEnds
}

// Vehicle is one vehicle of a fleet, with its totals for the report's period.
type Vehicle struct {
	*listing
	Totals Totals

	// ownedFrom is the start of the company's ownership, as confirmed by staff. The log may record a later sale.
	ownedFrom time.Time
}

// Filter selects the content of a report. Empty fields select everything.
type Filter struct {
	// From and To limit the period for costs, distance and downtime. To is exclusive. The report uses the time zone
	// of To to determine today's date.
	From, To time.Time
	Model    string
	Depot    string
	// Workshop is a member name. If it is set, only work and stays at that workshop are counted, but all vehicles
	// are still listed.
	Workshop string
	ListWork bool // also list every line of work
}

// Report computes the report on the user's fleet.
func (s *Service) Report(ctx context.Context, by authz.Principal, filter Filter) (*Report, error) {
	if err := by.Require(ViewFleet); err != nil {
		return nil, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (*Report, error) {
		fleet, err := s.load(tx, by)
		if err != nil {
			return nil, err
		}
		report := &Report{Filter: filter, Now: tx.Now().In(filter.To.Location()), Priced: by.Can(authz.ViewInvoices)}
		if report.Priced {
			settings, err := loadSettings(tx, by.Client)
			if err != nil {
				return nil, err
			}
			report.DailyCost = settings.DowntimeCost
		}
		report.build(fleet)
		return report, nil
	})
}

// Due lists what is due for the vehicles of any client, most urgent first. The zone determines today's date.
func (s *Service) Due(ctx context.Context, by authz.Principal, zone *time.Location) ([]Alert, error) {
	if err := by.Require(authz.UsePortal); err != nil {
		return nil, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) ([]Alert, error) {
		fleet, err := s.load(tx, by)
		if err != nil {
			return nil, err
		}
		report := Report{Now: tx.Now().In(zone)}
		for _, v := range fleet {
			report.addAlerts(v)
		}
		slices.SortStableFunc(report.Due, byUrgency)
		return report.Due, nil
	})
}

// Vehicles returns a company's vehicles by name, without totals.
func (s *Service) Vehicles(ctx context.Context, by authz.Principal) ([]*Vehicle, error) {
	if err := by.Require(ViewFleet); err != nil {
		return nil, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) ([]*Vehicle, error) { return s.load(tx, by) })
}

// ByLabel orders vehicles by name. A number at the end counts by its value, so that Van 2 precedes Van 10.
func ByLabel(a, b *Vehicle) int { return byLabel(a.listing, b.listing) }

func byLabel(a, b *listing) int {
	stem := func(label string) string {
		return strings.TrimRightFunc(label, func(r rune) bool { return '0' <= r && r <= '9' })
	}
	if order := strings.Compare(stem(a.Label), stem(b.Label)); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(len(a.Label), len(b.Label)), strings.Compare(a.Label, b.Label), strings.Compare(a.VIN, b.VIN))
}
