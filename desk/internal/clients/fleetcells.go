package clients

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/internal/scalar"
)

// cell holds a value's display text. For values other than text, it also holds the value to export to a spreadsheet.
type cell struct {
	ui.Cell
	typed  export.Cell
	number float64 // sorts a numeric cell
	day    string  // sorts a date
}

func textCell(text i18n.Message) cell { return cell{Cell: ui.Cell{Text: text}} }

func rawCell(text string) cell { return textCell(i18n.Raw(text)) }

func countCell(n int) cell {
	return cell{Cell: ui.NumberCell(int64(n)), typed: export.Int(n), number: float64(n)}
}

func dayCell(day string) cell { return cell{Cell: ui.DayCell(day), typed: export.Day(day), day: day} }

func moneyCell(amount scalar.Amount) cell {
	return cell{Cell: ui.MoneyCell(amount), typed: export.Hundredths(amount.Hundredths), number: float64(amount.Hundredths)}
}

// decimalCell returns a cell that is displayed with one decimal place and exported with two.
func decimalCell(value float64) cell {
	return cell{
		Cell:  ui.Cell{Text: i18n.Value(tenths(value)), Numeric: true},
		typed: export.Hundredths(int64(math.Round(value * 100))), number: value,
	}
}

func tenths(value float64) i18n.Hundredths { return i18n.Hundredths(math.Round(value*10) * 10) }

func vehicleCell(v *fleets.Vehicle) cell {
	c := cell{Cell: ui.Cell{Plate: v.Plate, URL: vehicles.Path(v.VIN)}, typed: export.Text(v.Label)}
	if v.Label != v.Plate {
		c.Text = i18n.Raw(v.Label)
	}
	return c
}

func verdictCell(v *fleets.Vehicle) cell {
	verdict := vehicles.ShortVerdict(v.Verdict)
	return cell{Cell: ui.Cell{Text: verdict.Text, Tone: verdict.Tone}}
}

// table produces its rows on demand, because a page shows only a few of them.
type table struct {
	name    string // appears in URLs; the title is the message "fleet.table." + name
	columns []ui.Column
	length  int
	row     func(int) []cell
}

func newTable[T any](name string, columns []ui.Column, items []T, row func(T) []cell) table {
	return table{name: name, columns: columns, length: len(items), row: func(i int) []cell { return row(items[i]) }}
}

func (t table) title() i18n.Message { return i18n.M("fleet.table." + t.name) }

// columnNames identifies the columns in URLs. They are numbered, because each currency adds columns.
func (t table) columnNames() (names []string) {
	for i := range t.columns {
		names = append(names, strconv.Itoa(i+1))
	}
	return names
}

// sorted returns the table in another order. An unknown column leaves the order unchanged.
func (t table) sorted(by store.Sort, printer *i18n.Printer) table {
	column := slices.Index(t.columnNames(), by.Column)
	if column < 0 {
		return t
	}
	type key struct {
		row    int
		number float64
		text   string
	}
	keys, unsorted := make([]key, t.length), t.row
	for i := range keys {
		c := unsorted(i)[column]
		if keys[i] = (key{i, c.number, c.day}); !c.Numeric && c.day == "" {
			keys[i].text = strings.ToLower(c.Plate + printer.Text(c.Text))
		}
	}
	slices.SortStableFunc(keys, func(a, b key) int {
		if by.Descending {
			a, b = b, a
		}
		return cmp.Or(cmp.Compare(a.number, b.number), strings.Compare(a.text, b.text))
	})
	t.row = func(i int) []cell { return unsorted(keys[i].row) }
	return t
}

func (t table) page(start, size int) ui.Table {
	page := ui.Table{Columns: t.columns}
	for i := start; i < min(start+size, t.length); i++ {
		var row []ui.Cell
		for _, c := range t.row(i) {
			row = append(row, c.Cell)
		}
		page.Rows = append(page.Rows, row)
	}
	return page
}

func (t table) exported(printer *i18n.Printer) export.Table {
	out := export.Table{Name: printer.Text(t.title()), Rows: make([][]export.Cell, t.length)}
	for _, column := range t.columns {
		out.Columns = append(out.Columns, printer.Text(column.Label))
	}
	for i := range out.Rows {
		for _, c := range t.row(i) {
			if c.typed == (export.Cell{}) {
				c.typed = export.Text(printer.Text(c.Text))
			}
			out.Rows[i] = append(out.Rows[i], c.typed)
		}
	}
	return out
}
