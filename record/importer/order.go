package importer

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Order is a work order: one workshop visit with its line items. The ID field and the fields from WorkType to Cost
// describe the first line item.
type Order struct {
	ID             string // UUIDv7, the same in every run
	EventTime      string // completion time, with offset
	FrozenTime     string // see Draft.FrozenTime
	EventPrecision string // date, minute or second
	OpenedAt       string // opening time, with offset; "" if not given
	OrderNo        string
	ServiceType    string // maintenance, repair, ...
	WorkType       string // code for the kind of work
	Pay            string // customer, warranty, campaign, internal
	OpCode         string // "" if not given
	PartNo         string // "" if not given
	Hours100       int64  // hundredths of an hour; -1 if not given
	// Cost is an amount such as "567.00 USD" or "-25.00 USD", and may be empty. The log stores only a commitment to
	// it.
	Cost string
	More []Line // the remaining lines
}

// Line is one line item of a work order. It comes from one row of the file.
type Line struct {
	ID       string // record ID for the whole visit, used only if this is the visit's first line
	WorkType string
	Pay      string
	OpCode   string
	PartNo   string
	Hours100 int64
	Cost     string
}

// Lines returns all lines of the order.
func (o *Order) Lines() []Line {
	return append([]Line{{o.ID, o.WorkType, o.Pay, o.OpCode, o.PartNo, o.Hours100, o.Cost}}, o.More...)
}

// With returns a copy of the order with the given lines. There must be at least one.
func (o *Order) With(lines []Line) *Order {
	w, l := *o, lines[0]
	w.ID, w.WorkType, w.Pay, w.OpCode, w.PartNo, w.Hours100, w.Cost, w.More = l.ID, l.WorkType, l.Pay, l.OpCode, l.PartNo, l.Hours100, l.Cost, lines[1:]
	return &w
}

// CostField is the field name used in commitments to costs.
const CostField = "cost"

var (
	codeForm     = regexp.MustCompile(`^[a-z][a-z0-9_]{0,31}$`)
	currencyForm = regexp.MustCompile(`^[A-Z]{3}$`)
)

// maxHours100 is the limit for one line of a service.visit, in hundredths of an hour.
const maxHours100 = 100_000_00

// VisitRecord is like Visit, for a visit with a single line item.
func (d Draft) VisitRecord(reading, cost string) record.Draft {
	return d.Visit(reading, []string{cost})
}

// Visit returns the draft of the visit. The argument reading is the leaf hash of the reading taken on arrival. The
// costs slice holds each line's cost commitment, or "" for a line without a cost. The caller sets Author, Origin,
// Captured and Actor.
func (d Draft) Visit(reading string, costs []string) record.Draft {
	o := d.Order
	add := func(fields []jcs.Field, name, value string) []jcs.Field {
		if value != "" {
			fields = append(fields, jcs.Field{Name: name, Value: jcs.Text(value)})
		}
		return fields
	}
	var lines []jcs.Value
	for i, l := range o.Lines() {
		line := []jcs.Field{{Name: "pay", Value: jcs.Text(l.Pay)}, {Name: "work_type", Value: jcs.Text(l.WorkType)}}
		line = add(line, "op_code", l.OpCode)
		if i < len(costs) {
			line = add(line, CostField, costs[i])
		}
		if l.Hours100 >= 0 {
			line = append(line, jcs.Field{Name: "hours_100", Value: jcs.Number(l.Hours100)})
		}
		if l.PartNo != "" {
			part := jcs.Make(jcs.Field{Name: "no", Value: jcs.Text(l.PartNo)},
				jcs.Field{Name: "quantity_100", Value: jcs.Number(100)})
			line = append(line, jcs.Field{Name: "parts", Value: jcs.Array(part)})
		}
		lines = append(lines, jcs.Make(line...))
	}
	body := add([]jcs.Field{
		{Name: "lines", Value: jcs.Array(lines...)}, {Name: "odometer_work", Value: jcs.Boolean(false)}, {Name: "order_no",
			Value: jcs.Text(o.OrderNo)},
		{Name: "reading_in", Value: jcs.Text(reading)}, {Name: "service_type", Value: jcs.Text(o.ServiceType)},
	}, "opened_at", o.OpenedAt)
	return record.Draft{
		Body: jcs.Make(body...), EventTime: o.EventTime, ID: o.ID, Precision: o.EventPrecision,
		Subjects: []string{record.VehicleSubject(string(d.VIN))}, Type: rectype.ServiceVisit,
	}
}

