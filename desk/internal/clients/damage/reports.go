package damage

import (
	"context"
	"errors"
	"maps"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// maxWaiting limits the number of unanswered reports per vehicle, so that a client cannot fill the disk.
const maxWaiting = 5

// Service serves damage reports to clients and staff.
type Service struct {
	DB          *store.DB
	Facts       *vehiclefacts.Store
	Attachments *attachments.Service
	Notify      *notify.Service
}

// Report is a client's description of damage to one vehicle.
type Report struct {
	ID                 string
	VIN                string
	VehicleName, Plate string // empty if unknown
	Client             int64
	ClientName         string
	CreatedAt          time.Time
	Day                string // the day on which the damage occurred or was noticed
	Description        string
	Waiting            bool // whether the report awaits the dealer's response
	Closed             bool

	Claim  *vehiclefacts.Claim // nil until the dealer has filed a claim
	claims []vehiclefacts.Claim
}

// Path returns the address of the report's page, which is the same on both sites.
func (r Report) Path() string { return "/damage/" + r.ID }

func (r Report) photoForm() string { return "damage/" + r.ID }

// State describes the report's progress.
func (r Report) State() i18n.Message {
	switch {
	case r.Claim != nil:
		return i18n.M("damage.state.claim", "state", vehicles.CodeLabel("case.state", r.Claim.State))
	case r.Closed:
		return i18n.M("damage.state.closed")
	}
	return i18n.M("damage.state.reported")
}

const columns = `id, vin, customer, (SELECT name FROM customers WHERE customers.id = customer), created_at, day,
	description, waiting, closed, claim`

func (s *Service) scanner(tx *store.Tx) func(store.Row) (Report, error) {
	return func(row store.Row) (r Report, err error) {
		var claim string
		err = row.Scan(&r.ID, &r.VIN, &r.Client, &r.ClientName, &r.CreatedAt, &r.Day, &r.Description, &r.Waiting,
			&r.Closed, &claim)
		if err != nil {
			return r, err
		}
		facts, err := s.Facts.Get(tx, r.VIN)
		if err != nil {
			return r, err
		}
		r.claims, r.Claim, r.VehicleName = facts.Claims, findClaim(facts.Claims, claim), facts.Name()
		r.Plate, err = customers.PlateOf(tx, r.VIN, r.Client)
		return r, err
	}
}

// visibleTo returns an SQL condition that selects the reports visible to a user.
func visibleTo(by authz.Principal) (condition string, args []any, err error) {
	if by.Role.IsStaff() {
		return "true", nil, by.Require(authz.OpenCases)
	}
	return "customer = ?", []any{by.Client}, by.Require(authz.RequestService)
}

func (s *Service) find(tx *store.Tx, by authz.Principal, id string) (Report, error) {
	visible, args, err := visibleTo(by)
	if err != nil {
		return Report{}, err
	}
	query := `SELECT ` + columns + ` FROM damage_reports WHERE ` + visible + ` AND id = ?`
	return store.One(tx, s.scanner(tx), query, append(args, id)...)
}

// List returns a page of reports. Reports that await the dealer come first, and each group is sorted newest first.
func (s *Service) List(ctx context.Context, by authz.Principal, after string) (store.Page[Report], error) {
	visible, args, err := visibleTo(by)
	if err != nil {
		return store.Page[Report]{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Report], error) {
		return store.List(tx, s.scanner(tx), store.Query{
			Select: columns, From: "damage_reports", Where: visible, Args: args,
			Key: []string{"waiting", "id"}, Descending: true, After: after,
		})
	})
}

// Waiting returns the oldest reports that await the dealer's response.
func (s *Service) Waiting(ctx context.Context, by authz.Principal, limit int) (store.Page[Report], error) {
	if err := by.Require(authz.OpenCases); err != nil {
		return store.Page[Report]{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Report], error) {
		return store.List(tx, s.scanner(tx), store.Query{
			Select: columns, From: "damage_reports", Where: "waiting = 1", Key: []string{"id"}, Limit: limit,
		})
	})
}

// Detail is a report with its photos and messages.
type Detail struct {
	Report
	Photos    []attachments.Attachment
	Messages  []Message
	CanAppeal bool
	Linkable  []vehiclefacts.Claim // the vehicle's claims, which staff can link to the report
}

// Get returns one report.
func (s *Service) Get(ctx context.Context, by authz.Principal, id string) (Detail, error) {
	return store.Read(ctx, s.DB, func(tx *store.Tx) (d Detail, err error) {
		if d.Report, err = s.find(tx, by, id); err != nil {
			return d, err
		}
		if d.Photos, err = attachments.List(tx, d.photoForm()); err != nil {
			return d, err
		}
		if d.CanAppeal = d.appealable(tx.Now()); by.Role.IsStaff() {
			d.Linkable = d.claims
		}
		d.Messages, err = messagesOf(tx, id)
		return d, err
	})
}

