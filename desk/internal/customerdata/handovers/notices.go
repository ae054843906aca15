package handovers

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/receipt"
)

// Notice asks a recipient to delete its copies of a customer's data.
type Notice struct {
	ID        int64
	Customer  int64
	To        authz.Function
	Purpose   consent.Purpose // the withdrawn purpose; empty if the customer was erased
	Unmerged  bool            // the reason is an undone merge, and Purpose specifies the affected deliveries
	At        time.Time
	Confirmed time.Time // zero until the recipient confirms the deletion
	Receipt   int64
}

const noticeColumns = "id, customer, recipient, purpose, unmerged, created_at, confirmed_at, receipt"

func scanNotice(row store.Row) (n Notice, err error) {
	err = row.Scan(&n.ID, &n.Customer, &n.To, &n.Purpose, &n.Unmerged, &n.At, &n.Confirmed, &n.Receipt)
	return n, err
}

func loadNotice(tx *store.Tx, id int64) (Notice, error) {
	return store.One(tx, scanNotice, `SELECT `+noticeColumns+` FROM deletion_notices WHERE id = ?`, id)
}

// Withdraw removes a customer from the past and queued deliveries for a purpose, and notifies their recipients. It does
// not affect deliveries whose legal basis is a contract.
func Withdraw(tx *store.Tx, customer int64, purpose consent.Purpose) error {
	err := tx.Exec(`DELETE FROM delivery_rows WHERE fact IN (SELECT id FROM facts WHERE customer = ?)
		AND (SELECT purpose = ? AND basis <> ? FROM deliveries WHERE id = delivery)`, customer, purpose, Contract)
	if err != nil {
		return err
	}
	return notifyRecipients(tx, Notice{Customer: customer, Purpose: purpose},
		`purpose = ? AND basis <> ? AND notice IS NULL`, purpose, Contract)
}

// Erase notifies everyone who received a customer's data. The caller then deletes the customer in the same transaction,
// which also deletes the customer's facts and every reference to them.
func Erase(tx *store.Tx, customer int64) error {
	return notifyRecipients(tx, Notice{Customer: customer}, "true")
}

// notifyRecipients creates notices for the customer's disclosures that match an SQL condition: one for each function,
// each of its webhook destinations, and each number under which the function received the customer's data.
func notifyRecipients(tx *store.Tx, n Notice, condition string, args ...any) error {
	type holder struct {
		customer    int64
		function    authz.Function
		destination int64
		deliveries  string // JSON list of IDs
	}
	scanHolder := func(row store.Row) (h holder, err error) {
		err = row.Scan(&h.customer, &h.function, &h.destination, &h.deliveries)
		return h, err
	}
	holders, err := store.All(tx, scanHolder, `SELECT customer, recipient, terms ->> 'destination', json_group_array(id)
		FROM disclosures JOIN deliveries ON id = delivery
		WHERE customer IN `+customers.RecordsSQL+` AND `+condition+` GROUP BY 1, 2, 3`,
		append([]any{n.Customer}, args...)...)
	if err != nil {
		return err
	}
	for _, h := range holders {
		n.Customer, n.To = h.customer, h.function
		if n.Receipt, err = n.record(tx, audit.Event{Action: "handover.deletion_requested"}); err != nil {
			return err
		}
		n.ID, err = store.Value[int64](tx, `INSERT INTO deletion_notices
			(customer, recipient, purpose, unmerged, created_at, receipt) VALUES (?, ?, ?, ?, ?, ?) RETURNING id`,
			n.Customer, n.To, n.Purpose, n.Unmerged, tx.Now(), n.Receipt)
		err = errors.Join(err,
			tx.Exec(`UPDATE disclosures SET notice = ? WHERE customer = ? AND delivery IN (SELECT value FROM json_each(?))`,
				n.ID, n.Customer, h.deliveries),
			webhooks.Enqueue(tx, h.destination, noticeEvent, customerSubject(n.Customer), n.ID))
		if err != nil {
			return err
		}
	}
	return nil
}

// record adds a receipt. The receipts for an erasure belong to no customer, so that they survive it.
func (n Notice) record(tx *store.Tx, event audit.Event) (int64, error) {
	owner := n.Customer
	if n.Purpose == "" {
		owner = 0
	}
	event.Subject = customerSubject(n.Customer)
	return receipts.Record(tx, event, owner,
		receipt.Fact{Name: "recipient", Value: string(n.To)}, receipt.Fact{Name: "purpose", Value: string(n.Purpose)})
}

