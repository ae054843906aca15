package fleets

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts/receipt"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/record"
)

// ApproveWithinLimit approves an estimate on a company's behalf if the total is within the company's limit for
// automatic approval. It also issues a receipt to the company. It is a hook for visits.Service. A person must always
// approve an estimate that is in another currency, or that lacks the price of a line that the customer pays for.
func (s *Service) ApproveWithinLimit(tx *store.Tx, order *visits.Visit) error {
	if order.Stage != visits.AwaitingApproval || slices.ContainsFunc(order.PricedLines(), isOpenEnded) {
		return nil
	}
	client, err := store.Value[int64](tx, `SELECT coalesce(max(customer), 0) FROM client_vehicles
		WHERE vin = ? AND owned_from <= ?`, order.Vehicle, order.CreatedAt)
	if err != nil {
		return err
	}
	settings, err := loadSettings(tx, client)
	limit, total := settings.ApprovalLimit, order.Bill().Gross
	if err != nil || limit.IsZero() || total.Currency != limit.Currency || total.Hundredths > limit.Hundredths {
		return err
	}
	if err := s.Visits.DecideEstimate(tx, order.ID, order.Revision, true); err != nil {
		return err
	}
	event := audit.Event{Action: "fleet.approved", Subject: record.VehicleSubject(order.Vehicle)}
	id, err := receipts.Record(tx, event, client,
		receipt.Fact{Name: "order", Value: cmp.Or(order.Order, order.ID)},
		receipt.Fact{Name: "amount", Value: total.String()},
		receipt.Fact{Name: "limit", Value: limit.String()},
	)
	if err != nil {
		return err
	}
	return s.Notify.Post(tx, notify.Event{
		Client: client, Vehicle: order.Vehicle, Kind: notify.Business, Topic: order.ID, State: total.String(),
		Message: i18n.M("fleet.approved", "amount", total, "limit", limit),
		Path:    fmt.Sprintf("/receipts/%d", id), Permission: authz.ViewInvoices,
	})
}

func isOpenEnded(line visits.Line) bool {
	return line.Price == "" && cmp.Or(line.Pay, "customer") == "customer"
}
