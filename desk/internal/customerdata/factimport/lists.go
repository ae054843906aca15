package factimport

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Counts summarises the effect of an import.
type Counts struct {
	Stored    int64 `json:"stored"`    // rows that were new or changed
	Unchanged int64 `json:"unchanged"` // rows that were known already, and decisions that a later one has replaced
	Erased    int64 `json:"erased"`    // rows that were skipped because their customer has been erased
	Created   int64 `json:"created"`   // new customers
	Uncertain int64 `json:"uncertain"` // new customers that await a review
}

func (c *Counts) addMatch(match identity.Match) {
	if match.Created {
		c.Created++
	}
	if match.Uncertain {
		c.Uncertain++
	}
}

// Import is a file or request that was accepted.
type Import struct {
	ID       int64
	Function authz.Function
	Kind     string
	Source   string
	At       time.Time
	Counts
}

const (
	importColumns = "id, function, kind, source, created_at, counts"
	selectImport  = `SELECT ` + importColumns + ` FROM fact_imports WHERE id = ?`
)

func scanImport(row store.Row) (i Import, err error) {
	err = row.Scan(&i.ID, &i.Function, &i.Kind, &i.Source, &i.At, store.JSON(&i.Counts))
	return i, err
}

// Imports returns a page of the imports of the user's function, newest first. Administrators see all imports.
func (s *Service) Imports(ctx context.Context, by authz.Principal, after string) (store.Page[Import], error) {
	if err := by.Require(authz.UseFunction); err != nil {
		return store.Page[Import]{}, err
	}
	query := store.Query{
		Select: importColumns, From: "fact_imports", Where: "true", Key: []string{"id"}, Descending: true, After: after,
	}
	if !by.Can(authz.ManageFlows) {
		query.Where, query.Args = "function = ?", []any{by.Role.Function()}
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Import], error) {
		return store.List(tx, scanImport, query)
	})
}

// Facts returns a page of the facts of one kind, most recently supplied first. It returns store.ErrNotFound unless the
// user acts for the function that owns the kind.
func (s *Service) Facts(ctx context.Context, by authz.Principal, kind, after string) (store.Page[facts.Stored], error) {
	if !by.ActsFor(facts.Kinds[kind].Owner) {
		return store.Page[facts.Stored]{}, store.ErrNotFound
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[facts.Stored], error) {
		return facts.OfKind(tx, kind, after)
	})
}
