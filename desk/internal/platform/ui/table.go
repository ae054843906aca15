package ui

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Table is the data of the "table" template. On a phone, each row becomes a card.
type Table struct {
	Columns []Column
	Rows    [][]Cell
	Pager   Pager
	Empty   string // replaces a table without rows; see Or
}

// Or returns the table with the text that is shown if it has no rows. The text should say what to do next.
func (t Table) Or(empty string) Table {
	t.Empty = empty
	return t
}

// IsNumeric reports whether a column holds numbers, which are aligned to the right.
func (t Table) IsNumeric(column int) bool {
	return slices.ContainsFunc(t.Rows, func(row []Cell) bool { return column < len(row) && row[column].Numeric })
}

// Column is a table heading.
type Column struct {
	Label i18n.Message
	URL   string // link that sorts the table by this column; empty if the column is not sortable
	Order string // "ascending" or "descending" if the table is sorted by this column
}

// Cell is one value of a table. All fields are optional.
type Cell struct {
	Text, Detail i18n.Message
	URL          string
	Tone         string // shows the text as a badge, or puts an icon before a link
	Plate        string // number plate, shown before the text
	Numeric      bool
}

// TextCell returns a cell with text that needs no translation.
func TextCell(text string) Cell { return Cell{Text: i18n.Raw(text)} }

// DateCell returns a cell with a date, or an empty cell for the zero time.
func DateCell(t time.Time) Cell {
	if t.IsZero() {
		return Cell{}
	}
	return Cell{Text: i18n.Value(i18n.Date(t))}
}

// Sort returns the sort order that the request specifies for a list. The argument identifies the list by the name of
// its cursor's query parameter.
func (r *Request) Sort(param string) store.Sort {
	column, descending := strings.CutPrefix(r.URL.Query().Get("sort_"+param), "-")
	return store.Sort{Column: column, Descending: descending}
}

// Columns returns headings without sort links. Each heading's label is the message "column." + name.
func Columns(names ...string) (columns []Column) {
	for _, name := range names {
		columns = append(columns, Column{Label: i18n.M("column." + name)})
	}
	return columns
}

// SortableColumns is like Columns, but each heading has a link that sorts the list. The first argument identifies
// the list, as for Request.Sort.
func (r *Request) SortableColumns(param string, names ...string) []Column {
	columns := Columns(names...)
	for i, name := range names {
		r.MakeSortable(&columns[i], param, name)
	}
	return columns
}

// MakeSortable gives one heading the link that sorts a list by the named column.
func (r *Request) MakeSortable(column *Column, param, name string) {
	switch current := r.Sort(param); {
	case current.Column != name:
	case current.Descending:
		column.Order = "descending"
	default:
		column.Order, name = "ascending", "-"+name
	}
	query := r.URL.Query()
	query.Del(param)
	query.Set("sort_"+param, name)
	column.URL = "?" + query.Encode()
}

// NewTable returns a table without rows.
func NewTable(pager Pager, headings ...i18n.Message) Table {
	table := Table{Pager: pager}
	for _, label := range headings {
		table.Columns = append(table.Columns, Column{Label: label})
	}
	return table
}

// MoneyCell returns a cell with an amount.
func MoneyCell(amount scalar.Amount) Cell { return Cell{Text: i18n.Value(amount), Numeric: true} }

// NumberCell returns a cell with a count.
func NumberCell(n int64) Cell { return Cell{Text: i18n.Value(n), Numeric: true} }

// DayCell returns a cell with a day that is given as YYYY-MM-DD.
func DayCell(day string) Cell { return Cell{Text: i18n.Value(i18n.Day(day))} }

// List is a page of items with the links to other pages.
type List[T any] struct {
	Items []T
	Pager Pager
}

// NewList returns a list whose cursor is in the given query parameter.
func NewList[T any](r *Request, param string, page store.Page[T]) List[T] {
	return List[T]{Items: page.Items, Pager: r.Pager(param, page.Next)}
}
