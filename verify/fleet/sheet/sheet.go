package sheet

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Table is one table of a fleet report. It is written as one CSV file or one worksheet.
type Table struct {
	Name    string
	columns []string
	rows    [][]any // text, int, int64, *int64, bool or export.Cell
}

// hours converts seconds to hours with two decimals.
func hours(seconds int64) export.Cell { return export.Hundredths((seconds + 18) / 36) }

// overdue leaves its cell empty only if no service is, or may be, overdue.
func overdue(v *fleet.VehicleRow) export.Cell {
	if v.ServiceUnclear && !v.Overdue {
		return export.Text("unclear")
	}
	return cellOf(v.Overdue)
}

// Of converts a report to tables. The tables have one cost column for each currency in the report.
func Of(r *fleet.Report) []Table {
	currencies := slices.Sorted(maps.Keys(r.Total.Cost))
	work := []string{"visits", "lines", "hours"}
	for _, c := range currencies {
		work = append(work, "cost "+c)
	}
	work = append(work, "costs not opened")
	of := func(w *fleet.Work) []any {
		cells := []any{w.Visits, w.Lines, export.Hundredths(w.Hours100)}
		for _, c := range currencies {
			cells = append(cells, export.Hundredths(w.Cost[c]))
		}
		return append(cells, w.Unopened)
	}
	vehicles := Table{Name: "vehicles", columns: slices.Concat([]string{"label", "vin", "refused", "make", "model", "records", "km", "read on"}, work,
		[]string{"down hours", "next service", "at km", "overdue", "marks", "verdict", "reasons"})}
	for i := range r.Vehicles {
		v := &r.Vehicles[i]
		row := append([]any{v.Label, v.VIN, v.Refused, v.Make, v.Model, v.Records, v.KM, export.Day(v.Read)}, of(&v.Work)...)
		vehicles.rows = append(vehicles.rows, append(row, hours(v.DownSeconds), export.Day(v.NextDay), v.NextKM, overdue(v), v.Marks,
			string(v.Verdict), strings.Join(v.Reasons, " ")))
	}
	tables := []Table{vehicles}
	for _, g := range []struct {
		name, first string
		rows        []fleet.GroupRow
	}{{"years", "year", r.Years}, {"models", "model", r.Models}, {"work_types", "work type", r.Work}, {"part_groups", "part group", r.Parts}, {"workshops", "workshop", r.Shops}} {
		t := Table{Name: g.name, columns: slices.Concat([]string{g.first, "repairs", "vehicles"}, work)}
		for i := range g.rows {
			row := &g.rows[i]
			t.rows = append(t.rows, append([]any{row.Group, row.Repairs, row.Vehicles}, of(&row.Work)...))
		}
		tables = append(tables, t)
	}
	codes := Table{Name: "trouble_codes", columns: []string{"code", "vehicles", "scans", "newest"}}
	for _, c := range r.Codes {
		codes.rows = append(codes.rows, []any{c.Code, c.Vehicles, c.Scans, export.Day(c.Newest)})
	}
	due := Table{Name: "services_due", columns: []string{"label", "vin", "what", "overdue", "day", "km", "expected"}}
	for _, d := range r.Due {
		due.rows = append(due.rows, []any{d.Label, d.VIN, d.What, d.Overdue, export.Day(d.Day), d.KM, export.Day(d.Expected)})
	}
	tables = append(tables, codes, due)
	for _, open := range []struct {
		name string
		rows []fleet.CaseRow
	}{{"open_recalls", r.Recalls}, {"open_claims", r.Claims}} {
		t := Table{Name: open.name, columns: []string{"label", "vin", "campaign", "since", "state", "overdue"}}
		for _, c := range open.rows {
			t.rows = append(t.rows, []any{c.Label, c.VIN, c.Campaign, export.Day(c.Since), c.State, c.Overdue})
		}
		tables = append(tables, t)
	}
	if r.Members != nil {
		tables = append(tables, OfMembers(r.Members))
	}
	if r.Lines != nil {
		tables = append(tables, lineTable(r.Lines))
	}
	return tables
}

// OfCounts converts the anonymous statistics to a table.
func OfCounts(c *fleet.Counts) Table {
	t := Table{Name: "counts", columns: []string{"what", "of", "month", "model", "count", "vehicles"}}
	for _, r := range c.Rows {
		t.rows = append(t.rows, []any{strings.ReplaceAll(r.What, "_", " "), r.Of, r.Month, r.Model, r.Count, r.Vehicles})
	}
	return t
}

// lineTable lists every line of every visit.
func lineTable(lines []fleet.LineRow) Table {
	t := Table{Name: "lines", columns: []string{"label", "vin", "day", "workshop", "order", "service type", "work type", "done", "parts", "hours", "paid by", "cost", "currency"}}
	for _, l := range lines {
		cost, currency := any(""), ""
		if l.Cost != nil {
			cost, currency = export.Hundredths(l.Cost.Hundredths), l.Cost.Currency
		}
		t.rows = append(t.rows, []any{l.Label, l.VIN, export.Day(l.Day), l.Shop, l.Order, l.Kind, l.Work, l.Done, l.Parts, export.Hundredths(l.Hours), l.Pay, cost, currency})
	}
	return t
}

