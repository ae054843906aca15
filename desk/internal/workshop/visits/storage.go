package visits

import (
	"cmp"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

const columns = "id, revision, editor, state, account, created_at, split_from, vehicle, vehicle_name, mileage, " +
	"corrected, input, coalesce(reading_id, 0), coalesce(work_id, 0), stage, expected, decision, flagged, " +
	"coalesce(customer, 0), coalesce(booked_by, 0), time, appointment, bill_version, billed_version"

// summary is the column "decision". Its first fields hold an earlier release's single decision about the whole order.
type summary struct {
	Approved bool          `json:"approved,omitempty"`
	Gross    scalar.Amount `json:"gross,omitzero"`
	Declined bool          `json:"declined,omitempty"` // lets lists find the orders with a declined job
}

func scan(row store.Row) (*Visit, error) {
	v, decided := new(Visit), summary{}
	err := row.Scan(&v.ID, &v.Revision, &v.editor, &v.State, &v.Account, &v.CreatedAt, &v.SplitFrom, &v.Vehicle,
		&v.VehicleName, &v.Odometer, &v.Corrected, store.JSON(&v.Input), &v.ReadingID, &v.WorkID,
		&v.Stage, &v.Expected, store.JSON(&decided), &v.Flagged, &v.Customer, &v.BookedBy,
		&v.Time, &v.Appointment, &v.BillVersion, &v.BilledVersion)
	v.NumberJobs()
	// An approval of the whole order covers each job, unless the total has risen since.
	if bill := v.Bill(); decided.Approved && bill.Gross.Currency == decided.Gross.Currency &&
		bill.Gross.Hundredths <= decided.Gross.Hundredths {
		for _, job := range bill.Jobs {
			v.Decide(job, work.Approved)
		}
	}
	return v, err
}

// defaultStages supplies the stage for visits from the previous release, which did not store one.
var defaultStages = map[State]Stage{Open: Diagnosing, Closed: Collected}

// Put inserts or replaces a visit's row without any checks. It is exported for migrations.
func Put(tx *store.Tx, v *Visit) error {
	v.Stage = cmp.Or(v.Stage, defaultStages[v.State])
	v.Assigned = v.Assigned || v.Customer != 0
	return tx.Exec(`INSERT INTO visits (id, revision, editor, state, account, created_at, split_from, vehicle,
			vehicle_name, mileage, corrected, input, reading_id, work_id, stage, expected, decision, flagged, customer,
			booked_by, time, appointment, bill_version)
		VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, nullif(?13, 0), nullif(?14, 0),
			?15, ?16, ?17, ?18, nullif(?19, 0), nullif(?20, 0), ?21, ?22, ?23)
		ON CONFLICT (id) DO UPDATE SET revision = ?2, editor = ?3, state = ?4, account = ?5, vehicle = ?8,
			vehicle_name = ?9, mileage = ?10, corrected = ?11, input = ?12,
			reading_id = excluded.reading_id, work_id = excluded.work_id,
			stage = ?15, expected = ?16, decision = ?17, flagged = ?18, customer = excluded.customer,
			time = ?21, appointment = ?22, bill_version = ?23`,
		v.ID, v.Revision, v.editor, v.State, v.Account, v.CreatedAt, v.SplitFrom, v.Vehicle,
		v.VehicleName, v.Odometer, v.Corrected, store.JSON(&v.Input), v.ReadingID, v.WorkID,
		v.Stage, v.Expected, store.JSON(&summary{Declined: v.HasDeclined()}), v.Flagged, v.Customer, v.BookedBy,
		v.Time, v.Appointment, v.BillVersion)
}

// put stores a visit and adjusts the stock to its parts.
func (s *Service) put(tx *store.Tx, v *Visit) error {
	if err := Put(tx, v); err != nil {
		return err
	}
	if v.State == Closed {
		if err := tx.Exec(`DELETE FROM visit_editors WHERE visit = ?`, v.ID); err != nil {
			return err
		}
	}
	if s.Stock == nil {
		return nil
	}
	return s.Stock.Supply(tx, v.ID, v.partsNeeded(), v.WorkID != 0)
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
	if v.Conflicts, err = loadConflicts(tx, id); err != nil {
		return nil, err
	}
	if v.Stage != "" && v.State != Closed {
		if v.Customer, err = LikelyCustomer(tx, v); err != nil {
			return nil, err
		}
	}
	return v, itemise(tx, v)
}

// itemise converts an order that an earlier release closed. Such an order has one price for each job, which includes
// its labour and is stored only with the signed record.
func itemise(tx *store.Tx, v *Visit) error {
	signed := v.record(v.WorkID)
	if signed == nil || v.Itemised {
		return nil
	}
	amounts, err := attachments.Amounts(tx, signed.Leaf)
	if err != nil {
		return err
	}
	v.Jobs, v.Itemised = v.FilledJobs(), true
	if err := v.noteCommitments(*signed); err != nil {
		return err
	}
	for i := range v.Jobs {
		job := &v.Jobs[i]
		job.Price, job.Decision.Verdict = "", work.Waived
		for _, amount := range amounts {
			if amount.Commitment == job.Commitment {
				job.Price, job.PriceErased = amount.Value, amount.State == attachments.Erased
			}
		}
		if job.Hours != "" && job.Price != "" {
			job.Rate = "0"
		}
	}
	return nil
}

// noteCommitments links each job to its cost in a signed visit or amendment.
func (v *Visit) noteCommitments(signed submit.Record) error {
	opened, err := record.Open(signed.Note)
	if err != nil {
		return err
	}
	body := opened.Body
	if body.Has("replacement") {
		body = body.Get("replacement")
	}
	lines := body.Get("lines").List
	for i, job := range v.Done() {
		if i < len(lines) {
			v.Job(job.ID).Commitment = lines[i].Get(importer.CostField).Str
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
