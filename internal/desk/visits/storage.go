package visits

import (
	"errors"
	"slices"

	"github.com/milepost-log/milepost/internal/desk/attachments"
	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/customers"
	"github.com/milepost-log/milepost/internal/desk/drafts"
	"github.com/milepost-log/milepost/internal/desk/search"
	"github.com/milepost-log/milepost/internal/desk/store"
	"github.com/milepost-log/milepost/internal/desk/submit"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

const columns = "id, revision, editor, state, account, created_at, split_from, vehicle, vehicle_name, mileage, " +
	"corrected, input, coalesce(reading_id, 0), coalesce(work_id, 0)"

func scan(row store.Row) (*Visit, error) {
	v := new(Visit)
	return v, row.Scan(&v.ID, &v.Revision, &v.editor, &v.State, &v.Account, &v.CreatedAt, &v.SplitFrom, &v.Vehicle,
		&v.VehicleName, &v.Odometer, &v.Corrected, store.JSON(&v.Input), &v.ReadingID, &v.WorkID)
}

// Put inserts or replaces a visit's row without any checks. Outside this package it serves migrations.
func Put(tx *store.Tx, v *Visit) error {
	input := v.Input
	if v.WorkID != 0 {
		// The stored lines now match the record's by position, and their prices are in the amounts table.
		input.Lines = input.FilledLines()
		for i := range input.Lines {
			input.Lines[i].Price = ""
		}
	}
	return tx.Exec(`INSERT INTO visits (id, revision, editor, state, account, created_at, split_from, vehicle,
			vehicle_name, mileage, corrected, input, reading_id, work_id)
		VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, nullif(?13, 0), nullif(?14, 0))
		ON CONFLICT (id) DO UPDATE SET revision = ?2, editor = ?3, state = ?4, account = ?5, vehicle = ?8,
			vehicle_name = ?9, mileage = ?10, corrected = ?11, input = ?12,
			reading_id = excluded.reading_id, work_id = excluded.work_id`,
		v.ID, v.Revision, v.editor, v.State, v.Account, v.CreatedAt, v.SplitFrom, v.Vehicle,
		v.VehicleName, v.Odometer, v.Corrected, store.JSON(&input), v.ReadingID, v.WorkID)
}

// load returns a visit that the user may edit, with its records, files and prices.
func load(tx *store.Tx, by authz.Principal, id string) (*Visit, error) {
	if err := by.Require(authz.EnterVisits); err != nil {
		return nil, err
	}
	v, err := store.One(tx, scan, `SELECT `+columns+` FROM visits WHERE id = ?`, id)
	if err != nil {
		return nil, err
	}
	if err := by.RequireVehicle(authz.EnterVisits, v.Vehicle); err != nil {
		return nil, err
	}
	if v.Outcome, err = submit.OutcomeOf(tx, id); err != nil {
		return nil, err
	}
	for _, r := range v.Outcome.Records {
		if r.Type == correctionType && r.State == submit.Refused {
			v.Corrected = nil
		}
	}
	if v.Attachments, err = attachments.List(tx, id); err != nil {
		return nil, err
	}
	return v, loadPrices(tx, v)
}

func loadPrices(tx *store.Tx, v *Visit) error {
	work := v.record(v.WorkID)
	if work == nil {
		return nil
	}
	amounts, err := attachments.Amounts(tx, work.Leaf)
	if err != nil {
		return err
	}
	signed, err := record.Open(work.Note)
	if err != nil {
		return err
	}
	for i, line := range signed.Body.Get("lines").List {
		for _, amount := range amounts {
			if i < len(v.Lines) && amount.Commitment == line.Get(importer.CostField).Str {
				v.Lines[i].Price, v.Lines[i].PriceErased = amount.Value, amount.State == attachments.Erased
			}
		}
	}
	return nil
}

// loadOrBegin is like load, but returns an empty, unsaved draft for an unused ID.
func loadOrBegin(tx *store.Tx, by authz.Principal, id string) (*Visit, error) {
	if v, err := load(tx, by, id); !errors.Is(err, store.ErrNotFound) {
		return v, err
	}
	// Attachments are filed under the form ID, so claiming the ID of another form would expose that form's files.
	taken, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM drafts WHERE form_id = ?1)
		OR EXISTS (SELECT 1 FROM submissions WHERE form_id = ?1)`, id)
	if err != nil {
		return nil, err
	}
	if taken || !drafts.ValidID(id) {
		return nil, drafts.ErrInvalidForm
	}
	return &Visit{ID: id, State: Draft, Account: by.Account, CreatedAt: tx.Now()}, nil
}

// EraseContactDetails clears the unsaved contact details that match a customer's name, phone number or vehicles.
func EraseContactDetails(tx *store.Tx, customer customers.Contact, vehicles []string) error {
	unsaved, err := store.All(tx, scan, `SELECT `+columns+` FROM visits WHERE input -> 'contact' IS NOT NULL`)
	if err != nil {
		return err
	}
	name, phone := search.Normalise(customer.Name), search.PhoneKey(customer.Phone)
	for _, v := range unsaved {
		samePhone := phone != "" && search.PhoneKey(v.Contact.Phone) == phone
		if samePhone || search.Normalise(v.Contact.Name) == name || slices.Contains(vehicles, v.Vehicle) {
			v.Contact = Contact{}
			if err := Put(tx, v); err != nil {
				return err
			}
		}
	}
	return nil
}
