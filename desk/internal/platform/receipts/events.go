package receipts

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/record"
)

// maxBatch limits the number of events in a batch, because building a receipt loads the hashes of its whole batch.
const maxBatch = 10_000

// Record is like audit.Record, but attaches facts to the event and lets the given customer download its receipt. It
// returns the receipt's ID. Erasing the customer also erases the facts.
func Record(tx *store.Tx, event audit.Event, customer int64, facts ...receipt.Fact) (int64, error) {
	event.At = tx.Now()
	if err := audit.Record(tx, event); err != nil {
		return 0, err
	}
	id, err := store.Value[int64](tx, `SELECT max(id) FROM audit_events`)
	if err != nil {
		return 0, err
	}
	return id, addLeaf(tx, storedEvent{Event: event, id: id}, customer, facts)
}

// Revision places an event in the history of a document.
type Revision struct {
	Document string // the document's number; empty if it has none
	Previous int64  // receipt of the previous revision; 0 for the first
	Earlier  int    // number of earlier revisions; needed only if their receipts may state no revision
}

// Revise is like Record, but the receipt identifies the document and its revision, and commits to the previous one.
func Revise(tx *store.Tx, event audit.Event, customer int64, r Revision, facts ...receipt.Fact) (int64, error) {
	var hash []byte
	var content string
	if r.Previous != 0 {
		if err := tx.Get(`SELECT hash, content FROM event_leaves WHERE event = ?`, r.Previous).Scan(&hash, &content); err != nil {
			return 0, err
		}
	}
	previous := receipt.DecodeEvent(content)
	return Record(tx, event, customer, append([]receipt.Fact{
		{Name: receipt.DocumentFact, Value: r.Document},
		{Name: receipt.IDFact, Value: cmp.Or(receipt.Value(previous, receipt.IDFact), rand.Text())},
		{Name: receipt.RevisionFact, Value: strconv.FormatInt(max(receipt.Revision(previous), int64(r.Earlier))+1, 10)},
		{Name: receipt.PreviousFact, Value: fmt.Sprintf("%x", hash)},
	}, facts...)...)
}

// Content returns the facts of a receipt by name. The caller checks the permission.
func Content(tx *store.Tx, id int64) (map[string]string, error) {
	encoded, err := store.Value[string](tx, `SELECT content FROM event_leaves WHERE event = ?`, id)
	content := map[string]string{}
	for _, fact := range receipt.DecodeEvent(encoded) {
		content[fact.Name] = fact.Value
	}
	return content, err
}

// Path returns the URL path of a receipt's page, on the staff site and the portal.
func Path(id int64) string { return fmt.Sprintf("/receipts/%d", id) }

type storedEvent struct {
	audit.Event
	id int64
}

func scanEvent(row store.Row) (e storedEvent, err error) {
	err = row.Scan(&e.id, &e.At, &e.Account, &e.Action, &e.Subject, &e.Detail)
	return e, err
}

func addLeaf(tx *store.Tx, event storedEvent, customer int64, facts []receipt.Fact) error {
	facts = append([]receipt.Fact{
		{Name: "action", Value: event.Action},
		{Name: "time", Value: record.FormatUTC(event.At)},
		{Name: "actor", Value: strconv.FormatInt(event.Account, 10)},
		{Name: "subject", Value: event.Subject},
		{Name: "detail", Value: event.Detail},
	}, facts...)
	content := receipt.EncodeEvent(slices.DeleteFunc(facts, func(f receipt.Fact) bool { return f.Value == "" }))
	if len(content) > receipt.MaxEventBytes {
		return fault.New("too_large", event.Subject, "the event is too large for a receipt")
	}
	salt := receipt.NewSalt()
	return tx.Exec(`INSERT INTO event_leaves (event, customer, hash, salt, content) VALUES (?, ?, ?, ?, ?)`,
		event.id, customer, receipt.LeafHash(salt, content), salt, content)
}

// closeBatch creates a batch from the events that do not belong to one yet. It does nothing if there are no such
// events.
func closeBatch(tx *store.Tx) error {
	last, err := store.Value[int64](tx,
		`SELECT coalesce(max(event), 0) FROM event_leaves WHERE anchor = (SELECT max(id) FROM anchors)`)
	if err != nil {
		return err
	}
	first, end := last+1, last+maxBatch
	events, err := store.All(tx, scanEvent, `SELECT id, at, account, action, subject, detail FROM audit_events
		WHERE id BETWEEN ? AND ? AND NOT EXISTS (SELECT 1 FROM event_leaves WHERE event = id)`, first, end)
	if err != nil {
		return err
	}
	for _, event := range events {
		if err := addLeaf(tx, event, 0, nil); err != nil {
			return err
		}
	}
	hashes, err := store.All(tx, store.Column[[]byte],
		`SELECT hash FROM event_leaves WHERE event BETWEEN ? AND ? ORDER BY event`, first, end)
	if err != nil || len(hashes) == 0 {
		return err
	}
	salt := receipt.NewSalt()
	anchor, err := store.Value[int64](tx, `INSERT INTO anchors (salt, commitment) VALUES (?, ?) RETURNING id`,
		salt, receipt.Batch(hashes).Commitment(salt))
	if err != nil {
		return err
	}
	return tx.Exec(`UPDATE event_leaves SET anchor = ? WHERE event BETWEEN ? AND ?`, anchor, first, end)
}
