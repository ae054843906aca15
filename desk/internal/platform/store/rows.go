package store

import (
	"database/sql/driver"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Row is one row of a query result.
type Row struct {
	scan    func(targets ...any) error
	columns func() ([]string, error) // set only by All
}

// Scan is like sql.Row.Scan, and also reads Unix milliseconds into a *time.Time.
func (r Row) Scan(targets ...any) error {
	targets = slices.Clone(targets)
	for i, target := range targets {
		if t, ok := target.(*time.Time); ok {
			targets[i] = timeColumn{t}
		}
	}
	return r.scan(targets...)
}

// Column scans a row that has a single column.
func Column[T any](row Row) (value T, err error) {
	err = row.Scan(&value)
	return value, err
}

// Value returns the single column of a query's first row, or ErrNotFound.
func Value[T any](tx *Tx, query string, args ...any) (T, error) {
	return One(tx, Column[T], query, args...)
}

// One returns the first row of a query, or ErrNotFound.
func One[T any](tx *Tx, scan func(Row) (T, error), query string, args ...any) (T, error) {
	return scan(tx.Get(query, args...))
}

// All returns every row of a query. Use List for results that grow with the database.
func All[T any](tx *Tx, scan func(Row) (T, error), query string, args ...any) ([]T, error) {
	statement, err := tx.prepare(query)
	if err != nil {
		return nil, err
	}
	tx.iterating = append(tx.iterating, query)
	defer func() { tx.iterating = tx.iterating[:len(tx.iterating)-1] }()
	rows, err := statement.QueryContext(tx.ctx, tx.bind(query, args)...)
	if err != nil {
		return nil, tx.observe(err)
	}
	defer rows.Close()
	var items []T
	for rows.Next() {
		item, err := scan(Row{scan: rows.Scan, columns: rows.Columns})
		if err != nil {
			return nil, err
		}
		items = append(items, item)
	}
	return items, tx.observe(rows.Err())
}

// bind reports a statement to the tracer, and converts the times among its arguments to their stored form.
func (tx *Tx) bind(query string, args []any) []any {
	if tx.trace != nil {
		tx.trace(query, args)
	}
	args = slices.Clone(args)
	for i, arg := range args {
		if t, ok := arg.(time.Time); ok && t.IsZero() {
			args[i] = 0
		} else if ok {
			args[i] = t.UnixMilli()
		}
	}
	return args
}

type timeColumn struct{ target *time.Time }

func (c timeColumn) Scan(stored any) error {
	milliseconds, ok := stored.(int64)
	if !ok && stored != nil {
		return fmt.Errorf("time column has type %T", stored)
	}
	*c.target = Time(milliseconds)
	return nil
}

// Time converts a stored time, in which 0 stands for the zero time.
func Time(milliseconds int64) time.Time {
	if milliseconds == 0 {
		return time.Time{}
	}
	return time.UnixMilli(milliseconds).UTC()
}

// JSONColumn stores a value as JSON text. It serves as both a query argument and a scan target.
type JSONColumn[T any] struct{ target *T }

// JSON wraps a pointer for use with a TEXT column.
func JSON[T any](target *T) JSONColumn[T] { return JSONColumn[T]{target} }

// Value implements driver.Valuer.
func (c JSONColumn[T]) Value() (driver.Value, error) {
	text, err := json.Marshal(c.target)
	return string(text), err
}

// Scan implements sql.Scanner. NULL leaves the target unchanged.
func (c JSONColumn[T]) Scan(stored any) error {
	switch text := stored.(type) {
	case nil:
		return nil
	case string:
		return json.Unmarshal([]byte(text), c.target)
	case []byte:
		return json.Unmarshal(text, c.target)
	}
	return fmt.Errorf("JSON column has type %T", stored)
}

// Objects returns every row of a query as a JSON object, without its NULL values. The end of a column's name selects
// its type: _at is a time, and _json is JSON text, which appears under the name without that ending.
func Objects(tx *Tx, query string, args ...any) ([]json.RawMessage, error) {
	return All(tx, func(row Row) (json.RawMessage, error) {
		names, err := row.columns()
		if err != nil {
			return nil, err
		}
		values, targets := make([]any, len(names)), make([]any, len(names))
		for i := range values {
			targets[i] = &values[i]
		}
		if err := row.Scan(targets...); err != nil {
			return nil, err
		}
		object := map[string]any{}
		for i, name := range names {
			text, isText := values[i].(string)
			milliseconds, isNumber := values[i].(int64)
			switch isTime := isNumber && strings.HasSuffix(name, "_at"); {
			case values[i] == nil, isTime && milliseconds == 0:
			case isTime:
				object[name] = time.UnixMilli(milliseconds).UTC()
			case isText && strings.HasSuffix(name, "_json"):
				object[strings.TrimSuffix(name, "_json")] = json.RawMessage(text)
			default:
				object[name] = values[i]
			}
		}
		return json.Marshal(object)
	}, query, args...)
}
