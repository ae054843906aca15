package identity

import (
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/receipt"
)

var (
	errSameRecord = i18n.NewError("field", i18n.M("identity.error.same"))
	errHasPortal  = i18n.NewError("field", i18n.M("identity.error.portal"))
	errHasMerged  = i18n.NewError("field", i18n.M("identity.error.merged"))
)

// Merge merges a duplicate into the retained record. The duplicate must have no portal access and no merged records of
// its own. Repeating a merge changes nothing.
func (s *Service) Merge(ctx context.Context, by authz.Principal, retained, duplicate int64) error {
	if err := by.Require(MergeCustomers); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		target, err := customers.Current(tx, retained)
		if err != nil {
			return err
		}
		source, err := summarise(tx, duplicate)
		switch {
		case err != nil:
			return err
		case retained == duplicate:
			return errSameRecord
		case source.ID == retained:
			return nil
		case target.ID != retained || source.ID != duplicate: // a colleague has merged one of them
			return store.ErrConflict
		case source.HasPortal:
			return errHasPortal
		case len(source.Merged) > 0:
			return errHasMerged
		}
		return s.merge(tx, by, retained, duplicate)
	})
}

func (s *Service) merge(tx *store.Tx, by authz.Principal, retained, duplicate int64) error {
	event := audit.Event{Account: by.Account, Action: "customer.merged", Subject: subject(retained)}
	id, err := receipts.Record(tx, event, retained, receipt.Fact{Name: "duplicate", Value: subject(duplicate)})
	if err != nil {
		return err
	}
	return errors.Join(
		s.Privacy.Merge(tx, privacy.Merge{Retained: retained, Duplicate: duplicate, Receipt: id}),
		customers.Merge(tx, retained, duplicate),
		moveReviews(tx, retained, duplicate),
		tx.Exec(`INSERT INTO merges (duplicate, merged_at, receipt) VALUES (?, ?, ?)`, duplicate, tx.Now(), id),
	)
}

// Undo separates a merged record from the retained one. It changes nothing if they are not merged.
func (s *Service) Undo(ctx context.Context, by authz.Principal, retained, duplicate int64) error {
	if err := by.Require(MergeCustomers); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		mergeReceipt, err := store.Value[int64](tx, `DELETE FROM merges
			WHERE duplicate = (SELECT id FROM customers WHERE id = ? AND merged_into = ?) RETURNING receipt`,
			duplicate, retained)
		if errors.Is(err, store.ErrNotFound) {
			return nil
		} else if err != nil {
			return err
		}
		event := audit.Event{Account: by.Account, Action: "customer.unmerged", Subject: subject(retained)}
		_, err = receipts.Record(tx, event, retained, receipt.Fact{Name: "duplicate", Value: subject(duplicate)})
		return errors.Join(err,
			customers.Unmerge(tx, retained, duplicate),
			s.Privacy.Unmerge(tx, privacy.Merge{Retained: retained, Duplicate: duplicate, Receipt: mergeReceipt}),
		)
	})
}
