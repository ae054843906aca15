package handovers

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

const (
	batchEvent  = "milepost.handover.delivered"
	noticeEvent = "milepost.deletion.requested"

	// confirmationHeader distinguishes a completed deletion from a mere acknowledgement of the request.
	confirmationHeader = "Milepost-Deleted"
)

type batchPayload struct {
	Delivery int64           `json:"delivery"`
	From     authz.Function  `json:"from"`
	To       authz.Function  `json:"to"`
	Kind     string          `json:"kind"`
	Purpose  consent.Purpose `json:"purpose"`
	Basis    Basis           `json:"legal_basis"`
	DeleteBy time.Time       `json:"delete_by"`
	Rows     []Row           `json:"rows"`
}

type noticePayload struct {
	Notice   int64           `json:"notice"`
	Customer int64           `json:"customer,string"` // a string, as in the rows of a delivery
	To       authz.Function  `json:"to"`
	Purpose  consent.Purpose `json:"purpose,omitempty"`
	Unmerged bool            `json:"unmerged,omitempty"`
}

func (b batch) enqueue(tx *store.Tx) error {
	id, err := store.Value[int64](tx,
		`INSERT INTO delivery_batches (delivery, first_row, last_row) VALUES (?, ?, ?) RETURNING id`, b.ID, b.first, b.last)
	if err != nil {
		return err
	}
	return webhooks.Enqueue(tx, b.Destination, batchEvent, b.subject(), id)
}

// batchData checks the legal basis again and returns the remaining rows. It records their disclosure before the
// request, because the destination may store them without the desk seeing a response.
func batchData(tx *store.Tx, id int64) (json.RawMessage, error) {
	var b batch
	err := tx.Get(`SELECT `+deliveryColumns+`, first_row, last_row
		FROM delivery_batches b JOIN deliveries d ON d.id = delivery WHERE b.id = ?`, id).
		Scan(append(b.scanTargets(), &b.first, &b.last)...)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil // the delivery was stopped
	} else if err != nil {
		return nil, err
	}
	err = tx.Exec(`DELETE FROM delivery_rows AS r WHERE id BETWEEN ? AND ?
		AND (SELECT usable_until FROM deliverable_facts f WHERE f.delivery = r.delivery AND f.fact = r.fact) <= ?`,
		b.first, b.last, tx.Now())
	if err := errors.Join(err, b.release(tx)); err != nil {
		return nil, err
	}
	rows, err := b.rows(tx, "", batchSize)
	if err != nil {
		return nil, err
	}
	if len(rows.Items) == 0 {
		return nil, batchAccepted(tx, id, nil)
	}
	return json.Marshal(batchPayload{
		Delivery: b.ID, From: b.From, To: b.To, Kind: b.Kind, Purpose: b.Purpose, Basis: b.Basis, DeleteBy: b.Expires,
		Rows: rows.Items,
	})
}

func batchAccepted(tx *store.Tx, id int64, _ webhooks.Header) error {
	delivery, err := store.Value[int64](tx, `DELETE FROM delivery_batches WHERE id = ? RETURNING delivery`, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil // the delivery was stopped during the request
	} else if err != nil {
		return err
	}
	return finish(tx, delivery)
}

func noticeData(tx *store.Tx, id int64) (json.RawMessage, error) {
	n, err := loadNotice(tx, id)
	if err != nil {
		return nil, err
	}
	return json.Marshal(noticePayload{
		Notice: n.ID, Customer: n.Customer, To: n.To, Purpose: n.Purpose, Unmerged: n.Unmerged,
	})
}

func noticeAccepted(tx *store.Tx, id int64, response webhooks.Header) error {
	n, err := loadNotice(tx, id)
	if err != nil || response.Get(confirmationHeader) != "true" {
		return err
	}
	return n.confirm(tx, 0)
}