func (n Notice) confirm(tx *store.Tx, account int64) error {
	if !n.Confirmed.IsZero() {
		return nil
	}
	id, err := n.record(tx, audit.Event{Account: account, Action: "handover.deletion_confirmed"})
	if err != nil {
		return err
	}
	return tx.Exec(`UPDATE deletion_notices SET confirmed_at = ?, receipt = ? WHERE id = ?`, tx.Now(), id, n.ID)
}

// Confirm records that the user's function has deleted the copies that some notices concern.
func (s *Service) Confirm(ctx context.Context, by authz.Principal, ids ...int64) error {
	return s.db.Update(ctx, func(tx *store.Tx) error {
		for _, id := range ids {
			n, err := loadNotice(tx, id)
			if err != nil || !by.ActsFor(n.To) {
				return cmp.Or(err, store.ErrNotFound)
			}
			if err := n.confirm(tx, by.Account); err != nil {
				return err
			}
		}
		return nil
	})
}

// Notices returns a page of the notices to the user's function, unconfirmed ones first. Administrators see all notices.
func (s *Service) Notices(ctx context.Context, by authz.Principal, after string) (store.Page[Notice], error) {
	if err := by.Require(authz.UseFunction); err != nil {
		return store.Page[Notice]{}, err
	}
	query := store.Query{
		Select: noticeColumns, From: "deletion_notices", Key: []string{"pending", "id"}, Descending: true, After: after,
	}
	query.Where, query.Args = addressedTo(by)
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Notice], error) { return store.List(tx, scanNotice, query) })
}

// Disclosure is a delivery that included a particular customer.
type Disclosure struct {
	Delivery Delivery
	Receipt  int64
	Notice   Notice // zero unless the customer has withdrawn since
}

// Disclosures returns a page of the deliveries that included a customer or a merged record, newest first.
func (s *Service) Disclosures(
	ctx context.Context, by authz.Principal, customer int64, after string,
) (store.Page[Disclosure], error) {
	if !by.CanForClient(customer, authz.ManageFlows, authz.UsePortal) {
		return store.Page[Disclosure]{}, authz.ErrForbidden
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Disclosure], error) {
		scan := func(row store.Row) (d Disclosure, err error) {
			err = row.Scan(append(d.Delivery.scanTargets(), &d.Receipt, &d.Notice.ID)...)
			if err == nil && d.Notice.ID != 0 {
				d.Notice, err = loadNotice(tx, d.Notice.ID)
			}
			return d, err
		}
		return store.List(tx, scan, store.Query{
			Select: deliveryColumns + ", disclosures.receipt, coalesce(notice, 0)",
			From:   "disclosures JOIN deliveries d ON d.id = delivery", Where: "customer IN " + customers.RecordsSQL,
			Args: []any{customer}, Key: []string{"delivery", "customer"}, Descending: true, After: after,
		})
	})
}

// ExportDisclosures adds the deliveries that included an owner to the download of personal data, newest first.
func ExportDisclosures(e *privacy.Export) error {
	if !e.OwnsCustomer() {
		return nil
	}
	type handover struct {
		From    authz.Function  `json:"from"`
		To      authz.Function  `json:"to"`
		Kind    string          `json:"kind"`
		Purpose consent.Purpose `json:"purpose"`
		Fields  []string        `json:"fields"`
		At      time.Time       `json:"time"`
		Receipt int64           `json:"receipt"`
	}
	scan := func(row store.Row) (handover, error) {
		var d Delivery
		var receipt int64
		err := row.Scan(append(d.scanTargets(), &receipt)...)
		return handover{d.From, d.To, d.Kind, d.Purpose, d.Fields, d.At, receipt}, err
	}
	all, err := store.All(e.Tx, scan, `SELECT `+deliveryColumns+`, disclosures.receipt
		FROM disclosures JOIN deliveries d ON d.id = delivery WHERE customer IN `+customers.RecordsSQL+`
		ORDER BY delivery DESC, customer DESC`, e.By.Client)
	return errors.Join(err, privacy.Add(e, "handovers", all))
}
