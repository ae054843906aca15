package importplan

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
)

// numberReuse is the time after which an order number is assumed to belong to a different order.
const numberReuse = 180 * 24 * time.Hour

const (
	hintKeepLogged = "a logged order cannot be edited: restore the row and add any difference in cost as a further " +
		"line, or add --confirm " + confirmKeepLogged + " to skip it"
	hintSameOrder = "if this is additional work or a different order, add --confirm " + confirmSameOrder
)

// visit is a work order on the log.
type visit struct {
	completed   moment
	serviceType string
	reading     string // leaf hash of the reading on arrival
	lines       []*loggedLine
}

// loggedLine is a line of a visit.
type loggedLine struct {
	importer.Line // only a visit's first line has an ID; openCosts fills in Cost
	visit         *visit
	commitment    string
	matched       bool // a row of the file corresponds to this line
}

func newVisit(id string, completed moment, body jcs.Value) *visit {
	logged := recbody.VisitOf(body)
	v := &visit{completed: completed, serviceType: logged.ServiceType, reading: logged.ReadingIn}
	for _, l := range recbody.LinesOf(body) {
		line := importer.Line{ID: id, WorkType: l.WorkType, Pay: l.Pay, OpCode: l.OpCode, Hours100: -1}
		if len(l.PartNumbers) > 0 {
			line.PartNo = l.PartNumbers[0]
		}
		if l.HasHours {
			line.Hours100 = l.Hours100
		}
		v.lines = append(v.lines, &loggedLine{Line: line, visit: v, commitment: l.Cost})
		id = ""
	}
	return v
}

// normaliseNumber removes the formatting differences that spreadsheets introduce, so that 0041, 41 and 41.0 count as
// the same order number.
func normaliseNumber(s string) string {
	if digits := strings.TrimSuffix(s, ".0"); digits != "" && strings.Trim(digits, "0123456789") == "" {
		return "0" + strings.TrimLeft(digits, "0")
	}
	return strings.ToUpper(s)
}

// sameWork reports whether a line of the file describes the same work as l.
func (l *loggedLine) sameWork(line importer.Line) bool {
	return l.WorkType == line.WorkType && normaliseNumber(l.OpCode) == normaliseNumber(line.OpCode) &&
		normaliseNumber(l.PartNo) == normaliseNumber(line.PartNo)
}

// difference describes the first difference between l and a line of the file, or returns "". It ignores a value that
// is missing on either side, because users often map more columns in later imports.
func (l *loggedLine) difference(line importer.Line, serviceType string) string {
	hours := func(hundredths int64) string {
		if hundredths < 0 {
			return ""
		}
		return fmt.Sprintf("%d.%02d", hundredths/100, hundredths%100)
	}
	for _, field := range []struct{ name, logged, file string }{
		{"cost", l.Cost, line.Cost},
		{"hours", hours(l.Hours100), hours(line.Hours100)},
		{"payer", l.Pay, line.Pay},
		{"service type", l.visit.serviceType, serviceType},
	} {
		if field.logged != "" && field.file != "" && field.logged != field.file {
			return fmt.Sprintf("the %s %s on the log, but %s in this file", field.name, field.logged, field.file)
		}
	}
	return ""
}

