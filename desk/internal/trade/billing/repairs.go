package billing

import (
	"context"
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// Repair describes the invoicing status of a repair order.
type Repair struct {
	Customer int64 // the customer to be invoiced; 0 if unknown
	Issued   []Document
	Preview  *Document // the invoice that would be issued now; nil if none can be issued
	Obstacle i18n.Message

	draft   Draft
	inForce *Document // the invoice that has not been fully credited, if any
}

// payerOf returns the customer to be invoiced for a repair order. The first choice is the portal client that owned
// the vehicle at the time, because the person named at check-in may be only a driver. The second choice is the
// person named at check-in. The last choice is the vehicle's current customer, unless the vehicle has been sold
// since the repair.
func payerOf(tx *store.Tx, v *visits.Visit) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce(
		(SELECT customer FROM client_vehicles WHERE vin = ?1 AND since <= ?2),
		nullif(?3, 0),
		(SELECT customer FROM registrations JOIN vehicles ON vehicles.id = vehicle
			WHERE vin = ?1 AND has_customer AND owner_changed_at <= ?2),
		0)`, v.Vehicle, v.CreatedAt, v.Customer)
}

// repairDraft returns a draft invoice for the finished work that the customer pays for.
func repairDraft(v *visits.Visit) Draft {
	bill := v.Bill()
	draft := Draft{
		Reference: v.Order, Note: v.VehicleName + " " + v.Vehicle, Delivered: v.Work().SignedAt,
		Currency: bill.Net.Currency, Rate: bill.VATRate, Gross: bill.VATRate == 0,
	}
	for _, item := range bill.Items {
		draft.Lines = append(draft.Lines, Line{Description: item.Description, Quantity: 1, UnitPrice: item.Net.Hundredths})
	}
	return draft
}

func loadRepair(tx *store.Tx, v *visits.Visit) (r Repair, err error) {
	source := "visit/" + v.ID
	if r.Customer, err = payerOf(tx, v); err != nil {
		return r, err
	}
	if r.Issued, err = OfSource(tx, source); err != nil {
		return r, err
	}
	for _, d := range r.Issued {
		detail, err := loadDetail(tx, d.ID)
		if err != nil {
			return r, err
		}
		if len(detail.Creditable()) > 0 {
			r.inForce = &d
		}
	}
	switch {
	case r.inForce != nil:
		r.Obstacle = i18n.M("billing.repair.invoiced")
	case v.Work() == nil:
		r.Obstacle = i18n.M("billing.repair.unfinished")
	case r.Customer == 0:
		r.Obstacle = i18n.M("billing.repair.no_customer")
	default:
		r.draft = repairDraft(v)
		r.draft.Customer, r.draft.Source, r.draft.Key = r.Customer, source, fmt.Sprintf("%s/%d", source, len(r.Issued))
	}
	return r, nil
}

// PreviewRepair returns the existing invoices and credit notes of a repair order. If a new invoice can be issued,
// the result includes a preview of it.
func (s *Service) PreviewRepair(ctx context.Context, by authz.Principal, v *visits.Visit) (Repair, error) {
	if err := by.Require(authz.ManageBilling); err != nil {
		return Repair{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (Repair, error) {
		r, err := loadRepair(tx, v)
		if err != nil || !r.Obstacle.IsZero() {
			return r, err
		}
		preview, err := prepare(tx, r.draft)
		if refused, ok := errors.AsType[*i18n.Error](err); ok {
			r.Obstacle = refused.Message
			return r, nil
		}
		r.Preview = &preview
		return r, err
	})
}

// InvoiceRepair issues the invoice for a repair order. If the order already has an invoice that has not been fully
// credited, it returns that invoice instead.
func (s *Service) InvoiceRepair(ctx context.Context, by authz.Principal, v *visits.Visit) (d Document, err error) {
	err = s.update(ctx, by, authz.ManageBilling, func(tx *store.Tx) error {
		r, err := loadRepair(tx, v)
		switch {
		case err != nil:
		case r.inForce != nil:
			d = *r.inForce
		case !r.Obstacle.IsZero():
			err = refusal(r.Obstacle)
		default:
			d, err = s.Issue(tx, by.Account, r.draft)
		}
		return err
	})
	return d, err
}