// stableID is StableID for a visit. It hashes
//
//	SHA-256("milepost/import-visit-id@v1\n" || author || "\n" || VIN || "\n" ||
//	        event time || "\n" || lineKey || occurrence)
//
// where lineKey consists of the cells order_no, work_type, op_code and part_no, each followed by "\n". Cost and
// hours are left out, so that adding them to the mapping later does not change the ID.
func (o *Order) stableID(author string, vin record.VIN, lineKey string, seen map[[16]byte]int32) string {
	at := cmp.Or(o.FrozenTime, o.EventTime)
	seed := "milepost/import-visit-id@v1\n" + author + "\n" + string(vin) + "\n" + at + "\n" + lineKey
	sum := sha256.Sum256([]byte(seed))
	key := [16]byte(sum[:16])
	seen[key]++
	h := sha256.Sum256([]byte(seed + strconv.Itoa(int(seen[key]))))
	var ms int64
	if t, err := record.ParseTime(at); err == nil {
		ms = t.UnixMilli()
	}
	return record.FormatUUID(record.UUIDv7(ms, [16]byte(h[:16])))
}

// order adds the work order line to a row whose reading has been parsed. On error it also returns the name of the
// invalid field.
func (r *Reader) order(row *Row, cell func(field string) string, cells []string) (field string, err error) {
	d := &row.Draft
	o := &Order{
		EventTime: d.EventTime, FrozenTime: d.FrozenTime, EventPrecision: d.EventPrecision,
		OrderNo: cell(FieldOrder), OpCode: cell(FieldOpCode), PartNo: cell(FieldPart), Hours100: -1,
	}
	// Assign the ID before validating, so that correcting this line later does not change the IDs of other lines.
	lineKey := cell(FieldOrder) + "\n" + cell(FieldWorkType) + "\n" + cell(FieldOpCode) + "\n" + cell(FieldPart) + "\n"
	o.ID = o.stableID(r.options.Author, d.VIN, lineKey, r.seen)
	for _, step := range []struct {
		field string
		do    func() error
	}{
		{FieldOrder, func() error { return checkIdentifier(o.OrderNo) }},
		{FieldPart, func() error { return checkIdentifier(o.PartNo) }},
		{FieldServiceType, func() error { return r.word(FieldServiceType, &o.ServiceType)(cell(FieldServiceType)) }},
		{FieldPay, func() error { return r.word(FieldPay, &o.Pay)(cell(FieldPay)) }},
		{FieldWorkType, func() error { return r.workType(cell(FieldWorkType), &o.WorkType) }},
		{FieldOpened, func() error { return r.opened(row, o, cell(FieldOpened)) }},
		{FieldHours, func() (err error) {
			if h := cell(FieldHours); h != "" {
				if o.Hours100, err = r.numbers.hours(h); err == nil && (o.Hours100 < 0 || o.Hours100 > maxHours100) {
					err = fmt.Errorf("%.40q is not a valid number of hours", h)
				}
			}
			return err
		}},
		{FieldCost, func() (err error) { o.Cost, err = r.sum(cells); return err }},
		{FieldCurrency, func() error {
			if o.Cost == "" {
				return nil
			}
			currency := ""
			if err := r.word(FieldCurrency, &currency)(cell(FieldCurrency)); err != nil {
				return err
			}
			o.Cost += " " + currency
			return r.signals.checkCurrency(cells, currency)
		}},
	} {
		if err := step.do(); err != nil {
			return step.field, err
		}
	}
	d.Order = o
	return "", r.checkVisit(*d)
}

