package importer

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// pass is the state of one pass over the rows.
type pass struct {
	rows      *table.Rows
	previous  []string // cells of the previous work order row
	continued bool     // the current row took its date from the previous one
	// otherTable is set when the file has a second header with different columns. Every row below that header is
	// rejected with this error.
	otherTable error
	skipped    []skippedRow
}

type skippedRow struct {
	line   int
	reason string
}

func (r *Reader) startPass() error {
	rows, err := r.table.Rows()
	r.pass = pass{rows: rows}
	return err
}

// survey makes the first pass over the file.
func (r *Reader) survey() error {
	r.dates.given, r.dates.thisYear = r.mapping.Dates, time.Now().Year()
	r.dates.epoch = epochColumn.Mentions(r.mapping.Columns[FieldEventTime])
	r.numbers.given = map[string]byte{"comma": ',', "point": '.'}[r.mapping.Decimal]
	if err := r.startPass(); err != nil {
		return err
	}
	for {
		row, err := r.nextData()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if r.belongsToOrder(row) {
			r.orders.expect(r.orderKey(row.Cells))
		}
		if err := r.signals.observe(row); err != nil {
			return err
		}
		if row.Err == nil {
			r.shifts.observe(row)
			r.observeNotation(row)
		}
	}
}

// observeNotation collects evidence of the date order and the decimal mark.
func (r *Reader) observeNotation(row table.Row) {
	for _, field := range []string{FieldEventTime, FieldOpened} {
		if s := r.cell(row.Cells, field); s != "" {
			day, _ := cutClock(scalar.NormaliseTime(cleanText(s)))
			if m := r.dates.observe(day, row.Line); field == FieldEventTime && !m.Certain() {
				r.dates.trend.observe(r.cell(row.Cells, FieldVehicle), m, r.cell(row.Cells, FieldValue))
			}
		}
	}
	for _, field := range []string{FieldValue, FieldHours, FieldCost} {
		for _, i := range r.columns[field] {
			digits, _ := scalar.CutSymbol(row.Cells[i])
			r.numbers.observe(digits, row.Line, field == FieldValue)
		}
	}
	for _, i := range r.unmapped {
		r.numbers.observeUnmapped(row.Cells[i], row.Line)
	}
}

// nextData returns the next row that is not skipped. A short row is padded to the width of the header.
func (r *Reader) nextData() (table.Row, error) {
	for {
		row, err := r.pass.rows.Next()
		if err != nil {
			return row, err
		}
		row.Cells = append(row.Cells, make([]string, max(0, len(r.header)-len(row.Cells)))...)
		reason := r.notData(row)
		if reason == "" && r.mapping.orders() && !r.isStrayText(row) {
			r.fillDown(row.Cells)
		}
		if r.pass.otherTable != nil {
			row.Err = r.pass.otherTable
		}
		if reason == "" && row.Err == nil {
			reason = r.noEvent(row.Cells)
		}
		if reason == "" {
			return row, nil
		}
		r.pass.skipped = append(r.pass.skipped, skippedRow{row.Line, reason})
	}
}

// notData recognises rows that hold no data, such as repeated headers and totals. It returns the reason to skip the
// row, or "" for a data row.
func (r *Reader) notData(row table.Row) string {
	isColumn := func(field string) bool {
		name := r.header[r.columns[field][0]]
		return slices.ContainsFunc(row.Cells, func(cell string) bool { return strings.EqualFold(cell, name) })
	}
	sameName := func(cell, name string) bool {
		return folded(strings.TrimLeft(cell, "#")) == folded(strings.TrimLeft(name, "#"))
	}
	when := r.cell(row.Cells, FieldEventTime)
	dated := hasDigit(when)
	switch {
	case !dated && slices.EqualFunc(row.Cells, r.header, sameName):
		r.pass.otherTable = nil
		return "the row repeats the header"
	case strings.HasPrefix(row.Cells[0], "# ") && table.CountFilled(row.Cells) == 1:
		return "the row is a comment"
	case r.isTotal(row.Cells, when):
		return "the row is a total or subtotal"
	case dated || hasDigit(row.Text):
		return ""
	case row.Line == r.table.Line+1 && row.Err == nil && (when == "" || unitOf(r.cell(row.Cells, FieldValue)) != ""):
		r.signals.unitsRow = r.cell(row.Cells, FieldValue)
		return "the row lists units"
	case when != "" && (isColumn(FieldEventTime) || isColumn(FieldValue)):
		r.pass.otherTable = fmt.Errorf("line %d starts a table with different columns: import it separately", row.Line)
	}
	return ""
}

