package submit

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Retry submits refused records again, restarts delayed and failed jobs, and waits briefly for the log's responses.
func (s *Service) Retry(ctx context.Context, by authz.Principal) error {
	if err := by.Require(authz.SignRecords); err != nil {
		return err
	}
	err := s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if err := tx.Exec(`UPDATE records AS r SET state = 'pending' WHERE `+inState, Refused); err != nil {
			return err
		}
		if err := s.enqueuePending(tx); err != nil {
			return err
		}
		if err := s.cfg.Jobs.Retry(tx); err != nil {
			return err
		}
		return audit.Record(tx, audit.Event{Account: by.Account, Action: "queue.retried"})
	})
	if err != nil {
		return err
	}
	return s.waitUntil(ctx, func(tx *store.Tx) (bool, error) {
		pending, err := Count(tx, Pending)
		return pending == 0, err
	})
}

// Retract deletes the refused records of a form and returns their files to the draft state. If this leaves a step of
// the form without records, that step can be committed again.
func Retract(tx *store.Tx, formID string) error {
	outcome, err := OutcomeOf(tx, formID)
	if err != nil {
		return err
	}
	for _, r := range outcome.Records {
		if r.State != Refused {
			continue
		}
		if err := attachments.Unbind(tx, r.Leaf); err != nil {
			return err
		}
		if err := tx.Exec(`DELETE FROM records WHERE id = ?`, r.ID); err != nil {
			return err
		}
		err := tx.Exec(`DELETE FROM submissions
			WHERE form_id = ?1 AND NOT EXISTS (SELECT 1 FROM records WHERE form_id = ?1)`, r.FormID)
		if err != nil {
			return err
		}
	}
	return nil
}

// Reopen makes a form with refused records editable again, and returns the form ID under which editing continues. If
// the log accepted some of the form's records, the ID is new. The draft and the files of the refused records are
// then moved to the new ID.
func Reopen(tx *store.Tx, formID string) (string, error) {
	outcome, err := OutcomeOf(tx, formID)
	if err != nil || !outcome.Has(Refused) {
		return formID, err
	}
	if err := Retract(tx, formID); err != nil {
		return "", err
	}
	if !outcome.Has(Accepted) && !outcome.Has(Pending) {
		return formID, nil
	}
	newID := drafts.NewID(tx.Now())
	if err := tx.Exec(`UPDATE drafts SET form_id = ? WHERE form_id = ?`, newID, formID); err != nil {
		return "", err
	}
	return newID, attachments.MoveUnsigned(tx, formID, newID)
}

// Discard deletes a form's draft, refused records and unsigned files. It returns drafts.ErrSubmitted while a record is
// pending, because the log may already have it. The caller checks ownership.
func Discard(tx *store.Tx, formID string) error {
	outcome, err := OutcomeOf(tx, formID)
	if err != nil {
		return err
	}
	if outcome.Has(Pending) {
		return drafts.ErrSubmitted
	}
	tx.Purge()
	if err := Retract(tx, formID); err != nil {
		return err
	}
	if err := attachments.RemoveUnsigned(tx, formID); err != nil {
		return err
	}
	return drafts.Delete(tx, formID)
}