// compareOrder compares a work order with the logged visits that have the same order number. If only some lines are
// logged, it moves them to a separate entry. The remaining lines stay in e and become an additional visit.
func (v *vehiclePlanner) compareOrder(ctx context.Context, index int, e *Entry) error {
	o := e.Draft.Order
	completed := momentOf(o.EventTime)
	var logged []*loggedLine
	for _, visit := range v.visits[normaliseNumber(o.OrderNo)] {
		if visit.completed.matches(completed) {
			logged = append(logged, visit.lines...)
		}
	}
	if len(logged) == 0 {
		v.checkOrderNumber(e, completed)
		return nil
	}
	if err := v.openCosts(ctx, o, logged); err != nil {
		return err
	}
	lines, pairs := o.Lines(), pairLines(o, logged)
	var present, added []int
	for i, pair := range pairs {
		if pair == nil {
			added = append(added, i)
			continue
		}
		if present = append(present, i); v.compareLine(e, lines[i], pair) {
			return nil
		}
	}
	missing := slices.DeleteFunc(logged, func(l *loggedLine) bool {
		return l.matched || l.visit.serviceType != o.ServiceType
	})
	if len(added) == 0 {
		if e.setPresent(); len(missing) > 0 {
			e.note(fmt.Sprintf("the log also has the line %q for this order", missing[0].WorkType))
		}
		return nil
	}
	if len(missing) > 0 && !v.confirmed(confirmSameOrder) {
		// The file lacks a line item that is on the log. Either the item's description was changed, or the export
		// contains only items that were added later.
		status := Suspicious
		if len(present) > 0 || missing[0].Cost != "" && missing[0].Cost == lines[added[0]].Cost {
			status = Changed
		}
		e.setConflict(status, hintSameOrder, "order %.40q has the line %q on the log, but %q in this file",
			o.OrderNo, missing[0].WorkType, lines[added[0]].WorkType)
	}
	if e.Status.Signs() && len(present) > 0 {
		v.splitOrder(index, e, present, added)
	}
	return nil
}

// pairLines returns the matching logged line, if any, for each line of an order. Exact matches are paired first, so
// that merely reordering similar lines is not reported as a change.
func pairLines(o *importer.Order, logged []*loggedLine) []*loggedLine {
	lines := o.Lines()
	pairs := make([]*loggedLine, len(lines))
	for _, matches := range []func(*loggedLine, importer.Line) bool{
		func(l *loggedLine, line importer.Line) bool {
			return l.sameWork(line) && l.difference(line, o.ServiceType) == ""
		},
		(*loggedLine).sameWork,
		// This matches a line whose text is unchanged but is now mapped to a different work code.
		func(l *loggedLine, line importer.Line) bool { return l.ID == line.ID },
	} {
		for i, line := range lines {
			for _, l := range logged {
				if pairs[i] == nil && !l.matched && matches(l, line) {
					pairs[i], l.matched = l, true
				}
			}
		}
	}
	return pairs
}

// compareLine marks an order as changed if a line or its mileage differs from the log. It returns true in that case.
func (v *vehiclePlanner) compareLine(e *Entry, line importer.Line, logged *loggedLine) (changed bool) {
	d := e.Draft
	switch r := v.readings[logged.visit.reading]; {
	case r == nil:
	case r.hasMileageOf(d) || v.correctedTo(r, d):
		e.Logged = r.LoggedReading
	case !v.confirmed(confirmSameTime):
		e.setChangedMileage(r)
		e.Reason.Hint = "to leave the log as it is, add --confirm " + confirmKeepLogged
		return true
	}
	switch difference := logged.difference(line, d.Order.ServiceType); {
	case difference != "":
		e.setConflict(Changed, hintKeepLogged, "%q in order %.40q has %s",
			line.WorkType, d.Order.OrderNo, difference)
		return true
	case line.Cost != "" && logged.commitment == "", line.Hours100 >= 0 && logged.Hours100 < 0:
		e.note("the order was logged without this cost or these hours, and they cannot be added")
	case line.Cost != "" && logged.Cost == "":
		e.Notes = append(e.Notes, Reason{
			Code: WarnCostUnchecked, Text: "the cost could not be compared with the log, because its opening is unavailable",
		})
	}
	return false
}

