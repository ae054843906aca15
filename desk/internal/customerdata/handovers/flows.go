package handovers

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

const deliveryJob = "handover"

var errDisabled = i18n.NewError("field", i18n.M("flows.error.disabled"))

// Service configures and runs the flows.
type Service struct {
	db   *store.DB
	jobs *jobs.Queue
}

// New returns a service, and registers its job and its webhook events.
func New(db *store.DB, queue *jobs.Queue, hooks *webhooks.Service) *Service {
	s := &Service{db: db, jobs: queue}
	queue.Handle(deliveryJob, s.prepare)
	hooks.Handle(batchEvent, webhooks.Source{Data: batchData, Accepted: batchAccepted})
	hooks.Handle(noticeEvent, webhooks.Source{Data: noticeData, Accepted: noticeAccepted})
	return s
}

// loadFlow returns a flow, or store.ErrNotFound for a pair of functions that has none.
func loadFlow(tx *store.Tx, id string) (Flow, error) {
	i := slices.IndexFunc(defaults, func(f Flow) bool { return f.FlowID() == id })
	if i < 0 {
		return Flow{}, store.ErrNotFound
	}
	f := defaults[i]
	f.Fields = slices.Clone(f.Fields)
	err := tx.Get(`SELECT revision, terms, every_days FROM flows WHERE id = ?`, id).
		Scan(&f.Revision, store.JSON(&f.Terms), &f.EveryDays)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return Flow{}, err
	}
	f.Last, err = store.One(tx, scanDelivery, selectDeliveries+`flow = ? ORDER BY id DESC LIMIT 1`, id)
	if errors.Is(err, store.ErrNotFound) {
		return f, nil
	}
	return f, err
}

func loadFlows(tx *store.Tx) (flows []Flow, err error) {
	for _, f := range defaults {
		if f, err = loadFlow(tx, f.FlowID()); err != nil {
			return nil, err
		}
		flows = append(flows, f)
	}
	return flows, nil
}

// Flows returns all flows, grouped by sender.
func (s *Service) Flows(ctx context.Context, by authz.Principal) ([]Flow, error) {
	if err := by.Require(authz.UseFunction); err != nil {
		return nil, err
	}
	return store.Read(ctx, s.db, loadFlows)
}

// Flow returns one flow, or store.ErrNotFound.
func (s *Service) Flow(ctx context.Context, by authz.Principal, id string) (Flow, error) {
	if err := by.Require(authz.UseFunction); err != nil {
		return Flow{}, err
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (Flow, error) { return loadFlow(tx, id) })
}

// Save changes a flow's terms and schedule, provided that edited.Revision is current. New terms stop the flow's
// unfinished deliveries.
func (s *Service) Save(ctx context.Context, by authz.Principal, edited Flow) error {
	if err := by.Require(authz.ManageFlows); err != nil {
		return err
	}
	return s.db.Update(ctx, func(tx *store.Tx) error {
		stored, err := loadFlow(tx, edited.FlowID())
		if err != nil {
			return err
		}
		edited.Route = stored.Route
		errs := edited.validate()
		if edited.Method != Webhook {
			edited.Destination = 0
		} else if exists, err := webhooks.Exists(tx, edited.Destination); err != nil {
			return err
		} else if !exists {
			errs["method"] = i18n.M("flows.error.destination")
		}
		sameTerms := reflect.DeepEqual(edited.Terms, stored.Terms)
		switch {
		case len(errs) > 0, sameTerms && edited.EveryDays == stored.EveryDays:
			return errs.Err()
		case edited.Revision != stored.Revision:
			return store.ErrConflict
		case !sameTerms:
			if err := stopDeliveries(tx, edited.FlowID()); err != nil {
				return err
			}
		}
		event := audit.Event{Account: by.Account, Action: "handover.configured", Subject: "flow/" + edited.FlowID()}
		_, err = receipts.Record(tx, event, 0, describe(edited.Route, edited.Terms)...)
		return errors.Join(err, tx.Exec(`REPLACE INTO flows (id, revision, terms, every_days) VALUES (?, ?, ?, ?)`,
			edited.FlowID(), stored.Revision+1, store.JSON(&edited.Terms), edited.EveryDays))
	})
}

// Start begins a delivery once per form ID, and returns its ID. The user must act for the sending function.
func (s *Service) Start(ctx context.Context, by authz.Principal, formID, flowID string) (id int64, err error) {
	err = s.db.Update(ctx, func(tx *store.Tx) error {
		flow, err := loadFlow(tx, flowID)
		switch {
		case err != nil:
			return err
		case !by.ActsFor(flow.From):
			return authz.ErrForbidden
		case !drafts.ValidID(formID):
			return drafts.ErrInvalidForm
		case flow.Method == Disabled:
			return errDisabled
		}
		earlier, err := store.One(tx, scanDelivery, selectDeliveries+`form_id = ?`, formID)
		if id = earlier.ID; errors.Is(err, store.ErrNotFound) {
			id, err = s.start(tx, flow, by.Account, formID)
		} else if err == nil && earlier.Route != flow.Route {
			err = store.ErrConflict
		}
		return err
	})
	return id, err
}

func (s *Service) start(tx *store.Tx, f Flow, account int64, formID string) (int64, error) {
	id, err := store.Value[int64](tx, `INSERT INTO deliveries
		(form_id, account, flow, sender, recipient, kind, terms, created_at, expires_at)
		VALUES (nullif(?, ''), ?, ?, ?, ?, ?, ?, ?, ?) RETURNING id`, formID, account, f.FlowID(), f.From, f.To, f.Kind,
		store.JSON(&f.Terms), tx.Now(), tx.Now().AddDate(0, 0, int(f.RetentionDays)))
	if err != nil {
		return 0, err
	}
	return id, s.jobs.Enqueue(tx, deliveryJob, strconv.FormatInt(id, 10))
}

// RunSchedule starts the deliveries that are due, and deletes expired aggregates. After an outage, each flow runs once.
func (s *Service) RunSchedule(tx *store.Tx) error {
	flows, err := loadFlows(tx)
	if err != nil {
		return err
	}
	for _, f := range flows {
		if f.EveryDays > 0 && f.Method != Disabled && !tx.Now().Before(f.Last.At.AddDate(0, 0, int(f.EveryDays))) {
			if _, err := s.start(tx, f, 0, ""); err != nil {
				return err
			}
		}
	}
	return tx.Exec(`DELETE FROM delivery_rows
		WHERE fact IS NULL AND (SELECT expires_at FROM deliveries WHERE id = delivery) <= ?`, tx.Now())
}
