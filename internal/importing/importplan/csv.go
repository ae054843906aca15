package importplan

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"
)

var csvHeader = []string{
	"line", "status", "vehicle", "event_time", "value", "unit", "order_no", "work_type", "cost", "code", "reason",
}

// WriteCSV writes the plan with one row for each row of the file. The rows of a work order are written together.
func (p *Plan) WriteCSV(w io.Writer) error {
	out := csv.NewWriter(w)
	out.Write(csvHeader) // out.Error reports a failed write
	for e := range p.Entries(0) {
		d, value := e.Draft, ""
		if d.Unit != "" {
			value = strconv.FormatInt(d.Value, 10)
		}
		for i, line := range e.Lines {
			var order, work, cost string
			if d.Order != nil {
				l := d.Order.Lines()[i]
				order, work, cost = d.Order.OrderNo, l.WorkType, l.Cost
			}
			out.Write([]string{
				strconv.Itoa(line), e.Status.String(), string(d.VIN), d.EventTime, value, d.Unit,
				asText(order), work, asText(cost), asText(e.Reason.Code), asText(e.Reason.Text),
			})
		}
	}
	out.Flush()
	return out.Error()
}

// asText prevents a spreadsheet from evaluating a cell as a formula.
func asText(cell string) string {
	if cell != "" && strings.ContainsAny(cell[:1], "=+-@\t\r") {
		return "'" + cell
	}
	return cell
}
