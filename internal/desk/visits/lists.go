package visits

import (
	"context"

	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/drafts"
	"github.com/milepost-log/milepost/internal/desk/store"
)

// InWorkshop returns a page of the open visits, newest first. A visit stays open however old it is.
func (s *Service) InWorkshop(ctx context.Context, by authz.Principal, after string) (store.Page[*Visit], error) {
	return s.list(ctx, by, after, `state = 'open'
		AND NOT EXISTS (SELECT 1 FROM records r WHERE r.id = reading_id AND r.state = 'refused')`)
}

// Drafts returns a page of the unsaved visits in the user's care, newest first.
func (s *Service) Drafts(ctx context.Context, by authz.Principal, after string) (store.Page[*Visit], error) {
	inCare, args := drafts.InCareOf(by)
	return s.list(ctx, by, after, `state = 'draft' AND `+inCare, args...)
}

func (s *Service) list(
	ctx context.Context, by authz.Principal, after, condition string, args ...any,
) (store.Page[*Visit], error) {
	scope, err := by.Scope(authz.ViewVisits)
	if err != nil {
		return store.Page[*Visit]{}, err
	}
	inScope, scopeArgs := scope.SQL("vehicle")
	page, err := store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[*Visit], error) {
		return store.List(tx, scan, store.Query{
			Select: columns, From: "visits", Where: inScope + " AND " + condition, Args: append(scopeArgs, args...),
			Key: []string{"id"}, Descending: true, After: after,
		})
	})
	for _, v := range page.Items {
		v.redact(by)
	}
	return page, err
}
