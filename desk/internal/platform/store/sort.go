package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Sort is the sort order that a user has chosen for a list. The zero value selects the list's default order.
type Sort struct {
	Column     string
	Descending bool
}

// Sorted returns the query in the requested order, with Key breaking ties. The map gives the SQL expression for each
// sortable column; an expression must never be NULL. Sorting by any other column leaves the query unchanged.
//
// The cursor still contains only the key, so it is safe to sort by personal data. A list that grows without limit
// needs an index on each expression.
func (q Query) Sorted(sort Sort, expressions map[string]string) Query {
	if expression, ok := expressions[sort.Column]; ok {
		q.sortBy, q.Descending = expression, sort.Descending
	}
	return q
}

// position returns the values after which the page starts, or nil for the first page. If the cursor's row is no
// longer in a sorted list, the list restarts at the first page, so that no row is skipped.
func (q Query) position(tx *Tx) ([]any, error) {
	if q.After == "" {
		return nil, nil
	}
	key, err := parseCursor(q.After, len(q.Key))
	if err != nil || q.sortBy == "" {
		return key, err
	}
	lookup := fmt.Sprintf("SELECT %s FROM %s WHERE (%s) AND %s = ?",
		q.sortBy, q.From, q.Where, strings.Join(q.Key, " = ? AND "))
	value, err := Value[any](tx, lookup, slices.Concat(q.Args, key)...)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return slices.Insert(key, 0, value), err
}
