package sheet

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/verify/fleet"
)

// OfMembers returns the table of per-member statistics for auditors. Each count is also shown as a percentage of the
// member's readings.
func OfMembers(members []fleet.MemberRow) Table {
	t := Table{Name: "members", columns: []string{"member", "vehicles", "readings"}}
	for _, name := range []string{"late", "contradicted", "corrected", "self-corrected"} {
		t.columns = append(t.columns, name, name+" %")
	}
	t.columns = append(t.columns, "unattended grants", "unattended links", "unattended sales")
	for _, m := range members {
		row := []any{m.Member, m.Vehicles, m.Readings}
		for _, rate := range []fleet.MemberRate{m.Late, m.Contradicted, m.Corrected, m.SelfCorrected} {
			row = append(row, rate.Count, export.Hundredths(int64(rate.Percent100)))
		}
		t.rows = append(t.rows, append(row, m.UnattendedGrants, m.UnattendedLinks, m.UnattendedSales))
	}
	return t
}

// OfText returns a table of text cells.
func OfText(name string, columns []string, rows [][]string) Table {
	t := Table{Name: name, columns: columns, rows: make([][]any, len(rows))}
	for i, row := range rows {
		for _, cell := range row {
			t.rows[i] = append(t.rows[i], cell)
		}
	}
	return t
}

// Print writes every row and column, aligned for a terminal.
func (t *Table) Print(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, strings.Join(t.columns, "\t"))
	for _, row := range t.rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = cellText(cell)
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	return w.Flush()
}
