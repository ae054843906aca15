package importer

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
)

// parse fills in the row's draft or error.
func (r *Reader) parse(row *orderRow, source table.Row) {
	reject := func(code, field string, err error) {
		where := fmt.Sprintf("line %d", row.Line)
		if name := r.mapping.Columns[field]; name != "" {
			where += fmt.Sprintf(", column %.60q", name)
		}
		text := err.Error()
		if code != "import_row" && source.Width > r.table.Width && !r.table.Workbook {
			text += "; an unquoted delimiter may have shifted the cells"
			row.completed = ""
		}
		row.Err = fault.New(code, where, text).WithHint(fault.Hint(err))
		row.Draft = Draft{}
	}
	if source.Err == nil && !slices.Contains(r.options.Confirm, confirmColumns) {
		source.Err = r.shifts.check(source)
	}
	if source.Err != nil {
		reject("import_row", "", source.Err)
		return
	}
	cells := source.Cells
	if field, ok := r.garbledField(cells); ok {
		reject("import_encoding", field, errors.New("a character was damaged by a wrong encoding: retype it"))
		return
	}
	cell := func(field string) string { return cleanText(r.cell(cells, field)) }
	note := func(s string) {
		if s != "" {
			row.Notes = append(row.Notes, s)
		}
	}
	d := &row.Draft
	for _, step := range []struct {
		code, field string
		do          func(cell string) error
	}{
		{"import_vehicle", FieldVehicle, func(cell string) (err error) {
			remark := ""
			d.VIN, remark, err = r.vehicles.vehicle(cell)
			if err != nil {
				return err
			}
			note(remark)
			return r.signals.checkVIN(cells, d.VIN)
		}},
		// These fields are parsed before the time and value, because they can show that the row is not a reading.
		{"import_word", FieldPurpose, r.word(FieldPurpose, &d.Purpose)},
		{"import_word", FieldResult, r.word(FieldResult, &d.Result)},
		{"import_word", FieldSource, r.word(FieldSource, &d.Source)},
		{"import_time", FieldEventTime, func(cell string) error {
			m, err := parseMoment(cell, &r.dates, r.options.Zone)
			d.EventTime, d.FrozenTime, d.EventPrecision = m.text, m.frozen, m.precision
			row.completed = m.text
			note(m.note)
			return err
		}},
		{"import_word", FieldUnit, r.whenRead(d, r.word(FieldUnit, &d.Unit))},
		{"import_word", FieldUnit, r.whenRead(d, func(string) error { return r.signals.checkUnit(cells, d.Unit) })},
		{"import_word", FieldPrecision, r.whenRead(d, r.word(FieldPrecision, &d.Precision))},
		{"import_value", FieldValue, r.whenRead(d, func(cell string) (err error) {
			remark := ""
			if d.Value, remark, err = r.numbers.mileage(cell, d.Unit, &r.dates); err == nil {
				note(remark)
				err = d.checkSentinel(r.options.Confirm)
			}
			return err
		})},
	} {
		if err := step.do(cell(step.field)); err != nil {
			reject(step.code, step.field, err)
			return
		}
	}
	for name := range strings.SplitSeq(r.cell(cells, FieldAttach), ";") {
		if name = table.Trim(name); name != "" {
			d.Files = append(d.Files, name)
		}
	}
	if r.mapping.orders() {
		if field, err := r.order(&row.Row, cell, cells); err != nil {
			reject("import_order", field, err)
			return
		}
		// Always use occurrence 1, so that orders with the same arrival time and mileage share one reading.
		d.ID = StableID(r.options.Author, *d, 1)
		return
	}
	key := d.key(r.options.Author)
	r.seen[key]++
	d.ID = StableID(r.options.Author, *d, int(r.seen[key]))
}

// whenRead wraps a parsing step so that it runs only if the row states that the odometer was read.
func (r *Reader) whenRead(d *Draft, step func(string) error) func(string) error {
	return func(cell string) error {
		if d.Result != "read" {
			return nil
		}
		return step(cell)
	}
}

// word returns a parsing step that sets an enumerated field. The value comes from the field's column, from a
// constant in the mapping, or from the default.
func (r *Reader) word(field string, to *string) func(string) error {
	return func(cell string) error {
		if !r.hasColumn(field) {
			if *to = r.mapping.Constants[field]; *to == "" {
				*to = defaults[field]
				if field == FieldPurpose && r.mapping.orders() {
					*to = "service_in"
				}
			}
			return nil
		}
		if why := r.mapping.Refuse[field][strings.ToLower(cell)]; why != "" {
			return errors.New(why)
		}
		c, ok := r.mapping.code(field, cell)
		if !ok {
			known := strings.Join(codes[field], ", ")
			if field == FieldCurrency {
				known = "codes such as EUR"
			}
			return fmt.Errorf("%.40q is not recognised; valid values are %s", cell, known)
		}
		*to = c
		return nil
	}
}
