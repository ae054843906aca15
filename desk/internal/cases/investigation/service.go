package investigation

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

var (
	// View lets a user read and export investigations.
	View = authz.Permit("investigations.view",
		authz.Administrator, authz.Reception, authz.Support, authz.Arbitrator, authz.Financier, authz.Reader)
	// Conduct lets a user upload and delete lists, and dismiss and reopen findings.
	Conduct = authz.Permit("investigations.conduct", authz.Administrator, authz.Reception)
)

const maxName = 120 // characters

// Config holds the dependencies of a Service.
type Config struct {
	DB    *store.DB
	Log   *logclient.Client
	Model *readmodel.Model
	Jobs  *jobs.Queue
}

// Service runs investigations for the desk's users.
type Service struct{ cfg Config }

// New returns a service, registers its job and subscribes to changes of histories.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg}
	cfg.Jobs.Handle(checkJob, s.checkBatch)
	cfg.Model.ObserveHistories(s.noteChange)
	return s
}

// Investigation is an uploaded list with its progress.
type Investigation struct {
	ID      int64
	Name    string
	Created time.Time
	Counts  map[State]int
}

// Total returns the number of vehicles.
func (v Investigation) Total() (total int) {
	for _, count := range v.Counts {
		total += count
	}
	return total
}

// Done returns the number of vehicles that have had their first check.
func (v Investigation) Done() int { return v.Total() - v.Counts[Pending] }

// Upload is a list of vehicles as a user submits it.
type Upload struct {
	File []byte // CSV or XLSX
	Unit string // KMT or SMI, for mileages that have no unit in the file; may be empty
}

func (s *Service) read(ctx context.Context, upload Upload) ([]listed, error) {
	switch {
	case len(upload.File) == 0:
		return nil, form.Errors{"file": i18n.M("form.required")}
	case upload.Unit != "" && upload.Unit != "KMT" && upload.Unit != "SMI":
		return nil, form.Errors{"unit": i18n.M("case.invalid_choice")}
	}
	return readList(upload.File, upload.Unit, s.cfg.DB.Now().In(s.cfg.Log.Zone(ctx)))
}

// Create starts an investigation and returns its ID. Repeating a request with the same form ID has no further effect.
func (s *Service) Create(ctx context.Context, by authz.Principal, formID, name string, upload Upload) (id int64, err error) {
	if err := by.Require(Conduct); err != nil {
		return 0, err
	}
	switch name = strings.TrimSpace(name); {
	case name == "":
		return 0, form.Errors{"name": i18n.M("form.required")}
	case !form.IsText(name, maxName):
		return 0, form.Errors{"name": i18n.M("investigation.too_long", "limit", maxName)}
	case !drafts.ValidID(formID):
		return 0, form.Errors{"": i18n.M("error.malformed")}
	}
	vehicles, err := s.read(ctx, upload)
	if err != nil {
		return 0, err
	}
	err = s.cfg.DB.Update(ctx, func(tx *store.Tx) (err error) {
		id, err = store.Value[int64](tx, `SELECT id FROM investigations WHERE form_id = ?`, formID)
		if !errors.Is(err, store.ErrNotFound) {
			return err
		}
		id, err = store.Value[int64](tx, `INSERT INTO investigations (form_id, name, name_key, created_at)
			VALUES (?, ?, ?, ?) RETURNING id`, formID, name, search.Normalise(name), tx.Now())
		if err != nil {
			return err
		}
		return s.add(tx, by, id, vehicles)
	})
	return id, err
}

// Extend adds a further list to an investigation. For a vehicle that is already listed, it replaces the claims and
// retains the notes.
func (s *Service) Extend(ctx context.Context, by authz.Principal, id int64, upload Upload) error {
	if err := by.Require(Conduct); err != nil {
		return err
	}
	vehicles, err := s.read(ctx, upload)
	if err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if _, err := load(tx, id); err != nil {
			return err
		}
		return s.add(tx, by, id, vehicles)
	})
}

func (s *Service) add(tx *store.Tx, by authz.Principal, id int64, vehicles []listed) error {
	for _, v := range vehicles {
		item, err := store.Value[int64](tx, `INSERT INTO investigation_vehicles (investigation, vin, claims) VALUES (?, ?, ?)
			ON CONFLICT (vin, investigation) DO UPDATE SET claims = excluded.claims, changes = investigation_vehicles.changes + 1
			RETURNING id`, id, v.vin, store.JSON(&v.claims))
		if err != nil {
			return err
		}
		if err := indexReferences(tx, item, v.claims); err != nil {
			return err
		}
	}
	err := tx.Exec(`INSERT INTO investigation_counts (investigation, state, vehicles)
		SELECT investigation, state, count(*) FROM investigation_vehicles WHERE investigation = ? AND state = ?
		GROUP BY investigation, state
		ON CONFLICT (investigation, state) DO UPDATE SET vehicles = excluded.vehicles`, id, Pending)
	return errors.Join(err, s.cfg.Jobs.Enqueue(tx, checkJob, ""),
		audit.Record(tx, audit.Event{Account: by.Account, Action: "investigation.uploaded", Subject: subject(id)}))
}

func indexReferences(tx *store.Tx, item int64, claims []Claim) error {
	err := tx.Exec(`DELETE FROM investigation_references WHERE item = ?`, item)
	for _, claim := range claims {
		if key := search.Normalise(claim.Reference); key != "" && err == nil {
			err = tx.Exec(`INSERT INTO investigation_references (reference, item) VALUES (?, ?) ON CONFLICT DO NOTHING`,
				key, item)
		}
	}
	return err
}

func subject(id int64) string { return fmt.Sprint("investigation/", id) }

// Delete removes an investigation with its claims and notes.
func (s *Service) Delete(ctx context.Context, by authz.Principal, id int64) error {
	if err := by.Require(Conduct); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if _, err := load(tx, id); err != nil {
			return err
		}
		tx.Purge()
		return errors.Join(tx.Exec(`DELETE FROM investigations WHERE id = ?`, id),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "investigation.deleted", Subject: subject(id)}))
	})
}
