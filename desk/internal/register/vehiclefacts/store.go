package vehiclefacts

import (
	"sync"
	"time"
	"unique"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// cacheCapacity limits the number of vehicles in the cache. Each vehicle takes a few kilobytes.
const cacheCapacity = 50_000

// Store stores and caches facts. The zero value is ready for use, and is safe for concurrent use.
type Store struct {
	mu     sync.Mutex
	cached map[string]versioned // keyed by VIN
}

type versioned struct {
	version int64
	facts   *Facts
}

// Save replaces a vehicle's facts, and schedules the next read of its history.
func (s *Store) Save(tx *store.Tx, f *Facts, refreshAt time.Time) error {
	version, err := store.Value[int64](tx, `INSERT OR REPLACE INTO vehicle_facts (vin, refresh_at, contact_at, facts)
		VALUES (?, ?, nullif(?, 0), ?) RETURNING version`, f.VIN, refreshAt, f.firstAlert(tx.Now()), store.JSON(f))
	if err == nil {
		s.cache(tx, version, f)
	}
	return err
}

// cache adds facts to the cache once tx commits. Caching them earlier would be unsafe, because a version number is
// reused after a rollback.
func (s *Store) cache(tx *store.Tx, version int64, f *Facts) {
	f.intern()
	tx.AfterCommit(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.cached == nil {
			s.cached = map[string]versioned{}
		}
		for vin := range s.cached { // evicts an arbitrary entry
			if len(s.cached) < cacheCapacity {
				break
			}
			delete(s.cached, vin)
		}
		s.cached[f.VIN] = versioned{version, f}
	})
}

// intern makes all vehicles share one copy of each recurring name. This saves memory and makes grouping by name much
// faster.
func (f *Facts) intern() {
	share := func(name *string) { *name = unique.Make(*name).Value() }
	for i := range f.Stays {
		share(&f.Stays[i].Workshop)
	}
	for i, visit := range f.Visits {
		share(&f.Visits[i].Workshop)
		for j := range visit.Lines {
			share(&visit.Lines[j].Work)
			share(&visit.Lines[j].Cost.Currency)
		}
	}
}

// Load returns a vehicle's facts. The caller must have read their version in the same transaction. Version 0 means
// that the history has not been read, and yields empty facts.
func (s *Store) Load(tx *store.Tx, vin string, version int64) (*Facts, error) {
	if version == 0 {
		return &Facts{VIN: vin}, nil
	}
	s.mu.Lock()
	entry := s.cached[vin]
	s.mu.Unlock()
	if entry.version == version {
		return entry.facts, nil
	}
	f := new(Facts)
	if err := tx.Get(`SELECT facts FROM vehicle_facts WHERE version = ?`, version).Scan(store.JSON(f)); err != nil {
		return nil, err
	}
	f.upgrade()
	s.cache(tx, version, f)
	return f, nil
}

// Get returns a vehicle's facts, which are empty if its history has not been read.
func (s *Store) Get(tx *store.Tx, vin string) (*Facts, error) {
	version, err := store.Value[int64](tx, `SELECT coalesce(max(version), 0) FROM vehicle_facts WHERE vin = ?`, vin)
	if err != nil {
		return nil, err
	}
	return s.Load(tx, vin, version)
}

// OfClient returns the facts of a client's vehicles.
func (s *Store) OfClient(tx *store.Tx, client int64) ([]*Facts, error) {
	return s.query(tx,
		`SELECT vin, version FROM client_vehicles JOIN vehicle_facts USING (vin) WHERE customer = ?`, client)
}

// Recent returns the facts of the vehicles whose histories were read most recently.
func (s *Store) Recent(tx *store.Tx, limit int) ([]*Facts, error) {
	return s.query(tx, `SELECT vin, version FROM vehicle_facts ORDER BY version DESC LIMIT ?`, limit)
}

func (s *Store) query(tx *store.Tx, query string, args ...any) ([]*Facts, error) {
	return store.All(tx, func(row store.Row) (*Facts, error) {
		var vin string
		var version int64
		if err := row.Scan(&vin, &version); err != nil {
			return nil, err
		}
		return s.Load(tx, vin, version)
	}, query, args...)
}
