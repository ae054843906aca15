package recording

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
)

// FollowUp reminds staff to enter a record that an earlier record calls for. For example, the start of a lease
// creates a follow-up for its end.
type FollowUp struct {
	Form            Definition
	VIN, Vehicle    string
	Plate, Customer string // empty unless the user may see customers
	Since           time.Time
	Due             string // date; may be empty
}

// complete closes the vehicle's follow-up for the named form. The follow-up reopens if the new record is refused and
// discarded.
func (c *composer) complete(name string) {
	c.effects = append(c.effects, func(tx *store.Tx, last submit.Record) error {
		return tx.Exec(`UPDATE follow_ups SET closed_by = ? WHERE vehicle = ? AND form = ? AND closed_by IS NULL`,
			last.ID, c.request.VIN, name)
	})
}

// expect creates a follow-up. The home page lists the vehicle until the named form has been completed for it.
func (c *composer) expect(name, due string) {
	c.complete(name)
	c.effects = append(c.effects, func(tx *store.Tx, last submit.Record) error {
		since := c.now
		if c.day != "" {
			// Parsing cannot fail, because package intake has validated the date.
			since, _ = time.ParseInLocation(time.DateOnly, c.day, c.now.Location())
		}
		return tx.Exec(`INSERT INTO follow_ups (opened_by, vehicle, form, since, due) VALUES (?, ?, ?, ?, ?)`,
			last.ID, c.request.VIN, name, since, due)
	})
}

// updateFollowUps follows a correction of the entry with a leaf hash. A withdrawal closes the follow-ups that the entry
// created and reopens those that it closed. An amendment reopens those that a withdrawal has closed.
func updateFollowUps(tx *store.Tx, leaf string, withdrawn bool, correction submit.Record) error {
	const entry = `(SELECT id FROM records WHERE leaf = ?1)`
	if !withdrawn {
		return tx.Exec(`UPDATE OR IGNORE follow_ups SET closed_by = NULL WHERE opened_by = `+entry+`
			AND (SELECT type FROM records WHERE id = closed_by) = ?2`, leaf, rectype.CorrectionWithdrawn)
	}
	return errors.Join(
		tx.Exec(`UPDATE follow_ups SET closed_by = ?2 WHERE opened_by = `+entry+` AND closed_by IS NULL`, leaf, correction.ID),
		tx.Exec(`UPDATE OR IGNORE follow_ups SET closed_by = NULL WHERE closed_by = `+entry, leaf),
	)
}

// ObserveDecisions closes the follow-ups of entries that are no longer in force, for example after an arbitrator's
// decision, and reopens them if the entry returns. It is an observer for the read model.
func ObserveDecisions(_ context.Context, _ *client.Client, history *readmodel.History) func(*store.Tx) error {
	return func(tx *store.Tx) (err error) {
		for _, e := range history.Meaning.Effective.Changed() {
			change := `SET closed_by = opened_by WHERE closed_by IS NULL`
			if e.Current != nil {
				change = `SET closed_by = NULL WHERE closed_by = opened_by`
			}
			err = errors.Join(err,
				tx.Exec(`UPDATE follow_ups `+change+` AND opened_by = (SELECT id FROM records WHERE leaf = ?)`, e.Hash))
		}
		return err
	}
}

// FollowUps returns a page of the follow-ups that the user is permitted to complete. By default, the earliest due
// date comes first.
func (s *Service) FollowUps(
	ctx context.Context, by authz.Principal, sort store.Sort, after string,
) (store.Page[FollowUp], error) {
	scope, err := by.Scope(RecordReadings)
	if err != nil {
		return store.Page[FollowUp]{}, err
	}
	var names []string
	for _, d := range s.Available(ctx, by) {
		names = append(names, d.Name)
	}
	inScope, args := scope.SQL("f.vehicle")
	columns := readmodel.VehicleColumns(by)
	columns["state"], columns["due"] = "f.form", "f.due_order"
	query := store.Query{
		Select: "f.form, f.vehicle, f.since, f.due, " + columns.Select(),
		From:   "follow_ups f" + readmodel.JoinVehicle("f.vehicle"),
		Where:  inScope + " AND f.closed_by IS NULL AND +f.form IN (SELECT value FROM json_each(?))",
		Args:   append(args, store.JSON(&names)), Key: []string{"f.due_order", "f.opened_by"}, After: after,
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[FollowUp], error) {
		return store.List(tx, scanFollowUp, query.Sorted(sort, columns))
	})
}

func scanFollowUp(row store.Row) (f FollowUp, err error) {
	var name string
	err = row.Scan(&name, &f.VIN, &f.Since, &f.Due, &f.Vehicle, &f.Plate, &f.Customer)
	f.Form, _ = lookup(name)
	return f, err
}

// EraseDrafts deletes the drafts of the number plate form for the given vehicles. It is called when their customer
// is erased.
func EraseDrafts(tx *store.Tx, vins []string) error {
	return tx.Exec(`DELETE FROM drafts WHERE vehicle IN (SELECT value FROM json_each(?)) AND path LIKE '%/record/plate'`,
		store.JSON(&vins))
}
