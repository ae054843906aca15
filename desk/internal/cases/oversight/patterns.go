package oversight

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Compare returns the latest count, and its ranking of the members by one of the Patterns.
func (s *Service) Compare(ctx context.Context, by authz.Principal, figure Figure) (Report, []Comparison, error) {
	report, err := s.Report(ctx, by)
	if err != nil {
		return report, nil, err
	}
	if !slices.Contains(Patterns, figure) {
		return report, nil, store.ErrNotFound
	}
	return report, report.Patterns.Compare(figure, func(member string) string {
		return comparableKind(s.log.Member(ctx, member).Kinds)
	}), nil
}

// comparableKind returns the kind that determines a member's peers. A dealer is compared with dealers, whatever else it
// is, so that it cannot avoid the comparison by having an unusual combination of kinds.
func comparableKind(kinds []string) string {
	for _, kind := range []string{"DLR", "FIN", "MFR", "PTI", "INS"} {
		if slices.Contains(kinds, kind) {
			return kind
		}
	}
	return ""
}

// Contribution is one vehicle's part in a member's figure.
type Contribution struct {
	VIN, Name string // Name is the make and model, and may be empty
	Count     int
}

// Behind returns a page of the vehicles behind a member's figure in the latest count.
func (s *Service) Behind(
	ctx context.Context, by authz.Principal, member string, figure Figure, after string,
) (store.Page[Contribution], error) {
	if err := s.authorise(ctx, by); err != nil {
		return store.Page[Contribution]{}, err
	}
	if !slices.Contains(slices.Concat(TableFigures, Patterns, []Figure{Held, Recorded}), figure) {
		return store.Page[Contribution]{}, store.ErrNotFound
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Contribution], error) {
		return store.List(tx, func(row store.Row) (c Contribution, err error) {
			err = row.Scan(&c.VIN, &c.Name, &c.Count)
			return c, err
		}, store.Query{
			Select: "f.vin, coalesce(v.name, ''), f.count", From: "member_figures f LEFT JOIN vehicles v ON v.vin = f.vin",
			Where: "member = ? AND figure = ?", Args: []any{member, figure}, Key: []string{"f.vin"}, After: after,
		})
	})
}
