package export

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// Media types of the three formats.
const (
	CSVType  = "text/csv; charset=utf-8"
	XLSXType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	PDFType  = "application/pdf"
)

// Table is a CSV file, a worksheet or a section of a PDF file. A row must not have more cells than there are
// columns.
type Table struct {
	Name    string
	Columns []string
	Rows    [][]Cell
}

type kind uint8

const (
	text kind = iota
	integer
	decimal
	date
)

// Cell is a typed value. The zero value is an empty cell.
type Cell struct {
	kind  kind
	value string // formatted as in a CSV file
}

// Text returns a text cell, which is never interpreted as a number or formula.
func Text(value string) Cell { return Cell{text, value} }

// Int returns a whole number.
func Int[T ~int | ~int64](n T) Cell { return Cell{integer, strconv.FormatInt(int64(n), 10)} }

// Hundredths returns a number with two decimal places, such as an amount of money.
func Hundredths(n int64) Cell {
	sign := ""
	if n < 0 {
		sign, n = "-", -n
	}
	return Cell{decimal, fmt.Sprintf("%s%d.%02d", sign, n/100, n%100)}
}

// Day returns a date cell for a string in the form YYYY-MM-DD. It returns a text cell if the string has another form
// or the date is too early for spreadsheets.
func Day(day string) Cell {
	if t, err := time.Parse(time.DateOnly, day); err != nil || t.Year() <= 1900 {
		return Text(day)
	}
	return Cell{date, day}
}

// String returns the value independently of any locale: 1312.40 or 2026-05-04.
func (c Cell) String() string { return c.value }

func (c Cell) isNumber() bool { return c.kind == integer || c.kind == decimal }

// CSV returns the table as comma-separated UTF-8. Text that looks like a formula is prefixed with an apostrophe.
func (t Table) CSV() []byte {
	var out bytes.Buffer
	t.WriteCSV(&out, true) // writing to memory cannot fail
	return out.Bytes()
}

// WriteCSV is like CSV, but writes to out. To stream a large file, call it once for each batch of rows, and request
// the header only for the first.
func (t Table) WriteCSV(out io.Writer, withHeader bool) error {
	w, rows := csv.NewWriter(out), t.Rows
	if withHeader {
		rows = append([][]Cell{t.header()}, rows...)
	}
	for _, row := range rows {
		fields := make([]string, len(t.Columns))
		for i, cell := range row {
			fields[i] = cell.value
			if cell.kind == text && strings.IndexAny(cell.value, "=+-@\t\r") == 0 {
				fields[i] = "'" + cell.value
			}
		}
		w.Write(fields)
	}
	w.Flush()
	return w.Error()
}

func (t Table) header() []Cell {
	cells := make([]Cell, len(t.Columns))
	for i, name := range t.Columns {
		cells[i] = Text(name)
	}
	return cells
}
