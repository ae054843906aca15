package visits

import (
	"cmp"
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

const columns = "id, revision, editor, state, account, created_at, split_from, vehicle, vehicle_name, mileage, " +
	"corrected, input, coalesce(reading_id, 0), coalesce(work_id, 0), stage, expected, decision, flagged, " +
	"coalesce(customer, 0), coalesce(booked_by, 0)"

func scan(row store.Row) (*Visit, error) {
	v := new(Visit)
	return v, row.Scan(&v.ID, &v.Revision, &v.editor, &v.State, &v.Account, &v.CreatedAt, &v.SplitFrom, &v.Vehicle,
		&v.VehicleName, &v.Odometer, &v.Corrected, store.JSON(&v.Input), &v.ReadingID, &v.WorkID,
		&v.Stage, &v.Expected, store.JSON(&v.Decision), &v.Flagged, &v.Customer, &v.BookedBy)
}

// defaultStages supplies the stage for visits from the previous release, which did not store one.
var defaultStages = map[State]Stage{Open: Diagnosing, Closed: Collected}

// Put inserts or replaces a visit's row without any checks. It is exported for migrations.
func Put(tx *store.Tx, v *Visit) error {
	v.Stage = cmp.Or(v.Stage, defaultStages[v.State])
	input := v.Input
	if v.WorkID != 0 {
		// Drop empty lines, so that each stored line has the same index as in the signed record. The prices are now
		// in the amounts table.
		input.Lines = input.FilledLines()
		for i := range input.Lines {
			input.Lines[i].Price = ""
		}
	}
	return tx.Exec(`INSERT INTO visits (id, revision, editor, state, account, created_at, split_from, vehicle,
			vehicle_name, mileage, corrected, input, reading_id, work_id, stage, expected, decision, flagged, customer,
			booked_by)
		VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, nullif(?13, 0), nullif(?14, 0),
			?15, ?16, ?17, ?18, nullif(?19, 0), nullif(?20, 0))
		ON CONFLICT (id) DO UPDATE SET revision = ?2, editor = ?3, state = ?4, account = ?5, vehicle = ?8,
			vehicle_name = ?9, mileage = ?10, corrected = ?11, input = ?12,
			reading_id = excluded.reading_id, work_id = excluded.work_id,
			stage = ?15, expected = ?16, decision = ?17, flagged = ?18, customer = excluded.customer`,
		v.ID, v.Revision, v.editor, v.State, v.Account, v.CreatedAt, v.SplitFrom, v.Vehicle,
		v.VehicleName, v.Odometer, v.Corrected, store.JSON(&input), v.ReadingID, v.WorkID,
		v.Stage, v.Expected, store.JSON(&v.Decision), v.Flagged, v.Customer, v.BookedBy)
}

// load returns a visit that the user may edit, with its records, files and prices.
func load(tx *store.Tx, by authz.Principal, id string) (*Visit, error) {
	if err := by.Require(authz.EnterVisits); err != nil {
		return nil, err
	}
	v, err := loadUnchecked(tx, id)
	if err != nil {
		return nil, err
	}
	return v, by.RequireVehicle(authz.EnterVisits, v.Vehicle)
}

func loadUnchecked(tx *store.Tx, id string) (*Visit, error) {
	v, err := store.One(tx, scan, `SELECT `+columns+` FROM visits WHERE id = ?`, id)
	if err != nil {
		return nil, err
	}
	if v.Outcome, err = submit.OutcomeOf(tx, id); err != nil {
		return nil, err
	}
	for _, r := range v.Outcome.Records {
		if r.FormID == id+correctionStep && r.State == submit.Refused {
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
	return begin(tx, id, by.Account)
}

func begin(tx *store.Tx, id string, account int64) (*Visit, error) {
	// Reject an ID that belongs to another form. Attachments are stored under the form ID, so a visit with that ID
	// would gain access to the other form's files.
	taken, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM drafts WHERE form_id = ?1)
		OR EXISTS (SELECT 1 FROM submissions WHERE form_id = ?1)`, id)
	if err != nil {
		return nil, err
	}
	if taken || !drafts.ValidID(id) {
		return nil, drafts.ErrInvalidForm
	}
	return &Visit{ID: id, State: Draft, Account: account, CreatedAt: tx.Now()}, nil
}

// EraseContactDetails clears the notes and unsaved contact details that match a customer's name, phone number or vehicles.
func EraseContactDetails(tx *store.Tx, customer customers.Contact, vehicles []string) error {
	err := tx.Exec(`UPDATE visits SET input = json_remove(input, '$.notes')
		WHERE +customer IS NULL AND vehicle IN (SELECT value FROM json_each(?))`, store.JSON(&vehicles))
	if err != nil {
		return err
	}
	unsaved, err := store.All(tx, scan, `SELECT `+columns+` FROM visits WHERE input -> 'contact' IS NOT NULL`)
	if err != nil {
		return err
	}
	name, phone := search.Normalise(customer.Name), search.PhoneKey(customer.Phone)
	for _, v := range unsaved {
		samePhone := phone != "" && search.PhoneKey(v.Contact.Phone) == phone
		if samePhone || search.Normalise(v.Contact.Name) == name || slices.Contains(vehicles, v.Vehicle) {
			v.Contact, v.Notes = Contact{}, ""
			if err := Put(tx, v); err != nil {
				return err
			}
		}
	}
	return eraseMentions(tx, customer)
}

// Export adds an owner's bookings and visits to the download of personal data. It omits the notes, the approval and
// the prices of a visit that has also had another customer, because they may be that person's.
func Export(e *privacy.Export) error {
	const own = customers.RecordsSQL
	return e.CustomerRows("visits", `SELECT vehicle AS vin, created_at, nullif(input ->> 'order', '') AS "order",
			nullif(stage, '') AS stage, nullif(expected, '') AS expected,
			nullif(coalesce(corrected, mileage), 0) AS mileage, input ->> 'unit' AS unit,
			(SELECT nullif(json_group_array(json(value)), '[]') FROM json_each(input, '$.lines')
				WHERE value ->> 'work' IS NOT NULL) AS lines_json,
			CASE WHEN sole THEN input ->> 'notes' END AS notes,
			CASE WHEN sole THEN nullif(decision, '{}') END AS decision_json,
			(SELECT nullif(json_group_array(value), '[]') FROM amounts a JOIN records r USING (leaf)
				WHERE sole AND r.id = work_id AND a.state <> 'erased') AS prices_json
		FROM (
			SELECT *, coalesce(customer, ?1) IN `+own+` AND coalesce(booked_by, ?1) IN `+own+` AND NOT EXISTS (
				SELECT 1 FROM visit_former_customers f WHERE f.visit = visits.id AND f.customer NOT IN `+own+`
			) AS sole FROM visits WHERE customer IN `+own+` OR booked_by IN `+own+`
		) ORDER BY id`)
}