// Photo returns one of a report's files.
func (s *Service) Photo(ctx context.Context, by authz.Principal, id, photoID string) (vehicles.File, error) {
	photo, err := store.Read(ctx, s.DB, func(tx *store.Tx) (attachments.Attachment, error) {
		report, err := s.find(tx, by, id)
		if err != nil {
			return attachments.Attachment{}, err
		}
		return attachments.Get(tx, report.photoForm(), photoID)
	})
	if err != nil {
		return vehicles.File{}, err
	}
	content, err := s.Attachments.Content(ctx, photo)
	name := "damage" + media.Extension(photo.MediaType)
	return vehicles.File{Name: name, MediaType: photo.MediaType, Content: content}, err
}

// ReportForm returns the form that Create accepts.
func ReportForm(today time.Time) form.Spec {
	return form.Spec{
		Name: "report", Title: i18n.M("damage.report"), Submit: i18n.M("damage.send"), Footnote: i18n.M("damage.privacy"),
		Fields: []form.Field{
			{Name: "text", Kind: form.TextArea, Label: i18n.M("damage.description"), Required: true},
			{Name: "day", Kind: form.Date, Label: i18n.M("damage.day"), Required: true, Value: today.Format(time.DateOnly)},
			{Name: "photo", Kind: form.File, Label: i18n.M("damage.photo"), Required: true},
			{Name: "photo2", Kind: form.File, Label: i18n.M("damage.photo.more")},
			{Name: "photo3", Kind: form.File, Label: i18n.M("damage.photo.more")},
		},
	}
}

func validate(spec form.Spec, posted form.Submission) form.Errors {
	var uploaded []string
	for _, file := range posted.Files {
		uploaded = append(uploaded, file.Field)
	}
	errs := spec.Validate(posted.Values, uploaded)
	maps.Copy(errs, posted.Errors)
	if !drafts.ValidID(posted.Values.Get("id")) {
		errs[""] = i18n.M("draft.invalid")
	}
	return errs
}

// Create stores a client's report. Invalid input yields form.Errors and stores nothing.
func (s *Service) Create(ctx context.Context, by authz.Principal, vin string, posted form.Submission) (Report, error) {
	if err := by.RequireVehicle(authz.RequestService, vin); err != nil {
		return Report{}, err
	}
	r := Report{
		ID: posted.Values.Get("id"), VIN: vin, Day: scalar.NormaliseDay(posted.Values.Get("day")),
		Description: strings.TrimSpace(posted.Values.Get("text")),
	}
	const maxZoneOffset = 14 * time.Hour
	errs := validate(ReportForm(s.DB.Now()), posted)
	if day, err := time.Parse(time.DateOnly, r.Day); err != nil || day.After(s.DB.Now().Add(maxZoneOffset)) {
		errs["day"] = i18n.M("damage.day.invalid")
	}
	if len(errs) > 0 {
		return r, errs
	}
	return r, s.DB.Update(ctx, func(tx *store.Tx) error {
		existing, err := s.find(tx, by, r.ID)
		switch {
		case errors.Is(err, store.ErrNotFound):
			err = insert(tx, by, r)
		case err == nil && (existing.VIN != vin || existing.Day != r.Day || existing.Description != r.Description):
			err = form.Errors{"": i18n.M("damage.already_sent")}
		}
		if err != nil {
			return err
		}
		return addPhotos(tx, by, r.photoForm(), posted.Files)
	})
}

func insert(tx *store.Tx, by authz.Principal, r Report) error {
	waiting, err := store.Value[int](tx, `SELECT count(*) FROM damage_reports WHERE vin = ? AND waiting`, r.VIN)
	if err != nil {
		return err
	}
	if waiting >= maxWaiting {
		return form.Errors{"": i18n.M("damage.too_many")}
	}
	inserted, err := tx.ExecCount(`INSERT OR IGNORE INTO damage_reports (id, vin, customer, created_at, day, description)
		SELECT ?, vin, customer, ?, ?, ? FROM client_vehicles WHERE vin = ? AND customer = ?`,
		r.ID, tx.Now(), r.Day, r.Description, r.VIN, by.Client)
	if err != nil {
		return err
	}
	if inserted == 0 { // the vehicle has just been sold, or the ID belongs to another client
		return authz.ErrForbidden
	}
	return recordEvent(tx, by, "damage.reported", r)
}

func addPhotos(tx *store.Tx, by authz.Principal, formID string, files []form.Upload) error {
	for _, file := range files {
		_, err := attachments.Add(tx, attachments.Attachment{FormID: formID, Account: by.Account, Kind: "photo"}, file.Data)
		if rejection, ok := errors.AsType[*i18n.Error](err); ok {
			return form.Errors{file.Field: rejection.Message}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func recordEvent(tx *store.Tx, by authz.Principal, action string, r Report) error {
	return audit.Record(tx, audit.Event{Account: by.Account, Action: action, Subject: record.VehicleSubject(r.VIN)})
}
