package billing

import (
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Kind is the kind of an account entry or document. Its values are stored.
type Kind string

// The kinds.
const (
	InvoiceKind Kind = "invoice"
	CreditKind  Kind = "credit"
	PaymentKind Kind = "payment"
)

// Label returns the kind's name for display.
func (k Kind) Label() i18n.Message { return i18n.M("billing.kind." + string(k)) }

// Entry is one debit or credit on a customer's account.
type Entry struct {
	ID        int64
	Kind      Kind
	Day       string
	Reference string // the document's number, or the bank's reference of a payment
	Document  int64  // ID of the invoice or credit note; for a payment, ID of the invoice paid, or 0
	Receipt   int64
	Amount    int64 // increase in the customer's debt, in hundredths
	Balance   int64 // account balance after this entry
	Reverses  int64 // ID of the payment that this entry undoes, or 0

	customer int64
	formID   string
}

const (
	entryColumns  = "kind, day, reference, coalesce(invoice, 0), receipt, amount, balance, customer, id, coalesce(reverses, 0)"
	selectBalance = `SELECT balance FROM account_entries WHERE customer = ?1 ORDER BY id DESC LIMIT 1`
)

// targets returns the fields in the order of entryColumns.
func (e *Entry) targets() []any {
	return []any{&e.Kind, &e.Day, &e.Reference, &e.Document, &e.Receipt, &e.Amount, &e.Balance, &e.customer, &e.ID, &e.Reverses}
}

func scanEntry(row store.Row) (e Entry, err error) {
	err = row.Scan(e.targets()...)
	return e, err
}

// post appends an entry to an account and allocates it. If invoice is not the zero Document, the entry is applied to
// that invoice first.
func (s *Service) post(tx *store.Tx, e Entry, invoice Document) (err error) {
	unallocated := int64(0)
	if e.Kind == PaymentKind {
		unallocated = -e.Amount
	}
	e.ID, err = store.Value[int64](tx, `INSERT INTO account_entries
		(customer, amount, balance, form_id, kind, day, reference, invoice, receipt, unallocated, reverses)
		VALUES (?1, ?2, ?2 + coalesce((`+selectBalance+`), 0), nullif(?3, ''), ?4, ?5, ?6, nullif(?7, 0), ?8, ?9, nullif(?10, 0))
		RETURNING id`, e.customer, e.Amount, e.formID, e.Kind, e.Day, e.Reference, e.Document, e.Receipt, unallocated, e.Reverses)
	switch {
	case err != nil:
	case e.Kind == InvoiceKind:
		err = addOutstanding(tx, invoice.ID, e.Amount)
	case e.Kind == CreditKind:
		err = deduct(tx, invoice.ID, -e.Amount)
	case e.Amount > 0:
		err = fund(tx, e)
	case invoice.ID != 0:
		err = direct(tx, e, invoice.ID)
	}
	if err != nil {
		return err
	}
	return errors.Join(settle(tx, e.customer), s.warnOfLimit(tx, e.customer))
}

// Statement is an account with a page of its entries, newest first.
type Statement struct {
	Account
	Entries store.Page[Entry]
}

// Statement returns a customer's statement, or store.ErrNotFound if the user may not see it.
func (s *Service) Statement(ctx context.Context, by authz.Principal, customer int64, after string) (Statement, error) {
	if !mayView(by, customer) {
		return Statement{}, store.ErrNotFound
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (statement Statement, err error) {
		if statement.Account, err = AccountOf(tx, customer); err != nil {
			return statement, err
		}
		if statement.Erased && !by.Can(ConfigureBilling) {
			return Statement{}, errRestricted
		}
		statement.Entries, err = store.List(tx, scanEntry, store.Query{
			Select: entryColumns, From: "account_entries", Where: "customer = ?", Args: []any{customer},
			Key: []string{"id"}, Descending: true, After: after,
		})
		return statement, err
	})
}

// Accounts returns a page of the accounts of portal clients and of other customers with billing details.
func (s *Service) Accounts(ctx context.Context, by authz.Principal, after string) (store.Page[Account], error) {
	if err := by.Require(authz.ManageBilling); err != nil {
		return store.Page[Account]{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (page store.Page[Account], err error) {
		ids, err := store.List(tx, store.Column[int64], store.Query{
			Select: "customer", From: "(SELECT customer FROM billing_terms UNION SELECT customer FROM clients)",
			Where: "true", Key: []string{"customer"}, Descending: true, After: after,
		})
		page.Next = ids.Next
		for _, id := range ids.Items {
			a, err := AccountOf(tx, id)
			if err != nil {
				return page, err
			}
			page.Items = append(page.Items, a)
		}
		return page, err
	})
}
