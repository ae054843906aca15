package visits

import (
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// OfVehicle returns a page of a vehicle's repair orders, newest first, and its current order. The current order is the
// latest one that is open or ready for collection, or else the earliest booking. It is nil if there is neither.
func (s *Service) OfVehicle(
	ctx context.Context, by authz.Principal, vin, after string,
) (page store.Page[*Visit], current *Visit, err error) {
	if err := by.RequireVehicle(authz.ViewVisits, vin); err != nil {
		return page, nil, err
	}
	const listed = `vehicle = ? AND stage <> '' AND ` + notRefused
	err = s.DB.View(ctx, func(tx *store.Tx) error {
		page, err = store.List(tx, scan, store.Query{
			Select: columns, From: "visits", Where: listed, Args: []any{vin},
			Key: []string{"id"}, Descending: true, After: after,
		})
		if err != nil {
			return err
		}
		current, err = store.One(tx, scan, `SELECT `+columns+` FROM visits
			WHERE `+listed+` AND stage <> 'collected' AND `+isCurrent+`
			ORDER BY iif(stage = 'booked', 'on ' || expected, ''), id DESC LIMIT 1`, vin)
		if errors.Is(err, store.ErrNotFound) {
			current = nil
			return nil
		}
		return err
	})
	for _, v := range page.Items {
		v.redact(by)
	}
	if current != nil {
		current.redact(by)
	}
	return page, current, err
}

// Tone returns the tone of the stage's badge.
func (s Stage) Tone() string {
	switch s {
	case AwaitingApproval:
		return "warn"
	case Ready:
		return "good"
	case Collected, Cancelled:
		return "none"
	}
	return "info"
}
