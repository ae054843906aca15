package visits

import (
	"errors"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// EraseCustomer removes what orders hold about a customer whose record is about to be deleted, and cancels the
// customer's bookings. The argument lists the customer's vehicles.
func (s *Service) EraseCustomer(tx *store.Tx, id int64, customer customers.Contact, vehicles []string) error {
	const theirs = `(SELECT id FROM visits WHERE customer = ?1 UNION SELECT id FROM visits WHERE booked_by = ?1
		UNION SELECT visit FROM visit_former_customers WHERE customer = ?1
		UNION SELECT id FROM visits WHERE +customer IS NULL AND vehicle IN (SELECT value FROM json_each(?2)))`
	for _, statement := range []string{
		`UPDATE visits SET input = json_remove(input, '$.notes', '$.driver') WHERE id IN ` + theirs,
		`UPDATE visit_events SET note = '' WHERE note <> '' AND (customer = ?1 OR visit IN ` + theirs + `)`,
		`DELETE FROM visit_editors WHERE visit IN ` + theirs,
		`DELETE FROM visit_conflicts WHERE job = '' AND visit IN ` + theirs,
	} {
		if err := tx.Exec(statement, id, store.JSON(&vehicles)); err != nil {
			return err
		}
	}
	return errors.Join(s.cancelBookings(tx, id), eraseUnsaved(tx, customer, vehicles), eraseMentions(tx, customer))
}

func (s *Service) cancelBookings(tx *store.Tx, customer int64) error {
	bookings, err := store.All(tx, scan, `SELECT `+columns+` FROM visits WHERE customer = ? AND stage = ?`, customer, Booked)
	for _, v := range bookings {
		v.State, v.Stage = Closed, Cancelled
		err = errors.Join(err, s.put(tx, v), s.jobs.Enqueue(tx, progressJob, v.ID), v.note(tx, Event{Kind: string(Cancelled)}))
	}
	return err
}

// eraseUnsaved clears the contact details that were typed but have not reached the customer directory.
func eraseUnsaved(tx *store.Tx, customer customers.Contact, vehicles []string) error {
	unsaved, err := store.All(tx, scan, `SELECT `+columns+` FROM visits WHERE input -> 'contact' IS NOT NULL`)
	if err != nil {
		return err
	}
	name, phone := search.Normalise(customer.Name), search.PhoneKey(customer.Phone)
	for _, v := range unsaved {
		samePhone := phone != "" && search.PhoneKey(v.Contact.Phone) == phone
		if samePhone || search.Normalise(v.Contact.Name) == name || slices.Contains(vehicles, v.Vehicle) {
			v.Contact, v.Notes = Contact{}, ""
			if err := errors.Join(Put(tx, v), tx.Exec(`DELETE FROM visit_editors WHERE visit = ?`, v.ID)); err != nil {
				return err
			}
		}
	}
	return nil
}

// ErasePrices removes the prices behind the costs of a signed record that the log has erased. It is a hook for
// attachments.Service.
func ErasePrices(tx *store.Tx, leaf string) error {
	formID, err := store.Value[string](tx, `SELECT form_id FROM records WHERE leaf = ?`, leaf)
	if err != nil {
		return err
	}
	id, _, _ := strings.Cut(formID, "/")
	v, err := loadUnchecked(tx, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil // the record belongs to another form
	}
	amounts, errAmounts := attachments.Amounts(tx, leaf)
	if err = errors.Join(err, errAmounts); err != nil {
		return err
	}
	for _, amount := range amounts {
		if amount.State != attachments.Erased {
			continue
		}
		var job string
		if i := slices.IndexFunc(v.Jobs, func(j work.Job) bool { return j.Commitment == amount.Commitment }); i >= 0 {
			v.ErasePrice(&v.Jobs[i])
			job, v.Late = v.Jobs[i].ID, nil
		}
		// The cost may be one that an amendment has replaced, so the trail loses all amounts but other jobs' decisions.
		err = errors.Join(err, tx.Exec(`UPDATE visit_events SET amount = 'null', previous = 'null'
			WHERE visit = ? AND (job = ? OR receipt = 0)`, id, job))
	}
	return errors.Join(err, Put(tx, v))
}

// freeTexts lists the texts that may name any customer, such as the notes of a booking for a relative's vehicle.
var freeTexts = []struct{ table, text, where, erase string }{
	{"visits", "input ->> 'notes'", "input ->> 'notes' IS NOT NULL", "UPDATE visits SET input = json_remove(input, '$.notes')"},
	{"visits", "input ->> 'driver'", "input ->> 'driver' IS NOT NULL",
		"UPDATE visits SET input = json_remove(input, '$.driver')"},
	{"visit_events", "note", "note <> ''", "UPDATE visit_events SET note = ''"},
	{"visit_events", "work", "kind = 'job_removed'", "UPDATE visit_events SET work = ''"},
	{"visit_conflicts", "value", "true", "DELETE FROM visit_conflicts"},
}

// eraseMentions clears the texts that mention a customer. Free text has no index, so it reads them all, one page at a
// time.
func eraseMentions(tx *store.Tx, customer customers.Contact) error {
	type mention struct{ id, text string }
	scanMention := func(row store.Row) (m mention, err error) {
		err = row.Scan(&m.id, &m.text)
		return m, err
	}
	for _, source := range freeTexts {
		query := store.Query{
			Select: "CAST(id AS TEXT), " + source.text, From: source.table, Where: source.where, Key: []string{"id"}, Limit: 1000,
		}
		for more := true; more; {
			page, err := store.List(tx, scanMention, query)
			for _, m := range page.Items {
				if mentions(m.text, customer) {
					err = errors.Join(err, tx.Exec(source.erase+" WHERE id = ?", m.id))
				}
			}
			if err != nil {
				return err
			}
			query.After, more = page.Next, page.Next != ""
		}
	}
	return nil
}

// mentions reports whether text contains a customer's full name, phone number or email address. A name of one word is
// ignored, because it would match other customers' notes.
func mentions(text string, customer customers.Contact) bool {
	const minPhoneDigits = 8
	phone := search.PhoneKey(customer.Phone)
	return len(phone) >= minPhoneDigits && strings.Contains(search.Normalise(text), phone) ||
		strings.Contains(customer.Name, " ") && privacy.ContainsWords(text, customer.Name) ||
		privacy.ContainsWords(text, customer.Email)
}
