package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
)

const (
	defaultRetentionYears = 10
	maxRetentionYears     = 30
)

var errRestricted = i18n.NewError("forbidden", i18n.M("billing.restricted.refused"))

// Retention returns the number of years for which an invoice is retained after the end of its year of issue.
func (s Seller) Retention() int64 { return cmp.Or(s.RetentionYears, defaultRetentionYears) }

// Retained describes the invoices and credit notes that outlive an erased customer.
type Retained struct {
	Documents int64
	Until     string // YYYY-MM-DD on which the retention duty for the newest document ends
}

// Explanation returns the notice for the customer.
func (r Retained) Explanation() i18n.Message {
	return i18n.M("billing.retained", "date", i18n.Day(r.Until))
}

// Restrict limits access to an erased customer's documents until their retention duty ends.
func Restrict(tx *store.Tx, customer int64) (retained Retained, err error) {
	seller, err := loadSeller(tx)
	if err != nil {
		return retained, err
	}
	err = tx.Exec(`UPDATE invoices SET restricted_until = (substr(content ->> 'date', 1, 4) + ?) || '-12-31'
		WHERE customer = ? AND restricted_until = ''`, seller.Retention(), customer)
	if err != nil {
		return retained, err
	}
	if err := AnonymiseExpired(tx); err != nil {
		return retained, err
	}
	return retainedOf(tx, customer)
}

// Retained reports the documents that are retained for an erased customer.
func (s *Service) Retained(ctx context.Context, by authz.Principal, customer int64) (Retained, error) {
	if !mayView(by, customer) {
		return Retained{}, store.ErrNotFound
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (Retained, error) { return retainedOf(tx, customer) })
}

func retainedOf(tx *store.Tx, customer int64) (retained Retained, err error) {
	err = tx.Get(`SELECT count(*), coalesce(max(restricted_until), '') FROM invoices
		WHERE customer = ? AND restricted_until <> ''`, customer).Scan(&retained.Documents, &retained.Until)
	return retained, err
}

// AnonymiseExpired removes the buyer and the references from restricted documents whose retention duty has ended.
// Numbers, lines and amounts remain, so that the accounts still add up.
func AnonymiseExpired(tx *store.Tx) error {
	customers, err := store.All(tx, store.Column[int64], `UPDATE invoices
		SET restricted_until = '', content = json_remove(content, '$.buyer', '$.note', '$.reference')
		WHERE restricted_until <> '' AND restricted_until < ? RETURNING customer`, tx.Now().Format(time.DateOnly))
	if err != nil || len(customers) == 0 {
		return err
	}
	tx.Purge()
	return tx.Exec(`UPDATE account_entries AS e SET reference = ''
		WHERE kind = 'payment' AND customer IN (SELECT value FROM json_each(?))
		AND NOT EXISTS (SELECT 1 FROM invoices WHERE customer = e.customer AND restricted_until <> '')`,
		store.JSON(&customers))
}

// scanListed is like scanDocument, but omits the personal data of a restricted document.
func scanListed(row store.Row) (Document, error) {
	d, err := scanDocument(row)
	return d.redacted(), err
}

func (d Document) redacted() Document {
	if d.RestrictedUntil != "" {
		d.Buyer, d.Note, d.Reference, d.Plate, d.Mileage, d.Unit = ubl.Party{}, "", "", "", 0, ""
	}
	return d
}

// openRestricted checks that the user is responsible for the accounts, and audits the access.
func openRestricted(tx *store.Tx, by authz.Principal, d Document) error {
	if !by.Can(ConfigureBilling) {
		return errRestricted
	}
	return audit.Record(tx, audit.Event{
		Account: by.Account, Action: "invoice.restricted_opened", Subject: "invoice/" + d.Number,
	})
}

// Notice tells an erased customer which documents are retained.
func Notice(tx *store.Tx, customer int64) (privacy.Notice, error) {
	retained, err := retainedOf(tx, customer)
	if err != nil || retained.Documents == 0 {
		return privacy.Notice{}, err
	}
	return privacy.Notice{Text: retained.Explanation(), URL: fmt.Sprintf("/billing/%d", customer)}, nil
}

// Export adds an owner's account to the download of personal data.
func Export(e *privacy.Export) error {
	const own = ` WHERE customer IN ` + customers.RecordsSQL
	return errors.Join(
		e.CustomerRows("billing_terms", `SELECT terms AS terms_json FROM billing_terms`+own),
		e.CustomerRows("uninvoiced_orders", `SELECT source, net AS net_hundredths FROM billing_reservations`+own),
		e.CustomerRows("invoices", `SELECT id, number, outstanding AS outstanding_hundredths, content AS content_json
			FROM invoices`+own+` ORDER BY id`),
		e.CustomerRows("allocations", `SELECT payment, invoice, refund, amount AS amount_hundredths
			FROM allocations`+own+` ORDER BY id`),
		e.CustomerRows("account_entries", `SELECT id, kind, day, reference, amount AS amount_hundredths
			FROM account_entries`+own+` ORDER BY id`),
	)
}
