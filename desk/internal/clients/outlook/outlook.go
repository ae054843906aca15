package outlook

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/verify/answers"
)

// peerSample is the size of the sample of vehicles from which repair rates are estimated. The sample is drawn from
// all the desk's vehicles, and is used only if the client's own fleet is too small.
const peerSample = 1000

// Service serves forecasts to staff and clients.
type Service struct {
	DB    *store.DB
	Facts *vehiclefacts.Store
}

// Outlook holds the estimates for one vehicle. A field is nil or empty if no reliable estimate can be made.
type Outlook struct {
	VIN, Name string
	Unit      string // the odometer's unit
	Now       time.Time

	Pace         *forecast.Pace
	Service      forecast.Range[string] // estimated date range of the next service, as YYYY-MM-DD
	ServiceState string                 // see answers.OpenService; empty if no service is known
	Repairs      []RepairChance         // most likely first
	Values       []Value                // one value per month, newest first
}

// RepairChance is the probability of one kind of repair within forecast.Horizon.
type RepairChance struct {
	Chance float64
	Own    int // number of earlier repairs of this kind on this vehicle
	Peers  forecast.RepairRate
}

// Of returns a vehicle's estimates.
func (s *Service) Of(ctx context.Context, by authz.Principal, vin string, engine Engine) (*Outlook, error) {
	if err := by.RequireVehicle(authz.ViewVehicles, vin); err != nil {
		return nil, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (*Outlook, error) {
		facts, err := s.Facts.Get(tx, vin)
		if err != nil {
			return nil, err
		}
		if !by.Role.IsStaff() && facts.SoldSince(by.Vehicles[vin]) {
			return nil, vehicles.ErrSold
		}
		o := &Outlook{VIN: vin, Name: facts.Name(), Unit: facts.Unit, Now: tx.Now()}
		if pace, ok := facts.Pace(o.Now); ok {
			o.Pace = &pace
		}
		service := facts.NextService(o.Now)
		if o.ServiceState = service.State; service.State == answers.Ahead {
			o.Service = facts.Dates(service.Day, service.KM, o.Now)
		} else {
			o.Service = facts.Dates(service.Day, 0, o.Now)
		}
		if o.Repairs, err = s.repairChances(tx, facts); err != nil {
			return nil, err
		}
		o.Values, err = monthlyValues(tx, facts, engine)
		return o, err
	})
}

func (s *Service) repairChances(tx *store.Tx, facts *vehiclefacts.Facts) (chances []RepairChance, err error) {
	own, ok := facts.Experience(tx.Now())
	if !ok {
		return nil, nil
	}
	rates, err := s.peerRates(tx, facts.VIN)
	for kind, rate := range rates {
		chances = append(chances, RepairChance{Chance: rate.Chance(own), Own: own.Repairs(kind), Peers: rate})
	}
	slices.SortFunc(chances, func(a, b RepairChance) int {
		return cmp.Or(cmp.Compare(b.Chance, a.Chance), strings.Compare(a.Peers.Kind, b.Peers.Kind))
	})
	return chances, err
}

// peerRates estimates repair rates from the fleet to which the vehicle belongs. If that fleet is too small, it uses
// a sample of all the desk's vehicles.
func (s *Service) peerRates(tx *store.Tx, vin string) (map[string]forecast.RepairRate, error) {
	client, err := clientaccounts.Of(tx, vin)
	if err != nil {
		return nil, err
	}
	peers, err := s.Facts.OfClient(tx, client)
	if rates := fitRates(peers, tx.Now()); err != nil || len(rates) > 0 {
		return rates, err
	}
	peers, err = s.Facts.Recent(tx, peerSample)
	return fitRates(peers, tx.Now()), err
}

func fitRates(peers []*vehiclefacts.Facts, now time.Time) map[string]forecast.RepairRate {
	var observed []forecast.Experience
	for _, peer := range peers {
		if experience, ok := peer.Experience(now); ok {
			observed = append(observed, experience)
		}
	}
	return forecast.FitRepairRates(observed)
}