// splitOrder moves the lines of e that are already logged to a new entry.
func (v *vehiclePlanner) splitOrder(index int, e *Entry, present, added []int) {
	lines := e.Draft.Order.Lines()
	part := func(indexes []int) Entry {
		p := *e
		p.Lines = nil
		var selected []importer.Line
		for _, i := range indexes {
			p.Lines, selected = append(p.Lines, e.Lines[i]), append(selected, lines[i])
		}
		p.Draft.Order = e.Draft.Order.With(selected)
		return p
	}
	logged := part(present)
	logged.Notes = nil
	logged.setPresent()
	v.plan.add(logged, v.plan.entries[index].vehicle)
	*e = part(added)
	// Similar lines get their IDs in file order, so a new line that is inserted above a logged line takes over that
	// line's ID. Give the visit an ID that is not yet on the log.
	for _, line := range lines {
		if v.visitIDs[e.Draft.Order.ID] {
			e.Draft.Order.ID = line.ID
		}
	}
}

// checkOrderNumber flags an order if its number is already in use with a different completion time.
func (v *vehiclePlanner) checkOrderNumber(e *Entry, completed moment) {
	if v.confirmed(confirmSameOrder) {
		return
	}
	o := e.Draft.Order
	swapped, swappable := completed.swapped()
	conflicts := func(other moment) bool {
		return !other.matches(completed) &&
			(other.Sub(completed.Time).Abs() <= numberReuse || swappable && other.matches(swapped))
	}
	for _, visit := range v.visits[normaliseNumber(o.OrderNo)] {
		if conflicts(visit.completed) {
			e.setConflict(Changed, hintSameOrder,
				"order %.40q of %s is on the log as completed at %s, but this file says %s",
				o.OrderNo, v.vin, record.FormatTime(visit.completed.Time), o.EventTime)
			return
		}
	}
	if slices.ContainsFunc(v.completions[o.OrderNo], conflicts) {
		e.setConflict(Rejected, hintSameOrder,
			"order %.40q of %s has different completion times in this file", o.OrderNo, v.vin)
	}
}

// openCosts fills in the amounts of logged lines, from local openings or else from the node.
func (v *vehiclePlanner) openCosts(ctx context.Context, o *importer.Order, logged []*loggedLine) error {
	if !slices.ContainsFunc(o.Lines(), func(l importer.Line) bool { return l.Cost != "" }) {
		return nil
	}
	if v.costs == nil {
		var err error
		if v.costs, err = v.localCosts(v.vin); err != nil {
			return err
		}
	}
	for _, l := range logged {
		if l.commitment != "" && v.costs[l.commitment] == "" && !v.costsFetched {
			v.costsFetched = true
			// If the request fails, compareLine warns about each cost that it cannot compare.
			openings, _ := v.Log.Openings(ctx, record.VehicleSubject(string(v.vin)), importer.CostField)
			addCosts(v.costs, openings)
		}
		l.Cost = v.costs[l.commitment]
	}
	return nil
}

// localCosts returns a map from each of a vehicle's cost commitments to its locally stored amount.
func (c *Config) localCosts(vin record.VIN) (map[string]string, error) {
	costs := map[string]string{}
	if c.Openings == nil {
		return costs, nil
	}
	openings, err := c.Openings(vin)
	addCosts(costs, openings)
	return costs, err
}

func addCosts(costs map[string]string, openings []record.Opening) {
	for _, o := range openings {
		if o.Field == importer.CostField && o.Fits() {
			costs[o.Commitment] = o.Value
		}
	}
}

// checkHiddenTotal warns if the cost of an order's last line equals the sum of the other lines. That line may be a
// total whose label the importer does not recognise. This is only a warning, because the match could be a
// coincidence.
func checkHiddenTotal(e *Entry) {
	var sum, last int64
	lines := e.Draft.Order.Lines()
	for _, line := range lines {
		amount, _, _ := strings.Cut(strings.Replace(line.Cost, ".", "", 1), " ")
		sum += last
		last, _ = strconv.ParseInt(amount, 10, 64) // 0 for a line without a cost
	}
	if n := len(lines); n > 2 && last != 0 && last == sum {
		e.suspect(Reason{
			Code: WarnPossibleTotal, Hint: "if it is a subtotal, remove the row",
			Text: fmt.Sprintf("the cost of %q in line %d equals the sum of the other lines", lines[n-1].WorkType, e.Lines[n-1]),
		})
	}
}
