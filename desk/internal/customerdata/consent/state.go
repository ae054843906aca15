package consent

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// State is a decision that is still the latest for some channels of a purpose.
type State struct {
	Purpose  Purpose
	Channels []string
	Granted  bool
	Expires  time.Time // zero unless Granted
	Receipt  int64

	Day      string // YYYY-MM-DD on which the customer decided
	Wording  string
	Source   string
	Supplier authz.Function // the function that reported the decision, if any
}

// Of returns a customer's latest decisions, in the order of Purposes. The caller checks the permission.
func Of(tx *store.Tx, customer int64) ([]State, error) {
	scan := func(row store.Row) (s State, err error) {
		var recorded time.Time
		err = row.Scan(&s.Purpose, store.JSON(&s.Channels), &s.Granted, &s.Expires, &s.Receipt, &recorded)
		if err != nil {
			return s, err
		}
		// The content is empty if a withdrawal was shared with a formerly merged record that has since been erased.
		content, err := receipts.Content(tx, s.Receipt)
		s.Day = cmp.Or(content["decided"], recorded.Format(time.DateOnly))
		s.Wording, s.Source, s.Supplier = content["wording"], content["source"], authz.Function(content["supplier"])
		return s, err
	}
	states, err := store.All(tx, scan, `SELECT purpose, json_group_array(channel ORDER BY channel), granted, expires_at,
		receipt, at FROM consents JOIN audit_events ON id = receipt WHERE customer = ?
		GROUP BY receipt, purpose, granted, expires_at`, customer)
	slices.SortStableFunc(states, func(a, b State) int {
		return slices.Index(Purposes, a.Purpose) - slices.Index(Purposes, b.Purpose)
	})
	return states, err
}

// States is like Of, for the customer's own users and for staff who record decisions.
func (s *Service) States(ctx context.Context, by authz.Principal, customer int64) ([]State, error) {
	if !by.CanForClient(customer, authz.EditCustomers, authz.UsePortal) {
		return nil, authz.ErrForbidden
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) ([]State, error) { return Of(tx, customer) })
}
