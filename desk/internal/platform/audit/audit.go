package audit

import (
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Event is one action by a user.
type Event struct {
	At      time.Time // defaults to the time of the transaction
	Account int64     // number of the acting account; 0 for the desk itself or its operator
	Action  string    // stable code such as "visit.saved"; its catalogue message is "audit." + Action
	Subject string    // the affected object, such as "vehicle/VIN", "account/3" or "customer/17"
	Detail  string    // optional code with more detail, such as the role that was assigned
}

// Record appends an event to the audit trail.
func Record(tx *store.Tx, event Event) error {
	if event.Action == "" {
		return errors.New("record an audit event: the action is missing")
	}
	if event.At.IsZero() {
		event.At = tx.Now()
	}
	return tx.Exec(`INSERT INTO audit_events (at, account, action, subject, detail) VALUES (?, ?, ?, ?, ?)`,
		event.At, event.Account, event.Action, event.Subject, event.Detail)
}

// List returns a page of events, newest first. The calling service checks the user's permission.
func List(tx *store.Tx, after string) (store.Page[Event], error) {
	return store.List(tx, scanEvent, store.Query{
		Select: "at, account, action, subject, detail", From: "audit_events", Where: "true",
		Key: []string{"id"}, Descending: true, After: after,
	})
}

func scanEvent(row store.Row) (e Event, err error) {
	err = row.Scan(&e.At, &e.Account, &e.Action, &e.Subject, &e.Detail)
	return e, err
}