// totalLabel recognises "Subtotal" and "Total for order 5101", but not the oil "Total Quartz 5W-30".
var totalLabel = table.NewVocabulary(
	"total totals subtotal subtotals sum summe zwischensumme gesamt gesamtsumme gesamtbetrag endsumme endbetrag "+
		"auftragssumme rechnungssumme rechnungsbetrag ubertrag somme totaux totaal subtotaal totale subtotale "+
		"suma soma summa razem celkem итого 合計 小計 合计 小计 due carried brought",
	"sub grand sous order invoice job work repair ro wo page vehicle report running for of no nr net gross amount "+
		"cost costs price parts labour labor incl inc including excl ex excluding vat tax balance forward to pay "+
		"eur usd gbp chf netto brutto auftrag rechnung inkl mwst ht ttc facture commande general generale geral "+
		"ordine fattura factura parziale parcial iva btw")

// isTotal reports whether a row is a total or subtotal.
func (r *Reader) isTotal(cells []string, when string) bool {
	if when != "" && !hasDigit(when[:1]) && totalLabel.Mentions(when) {
		return true
	}
	if work := r.cell(cells, FieldWorkType); work != "" {
		if _, mapped := r.mapping.Words[FieldWorkType][strings.ToLower(work)]; mapped {
			return false
		}
		order := r.cell(cells, FieldOrder)
		if order != "" {
			work = strings.ReplaceAll(work, order, "")
		} else if r.pass.previous != nil {
			work = strings.ReplaceAll(work, r.cell(r.pass.previous, FieldOrder), "")
		}
		return totalLabel.Matches(work) || totalLabel.Mentions(order)
	}
	if hasDigit(when) && !r.mapping.orders() {
		return false // in a dated fuel row, "Total" may be the name of the filling station
	}
	return slices.ContainsFunc(cells, totalLabel.Matches) ||
		totalLabel.Mentions(r.cell(cells, FieldOrder)+" "+r.cell(cells, FieldVehicle))
}

// missingValues lists the lower-case placeholders that data loggers write for a missing value.
var missingValues = []string{"", "-", "--", "null", `\n`, "nan", "na", "n/a", "none", "nil", "unknown", "unavailable"}

// noEvent returns the reason why a well-formed row has nothing to record, or "".
func (r *Reader) noEvent(cells []string) string {
	if r.signals.isCancelled(cells) {
		return "the status column marks the order as cancelled or as a quotation"
	}
	if r.mapping.orders() || !slices.Contains(missingValues, strings.ToLower(r.cell(cells, FieldValue))) {
		return ""
	}
	var source, result string
	if r.word(FieldSource, &source)(r.cell(cells, FieldSource)) == nil && (source == "telematics" || source == "obd") &&
		r.word(FieldResult, &result)(r.cell(cells, FieldResult)) == nil && result == "read" {
		return "the device reported no mileage"
	}
	return ""
}

// mojibake matches a replacement character, or UTF-8 that was decoded as a Western code page, as in RÃ©vision.
var mojibake = regexp.MustCompile("\ufffd|[ÃÂ][\u0080-\u00bf€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ]")

// garbledField returns a field whose text was damaged by a wrong encoding.
func (r *Reader) garbledField(cells []string) (field string, found bool) {
	for _, f := range fields {
		if s := r.cell(cells, f); !isASCII(s) && (!utf8.ValidString(s) || mojibake.MatchString(s)) {
			return f, true
		}
	}
	return "", false
}
