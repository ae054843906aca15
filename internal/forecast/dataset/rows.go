package dataset

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
)

const (
	maxRows      = 1_000_000
	maxCellBytes = 100
)

// row gives access to cells by column name, and remembers the first invalid one.
type row struct {
	header []string // in lower case
	cells  []string
	err    error
}

// eachRow finds the table that has the required columns and calls visit for each of its rows.
func eachRow(in io.Reader, required []string, visit func(*row)) error {
	file, err := table.Open(in)
	if err != nil {
		return err
	}
	found, err := file.Find(table.Options{}, func(cells []string) error {
		for _, name := range required {
			if !slices.ContainsFunc(cells, func(cell string) bool { return strings.EqualFold(cell, name) }) {
				return fmt.Errorf("the column %s is missing", name)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	var current row
	for _, name := range found.Header {
		current.header = append(current.header, strings.ToLower(name))
	}
	rows, err := found.Rows()
	if err != nil {
		return err
	}
	for count := 0; count <= maxRows; count++ {
		next, err := rows.Next()
		switch {
		case err == io.EOF && count == 0:
			return fault.New("import_empty", "", "the file has a header but no rows")
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		}
		if current.cells, current.err = next.Cells, next.Err; current.err == nil {
			visit(&current)
		}
		if current.err != nil {
			return fault.New("import_row", fmt.Sprintf("line %d", next.Line), current.err.Error())
		}
	}
	return fault.New("import_too_long", "", fmt.Sprintf("the file has more than %d rows", maxRows))
}

func (r *row) reject(column, expected string) {
	if r.err == nil {
		r.err = fmt.Errorf("the column %s must contain %s", column, expected)
	}
}

// optional returns the text of a cell, or "" if the cell is empty or the column is missing.
func (r *row) optional(column string) string {
	index := slices.Index(r.header, column)
	if index < 0 {
		return ""
	}
	if len(r.cells[index]) > maxCellBytes {
		r.reject(column, fmt.Sprintf("at most %d bytes", maxCellBytes))
	}
	return r.cells[index]
}

func (r *row) text(column string) string {
	cell := r.optional(column)
	if cell == "" {
		r.reject(column, "a value")
	}
	return cell
}

// number parses a cell that may have a decimal point or comma. It rejects values such as 12,500 and 12.500, whose
// meaning depends on the country.
func (r *row) number(column string, low, high float64) float64 {
	cell := strings.Replace(r.text(column), ",", ".", 1)
	whole, fraction, _ := strings.Cut(cell, ".")
	value, err := strconv.ParseFloat(cell, 64)
	ambiguous := len(whole) <= 3 && len(fraction) == 3 && high >= 1000
	if err != nil || ambiguous || !(value >= low && value <= high) {
		r.reject(column, fmt.Sprintf("a number from %.0f to %.0f, without thousands separators", low, high))
	}
	return value
}

func (r *row) date(column string) time.Time {
	for _, layout := range []string{"20060102", "2006-01", time.DateOnly} {
		if at, err := time.Parse(layout, r.text(column)); err == nil && at.Year() >= 1900 && at.Year() <= 2100 {
			return at
		}
	}
	r.reject(column, "a date such as 2026-05-04, 20260504 or 2026-05")
	return time.Time{}
}
