package fleets

import (
	"slices"
	"sync"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// maxCachedVehicles limits the total length of the cached rosters.
const maxCachedVehicles = 50_000

// roster lists a client's vehicles by name, without totals. It is shared between requests and must not be modified.
type roster struct {
	version      int64 // of the table fleet_version
	factsVersion int64 // highest version in the table vehicle_facts
	vehicles     []*listing
	positions    map[string]int // by VIN
}

// rosterCache retains rosters, because reading a large fleet takes longer than computing its report.
type rosterCache struct {
	mu       sync.Mutex
	version  int64
	byClient map[int64]*roster
	vehicles int
}

// get returns a client's roster, or nil. A newer version discards all rosters, so that erased plates leave memory.
func (c *rosterCache) get(client, version int64) *roster {
	c.mu.Lock()
	defer c.mu.Unlock()
	if version > c.version {
		c.version, c.byClient, c.vehicles = version, nil, 0
	}
	if version != c.version {
		return nil
	}
	return c.byClient[client]
}

func (c *rosterCache) put(client int64, r *roster) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.version != c.version {
		return
	}
	if c.byClient[client] == nil {
		if c.vehicles += len(r.vehicles); c.byClient == nil || c.vehicles > maxCachedVehicles {
			c.byClient, c.vehicles = map[int64]*roster{}, len(r.vehicles)
		}
	}
	c.byClient[client] = r
}

// load returns the user's vehicles by name. The transaction must be read-only, because its results are cached.
func (s *Service) load(tx *store.Tx, by authz.Principal) ([]*Vehicle, error) {
	var r roster
	err := tx.Get(`SELECT n, (SELECT coalesce(max(version), 0) FROM vehicle_facts) FROM fleet_version`).
		Scan(&r.version, &r.factsVersion)
	if err != nil {
		return nil, err
	}
	// Updating a roster reads one row for each newer version of any vehicle's facts.
	cached := s.rosters.get(by.Client, r.version)
	if cached != nil && cached.factsVersion <= r.factsVersion &&
		r.factsVersion-cached.factsVersion <= int64(len(cached.vehicles)) {
		err = s.updateRoster(tx, &r, cached)
	} else {
		err = s.readRoster(tx, &r, by.Client)
	}
	if err != nil {
		return nil, err
	}
	s.rosters.put(by.Client, &r)

	vehicles, fleet := make([]Vehicle, len(r.vehicles)), make([]*Vehicle, 0, len(r.vehicles))
	for i, l := range r.vehicles {
		if l.SaleLogged.IsZero() || !l.SoldSince(by.Vehicles[l.VIN]) {
			vehicles[i] = Vehicle{listing: l, ownedFrom: by.OwnedFrom[l.VIN]}
			fleet = append(fleet, &vehicles[i])
		}
	}
	return fleet, nil
}

func (s *Service) readRoster(tx *store.Tx, r *roster, client int64) (err error) {
	r.vehicles, err = store.All(tx, func(row store.Row) (*listing, error) {
		var l listing
		var vin string
		var version int64
		if err := row.Scan(&vin, &version, &l.Label, &l.Plate, &l.Depot); err != nil {
			return nil, err
		}
		return s.withFacts(tx, l, vin, version)
	}, `SELECT c.vin, coalesce(f.version, 0), coalesce(nullif(l.label, ''), nullif(r.plate, ''), c.vin),
			coalesce(r.plate, ''), coalesce(l.depot, '')
		FROM client_vehicles c
		LEFT JOIN vehicle_facts f ON f.vin = c.vin
		LEFT JOIN fleet_labels l ON l.vin = c.vin
		LEFT JOIN vehicles v ON v.vin = c.vin
		LEFT JOIN registrations r ON r.vehicle = v.id AND (c.observed > 0 OR r.customer = c.customer)
		WHERE c.customer = ?`, client)
	slices.SortFunc(r.vehicles, byLabel)
	r.positions = make(map[string]int, len(r.vehicles))
	for i, l := range r.vehicles {
		r.positions[l.VIN] = i
	}
	return err
}

// updateRoster copies a cached roster, with the facts that have changed since.
func (s *Service) updateRoster(tx *store.Tx, r, cached *roster) error {
	r.vehicles, r.positions = slices.Clone(cached.vehicles), cached.positions
	_, err := store.All(tx, func(row store.Row) (vin string, err error) {
		var version int64
		if err := row.Scan(&vin, &version); err != nil {
			return "", err
		}
		if i, listed := r.positions[vin]; listed {
			r.vehicles[i], err = s.withFacts(tx, *r.vehicles[i], vin, version)
		}
		return vin, err
	}, `SELECT vin, version FROM vehicle_facts WHERE version > ?`, cached.factsVersion)
	return err
}

func (s *Service) withFacts(tx *store.Tx, l listing, vin string, version int64) (_ *listing, err error) {
	if l.Facts, err = s.Facts.Load(tx, vin, version); err != nil {
		return nil, err
	}
	l.Unread, l.model, l.staysEnd = version == 0, l.Name(), latestEnds(l.Stays)
	return &l, nil
}
