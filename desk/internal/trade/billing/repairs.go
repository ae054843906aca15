package billing

import (
	"context"
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// repairSource and a repair order's ID form the Document.Source of its invoices.
const repairSource = "visit/"

// Repair describes the invoicing status of a repair order.
type Repair struct {
	Order    *visits.Visit
	Account  Account // of the customer to be invoiced; zero if there is none
	Issued   []Document
	Outdated *Detail   // the invoice in force, if the order has been amended since
	Preview  *Document // the invoice that would be issued now; nil if none can be issued
	Obstacle i18n.Message
	Amend    bool // an amendment of the order would remove the obstacle

	draft   Draft
	inForce *Detail // the invoice that has not been fully credited, if any
}

// NeedsAddress reports whether the invoice waits for the customer's billing details.
func (r Repair) NeedsAddress() bool {
	return r.draft.Customer != 0 && r.Account.Seller.Revision > 0 && r.Account.Terms.Revision == 0
}

// repairLines returns the labour, fixed prices and parts that the customer pays for.
func repairLines(v *visits.Visit) (lines []Line) {
	for _, job := range v.Bill().Jobs {
		for _, charge := range job.Charges {
			line := Line{Description: job.Work, Quantity: 1, Unit: charge.Unit, UnitPrice: charge.Price.Hundredths}
			if count := int64(charge.Quantity); count%100 == 0 {
				line.Quantity = count / 100
			} else {
				line.Measure = count
			}
			switch {
			case charge.Included():
				continue
			case charge.Kind == work.Discount:
				line.Discount = true
			case charge.Kind == work.PartCharge && charge.Name == "":
				line.Description = charge.Number
			case charge.Kind == work.PartCharge:
				line.Item, line.Description = charge.Number, charge.Name
			case charge.Name != "":
				line.Description += " (" + charge.Name + ")"
			}
			if !v.IncludesVAT() {
				line.Rate = &job.VATRate
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func (r *Repair) prepareDraft(tx *store.Tx) (err error) {
	v := r.Order
	r.draft = Draft{
		Key: fmt.Sprintf("%s%s/%d", repairSource, v.ID, len(r.Issued)), Customer: r.Account.Customer, Source: repairSource + v.ID,
		Reference: v.Order, Note: v.VehicleName + " " + v.Vehicle, Delivered: v.Work().SignedAt,
		Currency: v.Bill().Net.Currency, Lines: repairLines(v), Gross: v.IncludesVAT(),
		Mileage: scalar.Distance{Value: v.CurrentMileage(), Unit: v.Unit},
	}
	// A plate that was entered after a sale may be the buyer's.
	r.draft.Plate, err = store.Value[string](tx, `SELECT coalesce(max(plate), '')
		FROM registrations JOIN vehicles ON vehicles.id = vehicle
		WHERE vin = ? AND (owner_changed_at <= ? OR customer = ?)`, v.Vehicle, v.CreatedAt, r.Account.Customer)
	return err
}

func loadRepair(tx *store.Tx, by authz.Principal, id string) (r Repair, err error) {
	if err := by.Require(authz.EnterVisits); err != nil {
		return r, err
	}
	if r.Order, err = visits.Find(tx, id); err != nil {
		return r, err
	}
	if err := errors.Join(by.RequireVehicle(authz.EnterVisits, r.Order.Vehicle), r.loadAccount(tx),
		r.loadInvoices(tx)); err != nil {
		return r, err
	}
	v := r.Order
	if r.inForce != nil && v.Invoicing() == visits.Outdated {
		r.Outdated = r.inForce
	}
	switch bill := v.Bill(); {
	case r.inForce != nil && r.Outdated == nil:
		r.Obstacle = i18n.M("billing.repair.invoiced")
	case v.Work() == nil:
		r.Obstacle = i18n.M("billing.repair.unfinished")
	case !v.Chargeable():
		r.Obstacle = i18n.M("billing.repair.nothing")
	case r.Account.Customer == 0:
		r.Obstacle, r.Amend = i18n.M("billing.repair.no_customer"), true
	case bill.Incomplete, len(v.Missing()) > 0:
		r.Obstacle, r.Amend = i18n.M("billing.repair.unpriced"), true
	case len(v.Estimate().Jobs) > 0:
		r.Obstacle = i18n.M("billing.repair.unapproved")
	default:
		err = r.prepareDraft(tx)
	}
	return r, err
}

func (r *Repair) loadAccount(tx *store.Tx) error {
	id, err := visits.LikelyCustomer(tx, r.Order)
	if err != nil || id == 0 {
		return err
	}
	customer, err := customers.Current(tx, id)
	if err == nil {
		r.Account, err = AccountOf(tx, customer.ID)
	}
	return err
}

func (r *Repair) loadInvoices(tx *store.Tx) (err error) {
	if r.Issued, err = OfSource(tx, repairSource+r.Order.ID); err != nil {
		return err
	}
	for _, d := range r.Issued {
		detail, err := loadDetail(tx, d.ID)
		if err != nil {
			return err
		}
		if len(detail.Creditable()) > 0 {
			r.inForce = &detail
		}
	}
	return nil
}

// PreviewRepair returns the existing invoices and credit notes of a repair order. If a new invoice can be issued,
// the result includes a preview of it.
func (s *Service) PreviewRepair(ctx context.Context, by authz.Principal, id string) (Repair, error) {
	if err := by.Require(authz.ManageBilling); err != nil {
		return Repair{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (Repair, error) {
		r, err := loadRepair(tx, by, id)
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

// AnyVersion lets InvoiceRepair invoice an order as it is now.
const AnyVersion = -1

// InvoiceRepair issues the invoice for a repair order, provided that its BillVersion is still the previewed one. If an
// invoice is in force, it returns that invoice instead. If the order has been amended since, it first credits what is
// left of that invoice with the given reason, and returns the credit note if nothing remains to be charged.
func (s *Service) InvoiceRepair(ctx context.Context, by authz.Principal, id string, version int64, reason string) (d Document, err error) {
	err = s.update(ctx, by, authz.ManageBilling, func(tx *store.Tx) error {
		r, err := loadRepair(tx, by, id)
		switch {
		case err != nil:
			return err
		case r.inForce != nil && (r.Outdated == nil || version == AnyVersion):
			d = r.inForce.Document
			return nil
		case version != AnyVersion && version != r.Order.BillVersion:
			return store.ErrConflict
		case !r.Obstacle.IsZero() && (r.Outdated == nil || r.Order.Chargeable()):
			return refusal(r.Obstacle)
		case r.Outdated != nil:
			credit := CreditDraft{Invoice: r.Outdated.ID, Reason: reason, Quantities: r.Outdated.Creditable()}
			credit.Key = fmt.Sprintf("reissue/%d", credit.Invoice)
			if d, err = s.Credit(tx, by.Account, credit); err != nil {
				return err
			}
			if err := by.CheckApproval(d.Total(), true); err != nil || !r.Order.Chargeable() {
				return err
			}
		}
		if d, err = s.Issue(tx, by.Account, r.draft); err != nil {
			return err
		}
		return visits.MarkBilled(tx, r.Order, by.Account, d.Customer, d.Number)
	})
	return d, err
}
