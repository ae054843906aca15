package visits

import (
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// eraseMentions clears the notes that mention a customer on any visit, such as a booking for a relative's vehicle.
// Free text has no index, so it reads all notes, one page at a time.
func eraseMentions(tx *store.Tx, customer customers.Contact) error {
	type note struct{ visit, text string }
	scanNote := func(row store.Row) (n note, err error) {
		err = row.Scan(&n.visit, &n.text)
		return n, err
	}
	query := store.Query{
		Select: "id, input ->> 'notes'", From: "visits", Where: "input ->> 'notes' IS NOT NULL",
		Key: []string{"id"}, Limit: 1000,
	}
	for {
		page, err := store.List(tx, scanNote, query)
		if err != nil {
			return err
		}
		for _, n := range page.Items {
			if !mentions(n.text, customer) {
				continue
			}
			if err := tx.Exec(`UPDATE visits SET input = json_remove(input, '$.notes') WHERE id = ?`, n.visit); err != nil {
				return err
			}
		}
		if query.After = page.Next; page.Next == "" {
			return nil
		}
	}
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
