package vehicles

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Sorted lists the vehicles sorted by the "vehicle", "reading", "plate" or "customer" column. Sorting by plate or
// customer omits vehicles without that value, so that the query can use an index. For any other column, Sorted falls
// back to Search.
func (s *Service) Sorted(
	ctx context.Context, by authz.Principal, sort store.Sort, after string,
) (store.Page[Summary], error) {
	columns := map[string]string{"vehicle": "v.name COLLATE NOCASE", "reading": "v.reading_at"}
	if by.Can(authz.ViewCustomers) {
		columns["plate"], columns["customer"] = "r.plate", "c.name COLLATE NOCASE"
	}
	if scope, _ := by.Scope(authz.ViewVehicles); !scope.All() || columns[sort.Column] == "" {
		return s.Search(ctx, by, "", after)
	}
	query := store.Query{
		Select: summaryColumns, From: "vehicles AS v" + summaryJoins, Where: "true", Key: []string{"v.id"}, After: after,
	}
	if sort.Column == "plate" || sort.Column == "customer" {
		query.Where, query.Key = columns[sort.Column]+" <> ''", []string{"r.vehicle"}
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Summary], error) {
		return store.List(tx, summaryScanner(by), query.Sorted(sort, columns))
	})
}
