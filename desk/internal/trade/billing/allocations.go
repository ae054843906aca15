package billing

import (
	"cmp"
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// allocation applies part of a payment to an invoice or to a refund. A negative amount reverses it.
type allocation struct {
	customer, payment int64
	invoice, refund   int64 // one of them is 0
	amount            int64
	named             bool // the payer or a user chose the invoice
}

// apply is the only function that moves money between payments, invoices and refunds.
func (a allocation) apply(tx *store.Tx) error {
	if a.amount == 0 {
		return nil
	}
	const use = `UPDATE account_entries SET unallocated = unallocated - ? WHERE id = ?`
	return errors.Join(
		tx.Exec(`INSERT INTO allocations (customer, payment, invoice, refund, amount, named)
			VALUES (?, ?, nullif(?, 0), nullif(?, 0), ?, ?)`, a.customer, a.payment, a.invoice, a.refund, a.amount, a.named),
		tx.Exec(use, a.amount, a.payment), tx.Exec(use, -a.amount, a.refund), addOutstanding(tx, a.invoice, -a.amount),
	)
}

func addOutstanding(tx *store.Tx, invoice, amount int64) error {
	return tx.Exec(`UPDATE invoices SET outstanding = outstanding + ? WHERE id = ?`, amount, invoice)
}

func outstandingOf(tx *store.Tx, invoice int64) (int64, error) {
	return store.Value[int64](tx, `SELECT outstanding FROM invoices WHERE id = ?`, invoice)
}

func unallocatedOf(tx *store.Tx, entry int64) (int64, error) {
	return store.Value[int64](tx, `SELECT unallocated FROM account_entries WHERE id = ?`, entry)
}

// release reverses up to an amount of the allocations to invoices that match a condition. It starts with the
// automatic ones, newest first. If refund is not 0, the released money is applied to that entry.
func release(tx *store.Tx, amount, refund int64, condition string, arg int64) error {
	if amount <= 0 {
		return nil
	}
	inForce, err := store.All(tx, func(row store.Row) (a allocation, err error) {
		err = row.Scan(&a.customer, &a.payment, &a.invoice, &a.named, &a.amount)
		return a, err
	}, `SELECT customer, payment, invoice, named, sum(amount) FROM allocations WHERE refund IS NULL AND `+condition+`
		GROUP BY customer, payment, invoice, named HAVING sum(amount) > 0 ORDER BY named, max(id) DESC`, arg)
	for _, a := range inForce {
		share := min(a.amount, amount)
		a.amount, amount = -share, amount-share
		if err = cmp.Or(err, a.apply(tx)); err == nil && refund != 0 {
			err = allocation{customer: a.customer, payment: a.payment, refund: refund, amount: share}.apply(tx)
		}
	}
	return err
}

// settle applies a customer's unallocated payments to open refunds and then to the oldest unpaid invoices.
func settle(tx *store.Tx, customer int64) error {
	const open = ` FROM account_entries WHERE customer = ?1 AND unallocated <> 0 AND `
	for {
		a, available := allocation{customer: customer}, int64(0)
		err := tx.Get(`SELECT id, unallocated`+open+`unallocated > 0 ORDER BY id LIMIT 1`, customer).Scan(&a.payment, &available)
		if err == nil {
			err = tx.Get(`SELECT 0 AS invoice, id, -unallocated`+open+`unallocated < 0
				UNION ALL SELECT id, 0, outstanding FROM invoices WHERE customer = ?1 AND outstanding > 0
				ORDER BY invoice LIMIT 1`, customer).Scan(&a.invoice, &a.refund, &a.amount)
		}
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		a.amount = min(a.amount, available)
		if err != nil {
			return err
		}
		if err := a.apply(tx); err != nil {
			return err
		}
	}
}

// direct applies a payment to the invoice that was chosen for it. It displaces automatic allocations.
func direct(tx *store.Tx, payment Entry, invoice int64) error {
	available, err := unallocatedOf(tx, payment.ID)
	owed, owedErr := outstandingOf(tx, invoice)
	if err := cmp.Or(err, owedErr, release(tx, available-owed, 0, "invoice = ? AND NOT named", invoice)); err != nil {
		return err
	}
	if owed, err = outstandingOf(tx, invoice); err != nil {
		return err
	}
	return allocation{customer: payment.customer, payment: payment.ID, invoice: invoice, amount: min(available, owed), named: true}.apply(tx)
}

// deduct applies a credit note to its invoice. It releases the payments that the invoice no longer needs.
func deduct(tx *store.Tx, invoice, amount int64) error {
	owed, err := outstandingOf(tx, invoice)
	if err := cmp.Or(err, release(tx, amount-owed, 0, "invoice = ?", invoice)); err != nil {
		return err
	}
	return addOutstanding(tx, invoice, -amount)
}

// fund finds the money for a refund. It uses the customer's credit, then the payments on or for the refund's invoice,
// and then any others.
func fund(tx *store.Tx, refund Entry) error {
	if refund.Reverses != 0 {
		return allocation{customer: refund.customer, payment: refund.Reverses, refund: refund.ID, amount: refund.Amount}.apply(tx)
	}
	err := settle(tx, refund.customer)
	for _, from := range []struct {
		condition string
		arg       int64
	}{
		{"invoice = ?", refund.Document},
		{"payment IN (SELECT id FROM account_entries WHERE invoice = ?)", refund.Document},
		{"customer = ?", refund.customer},
	} {
		lacking, readErr := unallocatedOf(tx, refund.ID)
		err = cmp.Or(err, readErr, release(tx, -lacking, refund.ID, from.condition, from.arg))
	}
	return err
}

// Allocation is a row in the history of a payment or an invoice.
type Allocation struct {
	Payment   int64  `json:"payment"`
	Day       string `json:"date"`                // of the payment
	Reference string `json:"reference,omitempty"` // of the payment
	Invoice   int64  `json:"invoice,omitempty" doc:"absent if the amount was refunded"`
	Number    string `json:"number,omitempty"`
	Amount    int64  `json:"amount" doc:"negative if the row reverses an earlier one"`
}

func allocationsWhere(tx *store.Tx, condition string, id int64) ([]Allocation, error) {
	return store.All(tx, func(row store.Row) (a Allocation, err error) {
		err = row.Scan(&a.Payment, &a.Day, &a.Reference, &a.Invoice, &a.Number, &a.Amount)
		return a, err
	}, `SELECT payment, day, reference, coalesce(a.invoice, 0), coalesce(number, ''), a.amount
		FROM allocations a JOIN account_entries e ON e.id = payment LEFT JOIN invoices i ON i.id = a.invoice
		WHERE `+condition+` ORDER BY a.id`, id)
}

// Allocations returns the history of the payments on an invoice, oldest first.
func (s *Service) Allocations(ctx context.Context, by authz.Principal, invoice Document) ([]Allocation, error) {
	if !mayView(by, invoice.Customer) {
		return nil, store.ErrNotFound
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) ([]Allocation, error) { return allocationsWhere(tx, "a.invoice = ?", invoice.ID) })
}

