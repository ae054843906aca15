package fleets

import (
	"errors"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/receipt"
)

// ApproveWithinLimit approves an estimate on a company's behalf if the order's whole total is within the company's limit
// for automatic approval. It is a hook for visits.Service. A person must always decide an estimate in another currency,
// and an order of which a person has declined a part.
func (s *Service) ApproveWithinLimit(tx *store.Tx, order *visits.Visit) error {
	if !order.AwaitsAnswer() {
		return nil
	}
	client, err := visits.ClientOf(tx, order.ID)
	decisions, errDecisions := visits.Decisions(tx, order)
	if err = errors.Join(err, errDecisions); err != nil {
		return err
	}
	settings, err := loadSettings(tx, client)
	limit, total := settings.ApprovalLimit, order.Bill().Gross
	declined := slices.ContainsFunc(decisions, func(e visits.Event) bool { return e.Kind == string(work.Declined) })
	if err != nil || limit.IsZero() || total.Currency != limit.Currency || total.Hundredths > limit.Hundredths || declined {
		return err
	}
	id, err := s.Visits.DecideEstimate(tx, order.ID, visits.Answer{
		Estimate: order.EstimateKey(), All: work.Approved, Channel: visits.ByLimit,
		Facts: []receipt.Fact{{Name: "limit", Value: limit.String()}},
	}, "fleet.approved")
	vehicle, errVehicle := clientaccounts.IfOwned(tx, client, order.Vehicle)
	if err = errors.Join(err, errVehicle); err != nil {
		return err
	}
	return s.Notify.Post(tx, notify.Event{
		Client: client, Vehicle: vehicle, Kind: notify.Business, Topic: order.ID, State: total.String(),
		Message: i18n.M("fleet.approved", "amount", total, "limit", limit),
		Path:    fmt.Sprintf("/receipts/%d", id), Permission: authz.ViewInvoices,
	})
}