func cellOf(value any) export.Cell {
	switch v := value.(type) {
	case export.Cell:
		return v
	case string:
		return export.Text(v)
	case int:
		return export.Int(v)
	case int64:
		return export.Int(v)
	case *int64:
		if v != nil {
			return export.Int(*v)
		}
	case bool:
		if v {
			return export.Text("yes")
		}
	default:
		return export.Text(fmt.Sprint(v))
	}
	return export.Cell{}
}

func cellText(value any) string { return cellOf(value).String() }

func (t *Table) typed() export.Table {
	typed := export.Table{Name: t.Name, Columns: t.columns, Rows: make([][]export.Cell, len(t.rows))}
	for i, row := range t.rows {
		for _, value := range row {
			typed.Rows[i] = append(typed.Rows[i], cellOf(value))
		}
	}
	return typed
}

// CSV writes a table as a CSV file.
func (t *Table) CSV() []byte { return t.typed().CSV() }

// Workbook writes tables as the sheets of an Excel file. Numbers and dates are stored in typed cells, and text is
// never treated as a formula.
func Workbook(tables []Table) ([]byte, error) {
	typed := make([]export.Table, len(tables))
	for i := range tables {
		typed[i] = tables[i].typed()
	}
	return export.XLSX(typed)
}

// shown is the number of rows of each table that Show prints.
const shown = 10

// Show prints a fleet's totals and the first rows of each table.
func Show(out io.Writer, r *fleet.Report, tables []Table) error {
	period := ""
	if r.From != "" || r.To != "" {
		period = ", visits from " + cmp.Or(r.From, "the first") + " to " + cmp.Or(r.To, "the last")
	}
	visits := record.Thousands(int64(r.Total.Visits)) + " visits"
	if r.Total.Visits == 1 {
		visits = "1 visit"
	}
	fmt.Fprintf(out, "%s as of %s%s: %s, %s hours of work, %s hours in workshops\n",
		countVehicles(len(r.Vehicles)), r.AsOf, period, visits, export.Hundredths(r.Total.Hours100), hours(r.Down))
	if text := r.Total.Cost.Text(); text != "" {
		fmt.Fprintf(out, "cost: %s\n", text)
	}
	if n := r.Total.Unopened; n > 0 {
		fmt.Fprintf(out, "%s lines have a cost for which no opening is available\n", record.Thousands(int64(n)))
	}
	if r.Refused > 0 {
		fmt.Fprintf(out, "%s may not be read: see the column refused\n", countVehicles(r.Refused))
	}
	verdicts := map[buyer.State]int{}
	for i := range r.Vehicles {
		verdicts[r.Vehicles[i].Verdict]++
	}
	if verdicts[""] < len(r.Vehicles) {
		fmt.Fprintf(out, "mileage verdicts: %d yes, %d careful, %d no\n", verdicts[buyer.Yes], verdicts[buyer.Careful], verdicts[buyer.No])
	}
	for i := range tables {
		t := &tables[i]
		if len(t.rows) == 0 {
			continue
		}
		fmt.Fprintf(out, "\n%s", strings.ReplaceAll(t.Name, "_", " "))
		if n := len(t.rows); n > shown {
			fmt.Fprintf(out, " (%d of %s; --csv, --xlsx and --json have all)", shown, record.Thousands(int64(n)))
		}
		fmt.Fprintln(out)
		if err := t.show(out, shown); err != nil {
			return err
		}
	}
	return nil
}

// ShowCounts prints the table from OfCounts.
func ShowCounts(out io.Writer, r *fleet.Report, counts *Table) error {
	fmt.Fprintf(out, "%s as of %s; each row covers at least %d vehicles\n\n", countVehicles(len(r.Vehicles)-r.Refused), r.AsOf, fleet.Least)
	return counts.show(out, len(counts.rows))
}

func countVehicles(n int) string {
	if n == 1 {
		return "1 vehicle"
	}
	return record.Thousands(int64(n)) + " vehicles"
}

// show prints the first rows of a table, omitting empty columns.
func (t *Table) show(out io.Writer, most int) error {
	rows := t.rows[:min(most, len(t.rows))]
	var keep []int
	for j := range t.columns {
		if slices.ContainsFunc(rows, func(row []any) bool { s := cellText(row[j]); return s != "" && s != "0" }) {
			keep = append(keep, j)
		}
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	line := func(cell func(j int) string) {
		var cells []string
		for _, j := range keep {
			cells = append(cells, cell(j))
		}
		fmt.Fprintln(w, "  "+strings.Join(cells, "\t"))
	}
	line(func(j int) string { return t.columns[j] })
	for _, row := range rows {
		line(func(j int) string { return cellText(row[j]) })
	}
	return w.Flush()
}
