package visits

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Event is an entry of an order's activity trail. Decisions are never changed or deleted, except by an erasure.
type Event struct {
	ID      int64
	At      time.Time // zero for a decision from an earlier release
	Account int64
	Author  string // name of Account; empty if the desk acted, or the account is closed

	// Kind is a Stage, a work.Verdict, or one of checked_in, moved, job_added, job_changed, job_removed,
	// customer_changed, closed, late, late_dismissed, amended, not_logged, invoiced and credited.
	Kind string
	Job  string // ID of the job that the event concerns, if any
	// Work is the job's description, a document's number, or the day and time of the progress.
	Work string
	// Amount includes VAT in a decision or an estimate. In a change of a job, it and Previous are before VAT.
	Amount, Previous scalar.Amount
	Channel          Channel
	Note             string // see Answer.Note; or the reason for an amendment
	Receipt          int64  // 0 if there is none

	token string // see Answer.token
}

func optional(amount scalar.Amount) *scalar.Amount {
	if amount.IsZero() {
		return nil
	}
	return &amount
}

// note appends an event to the order's trail.
func (v *Visit) note(tx *store.Tx, e Event) error {
	return tx.Exec(`INSERT INTO visit_events
		(visit, at, account, customer, kind, job, work, amount, previous, channel, note, receipt, token)
		VALUES (?, ?, ?, nullif(?, 0), ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
		v.ID, tx.Now(), e.Account, v.Customer, e.Kind, e.Job, e.Work,
		store.JSON(new(optional(e.Amount))), store.JSON(new(optional(e.Previous))), e.Channel, e.Note, e.Receipt, e.token)
}

const selectEvents = `SELECT id, at, account, coalesce((SELECT name FROM accounts a WHERE a.id = account), ''), kind, job, work,
	amount, previous, channel, note, receipt FROM visit_events WHERE `

func scanEvent(row store.Row) (e Event, err error) {
	err = row.Scan(&e.ID, &e.At, &e.Account, &e.Author, &e.Kind, &e.Job, &e.Work,
		store.JSON(&e.Amount), store.JSON(&e.Previous), &e.Channel, &e.Note, &e.Receipt)
	return e, err
}

// Trail returns an order's events, newest first.
func (s *Service) Trail(ctx context.Context, by authz.Principal, v *Visit) ([]Event, error) {
	if err := by.RequireVehicle(authz.EnterVisits, v.Vehicle); err != nil {
		return nil, err
	}
	events, err := store.Read(ctx, s.DB, func(tx *store.Tx) ([]Event, error) {
		return store.All(tx, scanEvent, selectEvents+`visit = ? ORDER BY id DESC`, v.ID)
	})
	for i, e := range events {
		if job := v.Job(e.Job); job != nil && e.Work == "" {
			events[i].Work = job.Work
		}
		for _, later := range events[:i] {
			if later.Kind == "job_removed" && later.Job == e.Job && events[i].Work == "" {
				events[i].Work = later.Work
			}
		}
		if v.Customer == 0 && !by.Can(authz.ViewAudit) { // see receipts.Service.Get
			events[i].Receipt = 0
		}
		if !by.Can(authz.ViewPrices) { // a reason may state a price
			events[i].Amount, events[i].Previous, events[i].Receipt, events[i].Note = scalar.Amount{}, scalar.Amount{}, 0, ""
		}
	}
	return events, err
}

// Decisions returns the decisions of an order's present customer, newest first. The caller checks the permission.
func Decisions(tx *store.Tx, v *Visit) ([]Event, error) {
	return store.All(tx, scanEvent, selectEvents+`visit = ? AND kind IN ('approved', 'declined')
		AND coalesce(customer, ?2) = ?2 ORDER BY id DESC`, v.ID, v.Customer)
}

// editingPause is the time within which one user's changes to a job form one event.
const editingPause = 10 * time.Minute

// noteChanges adds the differences from an earlier state of the jobs to the trail of an order. Only the removal of a job
// stores its description, because a draft may contain personal data that is deleted before the order is closed.
func (v *Visit) noteChanges(tx *store.Tx, account int64, before work.Sheet) (err error) {
	if v.Stage == "" {
		return nil
	}
	earlier := before.Priced()
	for _, job := range v.Priced() {
		event := Event{Account: account, Kind: "job_added", Job: job.ID, Amount: job.Net}
		if i := slices.IndexFunc(earlier, func(old work.PricedJob) bool { return old.ID == job.ID }); i >= 0 {
			old := earlier[i]
			if old.Net == job.Net && maps.Equal(jobBaseline(everything, old.Job), jobBaseline(everything, job.Job)) {
				continue
			}
			event.Kind, event.Previous = "job_changed", old.Net
		}
		err = errors.Join(err, v.noteChange(tx, event))
	}
	for _, old := range earlier {
		if job := v.Job(old.ID); job == nil || job.Empty() {
			err = errors.Join(err, v.noteChange(tx, Event{Account: account, Kind: "job_removed", Job: old.ID, Work: old.Work}))
		}
	}
	return err
}

// noteChange combines a change with the same user's previous change of that job, so that autosaves do not fill the trail.
func (v *Visit) noteChange(tx *store.Tx, e Event) error {
	last, err := store.One(tx, scanEvent, selectEvents+`id = (SELECT max(id) FROM visit_events
		WHERE visit = ? AND (job = ? OR kind NOT LIKE 'job%'))`, v.ID, e.Job)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if !strings.HasPrefix(last.Kind, "job") || last.Account != e.Account || tx.Now().Sub(last.At) > editingPause {
		return v.note(tx, e)
	}
	if err := tx.Exec(`DELETE FROM visit_events WHERE id = ?`, last.ID); err != nil {
		return err
	}
	switch e.Previous = last.Previous; {
	case last.Kind == "job_added" && e.Kind == "job_removed":
		return nil
	case last.Kind == "job_removed":
		e.Kind = "job_changed"
	case e.Kind != "job_removed":
		e.Kind = last.Kind
	}
	return v.note(tx, e)
}
