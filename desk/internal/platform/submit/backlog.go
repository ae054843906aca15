package submit

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Backlog is the work that has not reached the log.
type Backlog struct {
	Pending, Refused store.Page[Record]
	Drafts           store.Page[drafts.Draft] // see drafts.InCareOf
	Uploads          int                      // accepted records whose files or amounts are still to be uploaded
	Jobs             jobs.Stats
}

// BacklogCursors selects a page of each list in a Backlog.
type BacklogCursors struct{ Pending, Refused, Drafts string }

// Backlog returns the unfinished work that a user may see.
func (s *Service) Backlog(ctx context.Context, by authz.Principal, after BacklogCursors) (b Backlog, err error) {
	scope, err := by.Scope(authz.ViewVisits)
	if err != nil {
		return b, err
	}
	if b.Jobs, err = s.cfg.Jobs.Stats(ctx); err != nil {
		return b, err
	}
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		if b.Pending, err = Outstanding(tx, scope, Pending, after.Pending); err != nil {
			return err
		}
		if b.Refused, err = Outstanding(tx, scope, Refused, after.Refused); err != nil {
			return err
		}
		if b.Uploads, err = attachments.QueuedUploads(tx); err != nil {
			return err
		}
		b.Drafts, err = drafts.List(tx, by, after.Drafts)
		return err
	})
	return b, err
}

// Outbox summarises the Backlog: Refused if anything was refused or has failed, otherwise Pending if anything is still
// to be sent, and otherwise Accepted.
func (s *Service) Outbox(ctx context.Context, by authz.Principal) (State, error) {
	scope, err := by.Scope(authz.ViewVisits)
	if err != nil {
		return "", err
	}
	queue, err := s.cfg.Jobs.Stats(ctx)
	if err != nil || queue.Failed > 0 {
		return Refused, err
	}
	inScope, args := scope.SQL("r.vehicle")
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (State, error) {
		for _, state := range []State{Refused, Pending} {
			found, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM records r WHERE `+inScope+` AND `+inState+`)`,
				append(args, state)...)
			if found || err != nil {
				return state, err
			}
		}
		if uploads, err := attachments.QueuedUploads(tx); uploads > 0 || err != nil {
			return Pending, err
		}
		return Accepted, nil
	})
}

// DiscardForm discards a single-step form after checking that the user is responsible for it (see drafts.InCareOf).
// An administrator may also discard any colleague's refused form.
func (s *Service) DiscardForm(ctx context.Context, by authz.Principal, formID string) error {
	if err := by.Require(authz.SignRecords); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		inCare, args := drafts.InCareOf(by)
		allowed, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM drafts WHERE `+inCare+` AND form_id = ?)
			OR EXISTS (SELECT 1 FROM records WHERE form_id = ? AND state = 'refused' AND (account = ? OR ?))`,
			append(args, formID, formID, by.Account, by.Can(authz.ManageAccounts))...)
		if err != nil {
			return err
		}
		if !allowed || !drafts.ValidID(formID) {
			return store.ErrNotFound
		}
		if err := Discard(tx, formID); err != nil {
			return err
		}
		return audit.Record(tx, audit.Event{Account: by.Account, Action: "form.discarded"})
	})
}
