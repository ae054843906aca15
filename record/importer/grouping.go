package importer

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
)

// orderGroups collects the rows that share a vehicle and an order number, wherever they are in the file. It stores a
// counter for every group, but buffers rows only while their group is incomplete.
type orderGroups struct {
	remaining map[[16]byte]int32 // number of rows still expected in each group, as counted in the first pass
	open      map[[16]byte][]orderRow
}

// orderRow is a row of a work order.
type orderRow struct {
	Row
	continued bool   // the row inherited its date and mileage from the previous row
	completed string // the order's completion time; "" if the row was rejected before the time was parsed
}

// belongsToOrder reports whether a row, even a malformed one, is a line of a work order.
func (r *Reader) belongsToOrder(row table.Row) bool {
	return r.cell(row.Cells, FieldOrder) != "" && !r.isStrayText(row)
}

// isStrayText reports whether a row is text, such as a page footer, that does not interrupt an order.
func (r *Reader) isStrayText(row table.Row) bool {
	return row.Err != nil && row.Width == 1 && table.CountFilled(row.Cells) == 1
}

// orderKey identifies the group of a row.
func (r *Reader) orderKey(cells []string) [16]byte {
	sum := sha256.Sum256([]byte(plate(r.cell(cells, FieldVehicle)) + "\n" + r.cell(cells, FieldOrder)))
	return [16]byte(sum[:16])
}

// expect counts a row towards its group during the first pass.
func (g *orderGroups) expect(key [16]byte) {
	if g.remaining == nil {
		g.remaining, g.open = map[[16]byte]int32{}, map[[16]byte][]orderRow{}
	}
	g.remaining[key]++
}

// add adds a row to its group. When the group is complete, it returns one row for each visit. One rejected line
// causes the whole order to be rejected, because a partial order would stay on the log permanently.
func (g *orderGroups) add(key [16]byte, row orderRow, check func(Draft) error) (ready []Row) {
	group := append(g.open[key], row)
	if g.remaining[key] > 1 {
		g.remaining[key]--
		g.open[key] = group
		return nil
	}
	delete(g.open, key)
	delete(g.remaining, key)
	if len(group) == 1 {
		return []Row{row.Row}
	}
	// rejected maps a completion time to the first rejected line. The time distinguishes visits that reuse the same
	// order number.
	rejected := map[string]int{}
	for _, r := range slices.Backward(group) {
		if r.Err != nil {
			rejected[r.completed] = r.Line
		}
	}
	var visits [][]Row
	index := map[[4]string]int{}
	for _, r := range group {
		if line := cmp.Or(rejected[""], rejected[r.completed]); line > 0 {
			if code := fault.Code(r.Err); r.continued && line < r.Line && code != "import_order" && code != "import_row" {
				// The invalid cell was copied from an earlier row, so direct the user to that row instead.
				r.Err = nil
			}
			reason := fmt.Sprintf("the whole order is rejected because line %d is rejected", line)
			ready = append(ready, rejectAll([]Row{r.Row}, reason)...)
			continue
		}
		visit := [4]string{string(r.Draft.VIN), r.completed, r.Draft.Order.OpenedAt, r.Draft.Order.ServiceType}
		if _, ok := index[visit]; !ok {
			index[visit], visits = len(visits), append(visits, nil)
		}
		visits[index[visit]] = append(visits[index[visit]], r.Row)
	}
	for _, rows := range visits {
		ready = append(ready, merge(rows, check)...)
	}
	return ready
}

// merge combines the rows of one visit, or rejects them all.
func merge(rows []Row, check func(Draft) error) []Row {
	whole := rows[0]
	order := *whole.Draft.Order
	for _, r := range rows[1:] {
		d := r.Draft
		if d.idValue() != whole.Draft.idValue() {
			return rejectAll(rows, fmt.Sprintf("lines %d and %d belong to one order but have different mileages, %s and %s",
				whole.Line, r.Line, whole.Draft.describe(), d.describe()))
		}
		order.More = append(order.More, d.Order.Lines()...)
		for _, name := range d.Files {
			if !slices.Contains(whole.Draft.Files, name) { // exports repeat the file name in each row of an order
				whole.Draft.Files = append(whole.Draft.Files, name)
			}
		}
		whole.More = append(whole.More, r.Line)
		whole.Notes = append(whole.Notes, r.Notes...)
	}
	whole.Draft.Order = &order
	if err := check(whole.Draft); err != nil {
		return rejectAll(rows, err.Error())
	}
	return []Row{whole}
}

// rejectAll rejects every row with the given reason. A row that already has an error retains that error.
func rejectAll(rows []Row, reason string) []Row {
	for i := range rows {
		if rows[i].Err == nil {
			rows[i].Err = fault.New("import_order", fmt.Sprintf("line %d", rows[i].Line), reason)
			rows[i].Draft = Draft{}
		}
	}
	return rows
}

var (
	// A row continues the previous row only if each of the identifyingFields is empty or has the same value as in
	// that row.
	identifyingFields = []string{FieldOrder, FieldVehicle, FieldEventTime, FieldOpened, FieldValue}
	// inheritedFields are copied from the previous row when they are empty in a continuation row.
	inheritedFields = append([]string{
		FieldServiceType, FieldPay, FieldCurrency, FieldUnit, FieldResult, FieldPurpose, FieldSource, FieldPrecision,
	}, identifyingFields...)
)

// fillDown fills the empty cells of a continuation row from the previous row. Exported reports often print an
// order's details only in the order's first row.
func (r *Reader) fillDown(cells []string) {
	previous := r.pass.previous
	if r.pass.previous, r.pass.continued = cells, false; previous == nil {
		return
	}
	for _, field := range identifyingFields {
		for _, i := range r.columns[field] {
			if cells[i] != "" && cells[i] != previous[i] {
				return
			}
		}
	}
	inherit := func(columns []int) {
		for _, i := range columns {
			if cells[i] == "" {
				cells[i] = previous[i]
			}
		}
	}
	r.pass.continued = r.cell(cells, FieldEventTime) == ""
	if r.pass.continued {
		// Copy the status only into a row that has no date of its own.
		inherit(r.signals.statuses)
	}
	for _, field := range inheritedFields {
		inherit(r.columns[field])
	}
}
