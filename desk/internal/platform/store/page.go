package store

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

const (
	// PageSize is the number of items on a page unless the query sets another limit.
	PageSize = 40

	maxCursorBytes = 1024
)

// ErrCursor reports a cursor that List did not produce.
var ErrCursor error = fault.New("request_form", "after", "invalid page cursor")

// Query describes a paginated list. Only Args and After may come from a user.
type Query struct {
	Select string
	From   string
	Where  string // required, so that the caller's scope cannot be left out by accident
	Args   []any

	// Key lists the integer or text columns that order the list. Together they must be unique and indexed.
	// Their values appear in URLs, so they must not be personal data.
	Key        []string
	Descending bool

	After string // Page.Next of the previous page; empty for the first page
	Limit int    // defaults to PageSize

	sortBy string // expression that orders the list before Key; see Sorted
}

// Page is one page of a list.
type Page[T any] struct {
	Items []T
	Next  string // cursor of the following page; empty on the last page
}

// List returns one page. It seeks to the cursor, so every page costs the same and concurrent inserts cannot cause an
// item to be repeated or skipped.
func List[T any](tx *Tx, scan func(Row) (T, error), q Query) (Page[T], error) {
	if q.Limit <= 0 {
		q.Limit = PageSize
	}
	after, err := q.position(tx)
	if err != nil {
		return Page[T]{}, err
	}
	statement, args := q.build(after)
	var keys []string
	items, err := All(tx, func(row Row) (T, error) {
		return scan(Row{scan: func(targets ...any) error {
			keys = append(keys, "")
			return row.scan(append(targets, &keys[len(keys)-1])...)
		}})
	}, statement, args...)
	if err != nil || len(items) <= q.Limit {
		return Page[T]{Items: items}, err
	}
	return Page[T]{Items: items[:q.Limit], Next: base64.RawURLEncoding.EncodeToString([]byte(keys[q.Limit-1]))}, nil
}

// build returns the SQL statement for a page. The statement selects each row's key as an extra column. It fetches
// one row more than the limit, to detect whether another page follows.
func (q Query) build(after []any) (statement string, args []any) {
	comparison, direction := ">", " ASC"
	if q.Descending {
		comparison, direction = "<", " DESC"
	}
	order, where, args := q.Key, "("+q.Where+")", slices.Concat(q.Args, after)
	if q.sortBy != "" {
		order = append([]string{q.sortBy}, q.Key...)
	}
	if after != nil {
		where += fmt.Sprintf(" AND (%s) %s (?%s)", strings.Join(order, ", "), comparison, strings.Repeat(", ?", len(after)-1))
	}
	if after != nil && q.sortBy != "" {
		// This extra condition lets SQLite seek in the index even if the key columns belong to another table.
		where, args = where+" AND "+q.sortBy+" "+comparison+"= ?", append(args, after[0])
	}
	return fmt.Sprintf("SELECT %s, json_array(%s) FROM %s WHERE %s ORDER BY %s LIMIT %d",
		q.Select, strings.Join(q.Key, ", "), q.From, where, strings.Join(order, direction+", ")+direction, q.Limit+1), args
}

func parseCursor(cursor string, columns int) ([]any, error) {
	if len(cursor) > maxCursorBytes {
		return nil, ErrCursor
	}
	var fields []json.RawMessage
	text, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || json.Unmarshal(text, &fields) != nil || len(fields) != columns {
		return nil, ErrCursor
	}
	values := make([]any, columns)
	for i, field := range fields {
		var number int64
		var word string
		switch {
		case json.Unmarshal(field, &number) == nil:
			values[i] = number
		case json.Unmarshal(field, &word) == nil:
			values[i] = word
		default:
			return nil, ErrCursor
		}
	}
	return values, nil
}
