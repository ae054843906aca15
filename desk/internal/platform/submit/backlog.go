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
