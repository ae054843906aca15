package factimport

import (
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// writer stores the entries of one import.
type writer struct {
	tx      *store.Tx
	by      authz.Principal
	consent *consent.Service
	kind    string
	source  identity.Source

	id     int64 // of the import
	counts Counts
}

func (w *writer) write(key, content []byte, rows []Row, entries []entry) (err error) {
	w.id, err = store.Value[int64](w.tx, `INSERT INTO fact_imports
		(function, key, digest, kind, source, account, created_at) VALUES (?, ?, ?, ?, ?, ?, ?) RETURNING id`,
		w.source.Function, key, content, w.kind, w.source.Name, w.by.Account, w.tx.Now())
	if err != nil {
		return err
	}
	for i, e := range entries {
		if err := w.writeEntry(e); err != nil {
			return locate(rows, i, err)
		}
	}
	event := audit.Event{
		Account: w.by.Account, Action: "facts.imported", Subject: fmt.Sprint("import/", w.id), Detail: w.kind,
	}
	// The digest of content that describes an erased customer is not retained.
	return errors.Join(audit.Record(w.tx, event),
		w.tx.Exec(`UPDATE fact_imports SET counts = ?, digest = iif(?, NULL, digest) WHERE id = ?`,
			store.JSON(&w.counts), w.counts.Erased > 0, w.id))
}

func (w *writer) writeEntry(e entry) (err error) {
	var record int64
	if !facts.Kinds[w.kind].Document {
		if record, err = w.identify(e); err != nil {
			return err
		}
		if record == 0 {
			w.counts.Erased++
			return nil
		}
	}
	var changed bool
	if w.kind == Consents {
		e.Decision.Customer, e.Decision.Source = record, w.source.Name
		changed, err = w.consent.Report(w.tx, w.by, w.source.Function, e.Fields["date"], e.Decision)
	} else {
		changed, err = w.putFact(e, record)
	}
	if changed {
		w.counts.Stored++
	} else {
		w.counts.Unchanged++
	}
	return err
}

func (w *writer) putFact(e entry, record int64) (changed bool, err error) {
	err = facts.Put(w.tx, facts.Fact{
		Kind: w.kind, Source: w.source.Name, SourceID: e.ID, Customer: record, Fields: e.Fields, Import: w.id,
	})
	if err != nil {
		return false, err
	}
	return store.Value[bool](w.tx, `SELECT import_id IS ? FROM facts WHERE kind = ? AND source = ? AND source_id = ?`,
		w.id, w.kind, w.source.Name, e.ID)
}

func (w *writer) rowKey(e entry) []byte {
	return digest(w.source.Function, w.kind, w.source.Name, e.ID)
}

// identify returns the record that an entry describes, or 0 if that customer was erased. A row is matched again only
// if it describes its customer differently, so that a repeated file never creates records.
func (w *writer) identify(e entry) (record int64, err error) {
	key, person := w.rowKey(e), e.Person.Digest()
	var same bool
	err = w.tx.Get(`SELECT coalesce(customer, 0), person IS ? FROM imported_rows WHERE key = ?`, person, key).
		Scan(&record, &same)
	if err != nil && !errors.Is(err, store.ErrNotFound) || err == nil && record == 0 {
		return 0, err
	}
	if !same {
		match, err := w.source.Resolve(w.tx, w.by, e.Person)
		if err != nil {
			return 0, err
		}
		record = match.Record
		w.counts.addMatch(match)
		err = w.tx.Exec(`REPLACE INTO imported_rows (key, customer, person) VALUES (?, ?, ?)`, key, record, person)
		if err != nil {
			return 0, err
		}
	}
	return record, w.tx.Exec(`INSERT INTO fact_import_customers (customer, import_id) VALUES (?, ?) ON CONFLICT DO NOTHING`,
		record, w.id)
}

func (w *writer) result(entries []entry) (result Result, err error) {
	if result.Import, err = store.One(w.tx, scanImport, selectImport, w.id); err != nil {
		return Result{}, err
	}
	result.Customers = make([]int64, len(entries))
	for i, e := range entries {
		result.Customers[i], err = store.Value[int64](w.tx, `SELECT coalesce(max(coalesce(merged_into, id)), 0)
			FROM imported_rows JOIN customers ON id = customer WHERE key = ?`, w.rowKey(e))
		if err != nil {
			return Result{}, err
		}
	}
	return result, nil
}
