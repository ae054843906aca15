package dataset

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

const (
	maxRows      = 1_000_000
	maxCellBytes = 100
)

// row parses the cells of a record, and remembers the first invalid one.
type row struct {
	table.Record
	err error
}

// eachRow calls visit for each row of the table that has the required columns.
func eachRow(in io.Reader, required, optional []string, visit func(*row)) error {
	layout := table.Layout{Required: required, Optional: optional, MaxRows: maxRows, IgnoreOthers: true}
	return layout.Read(in, func(record table.Record) error {
		r := row{Record: record}
		visit(&r)
		return r.err
	})
}

func (r *row) reject(column, expected string) {
	if r.err == nil {
		r.err = &table.RowError{Line: r.Line, Column: column, Err: errors.New("expected " + expected)}
	}
}

// optional returns the text of a cell, or "" if the cell is empty or the column is missing.
func (r *row) optional(column string) string {
	cell := r.Get(column)
	if len(cell) > maxCellBytes {
		r.reject(column, fmt.Sprintf("at most %d bytes", maxCellBytes))
	}
	return cell
}

func (r *row) text(column string) string {
	cell := r.optional(column)
	if cell == "" {
		r.reject(column, "a value")
	}
	return cell
}

func (r *row) number(column string, low, high float64) float64 {
	return r.parse(column, r.text(column), low, high)
}

// parse rejects values such as 12,500 and 12.500, whose meaning depends on the country, unless the range settles it.
func (r *row) parse(column, text string, low, high float64) float64 {
	if text = strings.TrimRight(strings.TrimPrefix(text, "+"), ".,"); strings.IndexAny(text, ".,") == 0 {
		text = "0" + text
	}
	n, err := scalar.ReadNumber(text)
	value, _ := strconv.ParseFloat(n.Whole+"."+n.Decimals, 64)
	if err != nil || n.Minus || n.Ambiguous && high >= 1000 || value < low || value > high {
		r.reject(column, fmt.Sprintf("an unambiguous number from %.0f to %.0f, such as 12500 or 12500.50", low, high))
	}
	return value
}

// kilometres reads a distance, which is in the file's unit unless the cell names another.
func (r *row) kilometres(column string, unit Unit) float64 {
	number, named := scalar.CutUnit(r.text(column))
	if named != "" {
		unit = Unit(scalar.Length(named)) / scalar.Kilometre
	}
	return r.parse(column, number, 0, scalar.MaxDistance) * float64(unit)
}

// date reads a day, or a month in the form YYYY-MM.
func (r *row) date(column string) time.Time {
	text := r.text(column)
	at, err := time.Parse("2006-01", text)
	if err != nil {
		at, err = time.Parse(time.DateOnly, scalar.NormaliseDay(text))
	}
	if err != nil || at.Year() < 1900 || at.Year() > 2100 {
		r.reject(column, "an unambiguous date such as 2026-05-04, 20260504 or 2026-05")
	}
	return at
}

// price reads a number, which may name the given currency. The currency may be empty if it is unknown.
func (r *row) price(column, currency string) float64 {
	text := r.text(column)
	if amount, ok := scalar.ParseAmount(text, ""); ok && amount.Currency == currency {
		text = strconv.FormatFloat(float64(amount.Hundredths)/100, 'f', 2, 64)
	}
	return r.parse(column, text, 1, 1e10)
}