// PaymentDetail is a payment or refund with the history of its allocations.
type PaymentDetail struct {
	Entry
	Account     Account
	Allocations []Allocation
	Unallocated int64
	Retained    int64 // the part that has not been refunded or reversed
}

func loadPayment(tx *store.Tx, by authz.Principal, id int64) (p PaymentDetail, err error) {
	p.Entry, err = store.One(tx, scanEntry, `SELECT `+entryColumns+` FROM account_entries WHERE id = ? AND kind = 'payment'`, id)
	if err != nil || !mayView(by, p.customer) {
		return PaymentDetail{}, cmp.Or(err, store.ErrNotFound)
	}
	if p.Account, err = AccountOf(tx, p.customer); err != nil || p.Account.Erased && !by.Can(ConfigureBilling) {
		return PaymentDetail{}, cmp.Or[error](err, errRestricted)
	}
	if p.Allocations, err = allocationsWhere(tx, "payment = ?", id); err != nil {
		return p, err
	}
	p.Retained = max(0, -p.Amount)
	for _, a := range p.Allocations {
		if a.Invoice == 0 {
			p.Retained -= a.Amount
		}
	}
	p.Unallocated, err = unallocatedOf(tx, id)
	return p, err
}

// Payment returns a payment, or store.ErrNotFound if the user may not see it.
func (s *Service) Payment(ctx context.Context, by authz.Principal, id int64) (PaymentDetail, error) {
	return store.Read(ctx, s.DB, func(tx *store.Tx) (PaymentDetail, error) { return loadPayment(tx, by, id) })
}

// withdraw reverses all allocations of a payment to invoices, and then calls reuse.
func (s *Service) withdraw(ctx context.Context, by authz.Principal, id int64, reuse func(*store.Tx, PaymentDetail) error) error {
	return s.update(ctx, by, authz.ManageBilling, func(tx *store.Tx) error {
		p, err := loadPayment(tx, by, id)
		if err != nil || p.Retained == 0 {
			return cmp.Or[error](err, refusal(i18n.M("billing.payment.spent")))
		}
		if err := release(tx, p.Retained, 0, "payment = ?", id); err != nil {
			return err
		}
		return reuse(tx, p)
	})
}

// Reallocate moves a payment to another invoice of the same customer.
func (s *Service) Reallocate(ctx context.Context, by authz.Principal, id int64, number string) error {
	return s.withdraw(ctx, by, id, func(tx *store.Tx, p PaymentDetail) error {
		invoice, err := findInvoice(tx, number)
		if err != nil || invoice.Customer != p.customer {
			return cmp.Or(err, errUnknownInvoice)
		}
		if err := direct(tx, p.Entry, invoice.ID); err != nil {
			return err
		}
		if left, err := unallocatedOf(tx, id); err != nil || left == p.Retained {
			return cmp.Or(err, fieldError("invoice", i18n.M("billing.payment.not_owed")))
		}
		return errors.Join(settle(tx, p.customer), audit.Record(tx, audit.Event{
			Account: by.Account, Action: "payment.reallocated", Subject: customerSubject(p.customer), Detail: invoice.Number,
		}))
	})
}

// ReversePayment undoes a payment that the bank returned or that was recorded in error. The invoices that it settled
// are owed again.
func (s *Service) ReversePayment(ctx context.Context, by authz.Principal, id int64) error {
	return s.withdraw(ctx, by, id, func(tx *store.Tx, p PaymentDetail) error {
		seller, revision := p.Account.Seller, receipts.Revision{Previous: p.Receipt, Earlier: 1}
		return s.pay(tx, by, validPayment{revision: revision, paid: seller.Amount(-p.Retained), Entry: Entry{
			Kind: PaymentKind, Day: seller.today(tx.Now()), Reference: p.Reference, Amount: p.Retained, Reverses: id,
			customer: p.customer,
		}})
	})
}
