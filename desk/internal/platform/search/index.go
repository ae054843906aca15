package search

import (
	"fmt"
	"strconv"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Index is a table of terms that refer to the rows of another table.
type Index struct{ table string }

// The indexes.
var (
	Vehicles  = Index{table: "vehicle_terms"}
	Customers = Index{table: "customer_terms"}
)

// Add indexes further values of a field for an item. Adding the same value again has no effect.
func (x Index) Add(tx *store.Tx, item int64, field Field, values ...string) error {
	var terms []string
	for _, value := range values {
		terms = append(terms, field.terms(value)...)
	}
	if len(terms) == 0 {
		return nil
	}
	return tx.Exec(`INSERT OR IGNORE INTO `+x.table+` (term, item, field) SELECT value, ?, ? FROM json_each(?)`,
		item, string(field), store.JSON(&terms))
}

// Set replaces an item's values for a field. An empty value removes them.
func (x Index) Set(tx *store.Tx, item int64, field Field, value string) error {
	if err := tx.Exec(`DELETE FROM `+x.table+` WHERE item = ? AND field = ?`, item, string(field)); err != nil {
		return err
	}
	return x.Add(tx, item, field, value)
}

// Exact returns up to limit items that have the whole value as a term, and also the name unless that is empty. Terms
// ignore punctuation and include suffixes, so the caller must compare the items' values.
func (x Index) Exact(tx *store.Tx, limit int, field Field, value, name string) (items []int64, err error) {
	term := Normalise(value)
	if field == Phone {
		term = PhoneKey(value)
	}
	// Unlike store.All, Get compiles the statement only once for all rows of an import.
	err = tx.Get(fmt.Sprintf(exactItems, x.table, limit), term, string(field), Normalise(name), string(Name)).
		Scan(store.JSON(&items))
	return items, err
}

const exactItems = `SELECT json_group_array(item) FROM (
	SELECT item FROM %[1]s AS hit WHERE term = ?1 AND field = ?2
		AND (?3 = '' OR EXISTS (SELECT 1 FROM %[1]s WHERE term = ?3 AND item = hit.item AND field = ?4)) LIMIT %[2]d)`

// Query describes one page of a search.
type Query struct {
	Text    string
	Exclude Field  // field that the user may not search; optional
	After   string // Page.Next of the previous page
}

// findItems lists each matching item once, at the position of its first matching term.
const findItems = `
	SELECT item FROM %[1]s AS hit
	WHERE (term, item) > (?4, ?5) AND term < ?2 AND field <> ?3 AND NOT EXISTS (
		SELECT 1 FROM %[1]s AS earlier
		WHERE earlier.item = hit.item AND earlier.term BETWEEN ?1 AND hit.term AND earlier.field <> ?3
			AND (earlier.term < hit.term OR earlier.field < hit.field))
	ORDER BY term, item LIMIT %[2]d`

// Find returns the IDs of the items that match. If the item to which the cursor refers has been deleted, Find
// returns the first page.
func (x Index) Find(tx *store.Tx, q Query) (page store.Page[int64], err error) {
	prefix := Normalise(q.Text)
	if prefix == "" {
		return page, nil
	}
	end := prefix + string(unicode.MaxRune)
	afterTerm, afterItem := prefix, int64(0)
	if q.After != "" {
		if afterItem, err = strconv.ParseInt(q.After, 10, 64); err != nil {
			return page, store.ErrCursor
		}
		err = tx.Get(`SELECT coalesce(min(term), ?1), coalesce(min(item), 0) FROM `+x.table+`
			WHERE item = ?4 AND term >= ?1 AND term < ?2 AND field <> ?3`,
			prefix, end, string(q.Exclude), afterItem).Scan(&afterTerm, &afterItem)
		if err != nil {
			return page, err
		}
	}
	page.Items, err = store.All(tx, store.Column[int64], fmt.Sprintf(findItems, x.table, store.PageSize+1),
		prefix, end, string(q.Exclude), afterTerm, afterItem)
	if len(page.Items) > store.PageSize {
		page.Items = page.Items[:store.PageSize]
		page.Next = strconv.FormatInt(page.Items[store.PageSize-1], 10)
	}
	return page, err
}
