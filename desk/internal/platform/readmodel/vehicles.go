package readmodel

import (
	"errors"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Visit holds the details of a saved visit that appear in the vehicle list and the search index. Empty fields are
// ignored.
type Visit struct {
	VIN   string
	Name  string // make and model
	Order string // the garage's order number
	Value int64  // mileage
	Unit  string
	At    time.Time
}

// NoteVisit adds a vehicle to the list and the search index as soon as a visit is saved, even while the log is
// unavailable.
func NoteVisit(tx *store.Tx, visit Visit) error {
	id, err := ensureVehicle(tx, visit.VIN)
	if err != nil {
		return err
	}
	if err := tx.Exec(`UPDATE vehicles SET local = 1 WHERE id = ? AND NOT local`, id); err != nil {
		return err
	}
	reading := Reading{Value: visit.Value, Unit: visit.Unit, At: visit.At}
	return activity{name: visit.Name, orders: []string{visit.Order}, reading: reading, at: visit.At}.save(tx, id)
}

// Retain adds a vehicle for which the desk stores its own data, and returns the vehicle's row ID. If customerSince
// is set, the model fetches the vehicle's history now and after every change. It stops doing so once the history
// shows that the owner changed after customerSince.
func Retain(tx *store.Tx, vin string, customerSince time.Time) (id int64, err error) {
	if id, err = ensureVehicle(tx, vin); err != nil {
		return 0, err
	}
	return id, tx.Exec(`UPDATE vehicles SET local = 1, customer_since = ?1,
		check_at = CASE WHEN ?1 > 0 AND NOT has_customer THEN 0 ELSE check_at END WHERE id = ?2`, customerSince, id)
}

// RequestRead makes the model fetch the given vehicles' histories again. It skips vehicles that no longer have a
// customer.
func RequestRead(tx *store.Tx, vins []string) error {
	return tx.Exec(`UPDATE vehicles SET check_at = 0 WHERE has_customer AND vin IN (SELECT value FROM json_each(?))`,
		store.JSON(&vins))
}

func ensureVehicle(tx *store.Tx, vin string) (int64, error) {
	id, err := store.Value[int64](tx, `SELECT id FROM vehicles WHERE vin = ?`, vin)
	if !errors.Is(err, store.ErrNotFound) {
		return id, err
	}
	id, err = store.Value[int64](tx, `INSERT INTO vehicles (vin, check_at) VALUES (?, ?) RETURNING id`,
		vin, tx.Now().Add(rightsInterval))
	if err != nil {
		return 0, err
	}
	return id, search.Vehicles.Add(tx, id, search.VIN, vin)
}

// activity summarises the records that the desk's own member has written about a vehicle.
type activity struct {
	name      string
	modelYear int64 // 0 if unknown
	orders    []string
	reading   Reading   // the latest reading; its unit is empty if there is none
	at        time.Time // time of the latest event
	corrected bool      // the member has corrected an entry, so only the whole history gives the name and reading
	indices   []uint64  // log indices of the records
	recalled  uint64    // log index of the first recall.affects; 0 if there is none
}

// mayAffectRecall reports whether another member wrote one of the changed records after the host had recalled the
// vehicle. Only the whole history shows whether such a record corrects a step of the recall.
func (a activity) mayAffectRecall(changed []uint64) bool {
	return a.recalled != 0 && slices.ContainsFunc(changed, func(index uint64) bool {
		return index > a.recalled && !slices.Contains(a.indices, index)
	})
}

func (a activity) save(tx *store.Tx, id int64) error {
	if err := tx.Exec(`UPDATE vehicles SET active_at = ?1 WHERE id = ?2 AND active_at < ?1`, a.at, id); err != nil {
		return err
	}
	if a.reading.Unit != "" {
		// Do not replace a stored reading from the same second, because the stored value may include a correction.
		err := tx.Exec(`UPDATE vehicles SET reading_value = ?1, reading_unit = ?2, reading_at = ?3
			WHERE id = ?4 AND reading_at < ?3`, a.reading.Value, a.reading.Unit, a.reading.At.Truncate(time.Second), id)
		if err != nil {
			return err
		}
	}
	if a.modelYear != 0 {
		if err := tx.Exec(`UPDATE vehicles SET model_year = ? WHERE id = ?`, a.modelYear, id); err != nil {
			return err
		}
	}
	if err := saveName(tx, id, a.name); err != nil {
		return err
	}
	return search.Vehicles.Add(tx, id, search.Order, a.orders...)
}

func saveName(tx *store.Tx, id int64, name string) error {
	if name == "" {
		return nil
	}
	changed, err := tx.ExecCount(`UPDATE vehicles SET name = ?1 WHERE id = ?2 AND name <> ?1`, name, id)
	if err != nil || changed == 0 {
		return err
	}
	return search.Vehicles.Set(tx, id, search.Name, name)
}

// summary holds the columns that are derived from a whole history. Times are Unix milliseconds.
type summary struct {
	name           string
	readingValue   int64
	readingUnit    string
	readingAt      int64
	ownerChangedAt int64
}

func summarise(h *History) summary {
	s := summary{name: h.Name, ownerChangedAt: max(0, h.Ownership().changedAt().UnixMilli())}
	if h.Last != nil {
		s.readingValue, s.readingUnit, s.readingAt = h.Last.Value, h.Last.Unit, h.Last.At.UnixMilli()
	}
	return s
}

func loadSummary(tx *store.Tx, vin string) (s summary, err error) {
	err = tx.Get(`SELECT name, reading_value, reading_unit, reading_at, owner_changed_at FROM vehicles WHERE vin = ?`,
		vin).Scan(&s.name, &s.readingValue, &s.readingUnit, &s.readingAt, &s.ownerChangedAt)
	return s, err
}

func (s summary) save(tx *store.Tx, id int64) error {
	err := tx.Exec(`UPDATE vehicles SET reading_value = ?, reading_unit = ?, reading_at = ?,
		owner_changed_at = max(owner_changed_at, ?) WHERE id = ?`,
		s.readingValue, s.readingUnit, s.readingAt, s.ownerChangedAt, id)
	if err != nil {
		return err
	}
	return saveName(tx, id, s.name)
}

// dropVehicles deletes the log-derived data of the vehicles that match a condition. If the desk has its own data
// about a vehicle, the vehicle's row and sale date are retained. Without the sale date, a former customer would
// again be treated as the current owner.
func dropVehicles(tx *store.Tx, condition string, args ...any) error {
	for _, statement := range []string{
		`DELETE FROM vehicles WHERE NOT local AND ` + condition,
		`DELETE FROM known_cases WHERE ` + condition,
		`DELETE FROM claims WHERE ` + condition,
		`DELETE FROM cases WHERE ` + condition,
		`DELETE FROM vehicle_facts WHERE ` + condition,
		`DELETE FROM vehicle_terms WHERE field = '` + string(search.Name) + `'
			AND item IN (SELECT id FROM vehicles WHERE ` + condition + `)`,
		`UPDATE vehicles SET name = '', reading_value = 0, reading_unit = '', reading_at = 0 WHERE ` + condition,
	} {
		if err := tx.Exec(statement, args...); err != nil {
			return err
		}
	}
	return nil
}
