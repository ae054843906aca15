package billing

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Payment holds the unvalidated fields of a payment from a form or an imported file. Invoice or Customer must be
// set.
type Payment struct {
	Invoice   string // invoice number
	Customer  string // customer number
	Date      string
	Amount    string // negative for a refund or a reversal
	Reference string // the bank's unique reference
}

// RecordPayment records a payment from a form. Repeating the call with the same form ID has no further effect.
func (s *Service) RecordPayment(ctx context.Context, by authz.Principal, formID string, in Payment) error {
	if err := by.Require(authz.ManageBilling); err != nil || !drafts.ValidID(formID) {
		return cmp.Or[error](err, drafts.ErrInvalidForm)
	}
	_, err := s.recordOnce(ctx, by, formID, in)
	return err
}

// SubmitPayment is like RecordPayment, but takes another program's idempotency key and returns the payment's ID.
func (s *Service) SubmitPayment(ctx context.Context, by authz.Principal, key string, in Payment) (int64, error) {
	if key == "" || !form.IsText(key, maxField) {
		return 0, fieldError("Idempotency-Key", i18n.M("parts.error.text", "limit", maxField))
	}
	return s.recordOnce(ctx, by, "api/"+key, in)
}

func (s *Service) recordOnce(ctx context.Context, by authz.Principal, key string, in Payment) (id int64, err error) {
	const selectByKey = `SELECT ` + entryColumns + ` FROM account_entries WHERE form_id = ?`
	err = s.update(ctx, by, authz.ManageBilling, func(tx *store.Tx) error {
		p, err := in.resolve(tx)
		if err != nil {
			return err
		}
		earlier, err := store.One(tx, scanEntry, selectByKey, key)
		if id = earlier.ID; err == nil && !p.matches(earlier) {
			return store.ErrConflict
		}
		if !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if recorded, err := p.isRecorded(tx); recorded || err != nil {
			return cmp.Or(err, errReferenceUsed)
		}
		p.formID = key
		if err := s.pay(tx, by, p); err != nil {
			return err
		}
		recorded, err := store.One(tx, scanEntry, selectByKey, key)
		id = recorded.ID
		return err
	})
	return id, err
}

var errUnknownInvoice = fieldError("invoice", i18n.M("billing.unknown_invoice"))

func findInvoice(tx *store.Tx, number string) (Document, error) {
	d, err := store.One(tx, scanDocument, selectDocuments+`number = ? AND credits IS NULL`, strings.ToUpper(tidy(number)))
	if errors.Is(err, store.ErrNotFound) {
		return d, errUnknownInvoice
	}
	return d, err
}

// inForce is an SQL condition for a payment that is neither reversed nor a reversal.
const inForce = `kind = 'payment' AND reverses IS NULL
	AND NOT EXISTS (SELECT 1 FROM account_entries r WHERE r.reverses = account_entries.id)`

var errReferenceUsed = fieldError("reference", i18n.M("billing.reference_used"))

func fieldError(field string, message i18n.Message) error { return form.Errors{field: message} }

// validPayment is a payment that is ready to be posted.
type validPayment struct {
	Entry
	paid     scalar.Amount
	invoice  Document          // zero if the payment is not for a particular invoice
	revision receipts.Revision // set for a reversal, which revises its payment
}

func (in Payment) resolve(tx *store.Tx) (p validPayment, err error) {
	p.Kind, p.Reference = PaymentKind, tidy(in.Reference)
	p.customer, _ = strconv.ParseInt(in.Customer, 10, 64) // a malformed number matches no customer
	if tidy(in.Invoice) != "" {
		if p.invoice, err = findInvoice(tx, in.Invoice); err != nil || in.Customer != "" && p.customer != p.invoice.Customer {
			return p, cmp.Or(err, errUnknownInvoice)
		}
		p.customer, p.Document = p.invoice.Customer, p.invoice.ID
	}
	a, err := AccountOf(tx, p.customer)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return p, fieldError("customer", i18n.M("billing.unknown_customer"))
	case err != nil:
		return p, err
	case a.Seller.Revision == 0:
		return p, errNoSeller
	}

	errs := form.Errors{}
	p.paid, _ = scalar.ParseAmount(in.Amount, a.Seller.Currency)
	if p.Amount = -p.paid.Hundredths; p.Amount == 0 || !inRange(p.Amount) {
		errs["amount"] = i18n.M("billing.bad_amount")
	} else if p.paid.Currency != a.Seller.Currency {
		errs["amount"] = i18n.M("billing.wrong_currency", "currency", a.Seller.Currency)
	}
	if p.Day, err = scalar.ParseDay(in.Date, scalar.UnknownOrder); errors.Is(err, scalar.ErrDateOrder) {
		errs["date"] = i18n.M("billing.date_order")
	} else if p.Day < "2000" || p.Day > a.Seller.localTime(tx.Now()).Format(time.DateOnly) {
		errs["date"] = i18n.M("billing.bad_date")
	}
	if utf8.RuneCountInString(p.Reference) > maxField {
		errs["reference"] = i18n.M("form.too_long", "limit", maxField)
	}
	return p, errs.Err()
}

func (p validPayment) matches(e Entry) bool {
	return e.customer == p.customer && e.Document == p.Document && e.Reference == p.Reference &&
		e.Day == p.Day && e.Amount == p.Amount
}

// isRecorded reports whether this payment has already been recorded. A bank reference may appear several times if
// one transfer pays several invoices. Any other reuse of a reference is an error.
func (p validPayment) isRecorded(tx *store.Tx) (bool, error) {
	earlier, err := store.One(tx, scanEntry, `SELECT `+entryColumns+` FROM account_entries
		WHERE customer = ?1 AND reference = ?2 AND ?2 <> '' AND `+inForce+`
			AND (invoice IS NULL OR ?3 IN (0, invoice))`, p.customer, p.Reference, p.Document)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return false, nil
	case err == nil && !p.matches(earlier):
		return false, errReferenceUsed
	}
	return err == nil, err
}

func (s *Service) pay(tx *store.Tx, by authz.Principal, p validPayment) (err error) {
	if p.Amount > 0 && p.Reverses == 0 {
		paid, err := store.Value[int64](tx,
			`SELECT -coalesce(sum(amount), 0) FROM account_entries WHERE customer = ? AND kind = 'payment'`, p.customer)
		if err != nil || p.Amount > paid {
			limit := scalar.Amount{Hundredths: max(paid, 0), Currency: p.paid.Currency}
			return cmp.Or(err, fieldError("amount", i18n.M("billing.over_refund", "paid", limit)))
		}
	}
	event := audit.Event{Account: by.Account, Action: "payment.recorded", Subject: customerSubject(p.customer)}
	p.Receipt, err = receipts.Revise(tx, event, p.customer, p.revision,
		receipt.Fact{Name: "invoice", Value: p.invoice.Number},
		receipt.Fact{Name: "date", Value: p.Day},
		receipt.Fact{Name: "reference", Value: p.Reference},
		receipt.Fact{Name: "amount", Value: p.paid.String()},
	)
	if err != nil {
		return err
	}
	return s.post(tx, p.Entry, p.invoice)
}