// checkVisit validates a visit against its record type, which catches control characters and excessive length.
func (r *Reader) checkVisit(d Draft) error {
	v := d.Visit(strings.Repeat("0", 64), nil)
	v.Author, v.Captured, v.Origin = r.options.Author, "2000-01-01T00:00:00Z", "import.example/"+strings.Repeat("0", 40)
	_, err := v.Text()
	return err
}

// opened sets the time at which the work order was opened. The odometer reading gets the same time, because it was
// taken when the vehicle arrived.
func (r *Reader) opened(row *Row, o *Order, cell string) error {
	if cell == "" {
		return nil
	}
	m, err := parseMoment(cell, &r.dates, r.options.Zone)
	if err != nil {
		return err
	}
	if m.note != "" {
		row.Notes = append(row.Notes, m.note)
	}
	o.OpenedAt = m.text
	row.Draft.EventTime, row.Draft.FrozenTime, row.Draft.EventPrecision = m.text, m.frozen, m.precision
	return nil
}

// workType converts a work description to a code. It uses the code from the mapping if there is one, and otherwise
// derives a code from the text.
func (r *Reader) workType(cell string, to *string) error {
	if c, ok := r.mapping.Words[FieldWorkType][strings.ToLower(cell)]; ok {
		*to = c
		return nil
	}
	if cell == "" {
		return errors.New("the description of the work is missing")
	}
	if err := checkIdentifier(cell); err != nil {
		return err
	}
	code, ok := workCode(cell)
	if !ok {
		return fmt.Errorf("%.40q is not plain text in Latin letters: map it with work_type.WORD=code", cell)
	}
	*to = code
	return nil
}

// markup matches HTML tags, HTML entities and terminal escape sequences.
var markup = regexp.MustCompile(`<[A-Za-z/][^>]*>|&#?[A-Za-z0-9]+;|\x1b`)

// workCode derives a code from a description. A code must start with a letter, so "30K service" gets a prefix. A
// code has at most 32 characters, so a long description is truncated and a hash is appended to keep it distinct.
// Later imports recognise a line by this code, so the derivation must never change.
func workCode(description string) (code string, ok bool) {
	const maxLength, hashBytes = 32, 3
	if code, ok = record.TypedCode(description); ok {
		return code, true
	}
	untranslatable := func(r rune) bool {
		if r < utf8.RuneSelf {
			return false
		}
		_, ok := record.TypedCode("a" + string(r))
		return !ok
	}
	if code == "" || markup.MatchString(description) || strings.ContainsFunc(description, untranslatable) {
		return "", false
	}
	if hasDigit(code[:1]) {
		code = "work_" + code
	}
	if len(code) > maxLength {
		sum := sha256.Sum256([]byte(code))
		code = fmt.Sprintf("%s_%x", strings.TrimRight(code[:maxLength-1-2*hashBytes], "_"), sum[:hashBytes])
	}
	return code, true
}

// spreadsheetDamage matches a long number in scientific notation, and error values such as #REF!.
var spreadsheetDamage = regexp.MustCompile(`^([0-9]([.,][0-9]+)?[Ee]\+[0-9]+|#N/A|#[A-Z/0]+[!?]|#FORMULA.*|###+)$`)

// checkIdentifier rejects text that a spreadsheet has put in place of the real value.
func checkIdentifier(cell string) error {
	if spreadsheetDamage.MatchString(cell) {
		return fmt.Errorf("a spreadsheet has replaced the value with %.40q: export the column as text", cell)
	}
	return nil
}

// sum adds up the cost columns. It returns "" if all are empty.
func (r *Reader) sum(cells []string) (string, error) {
	total, found := int64(0), false
	for _, at := range r.columns[FieldCost] {
		if strings.Trim(cells[at], "-–— $€£") == "" { // accounting formats show zero as a dash
			continue
		}
		n, err := r.numbers.amount(cleanText(cells[at]))
		if err != nil {
			return "", err
		}
		total, found = total+n, true
	}
	if !found {
		return "", nil
	}
	return scalar.FormatHundredths(total), nil
}
