package importer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// Fields of a reading that a mapping can name.
const (
	FieldVehicle   = "vehicle"    // a label, or the VIN itself
	FieldEventTime = "event_time" // when the odometer was read
	FieldValue     = "value"      // the mileage
	FieldUnit      = "unit"       // SMI (mi) or KMT (km)
	FieldResult    = "result"     // read, unreadable, no_odometer
	FieldPurpose   = "purpose"    // inspection, periodic, ...
	FieldSource    = "source"     // document, visual, ...
	FieldPrecision = "precision"  // exact, rounded_10, ...
	FieldAttach    = "attach"     // file names of attachments, separated by semicolons
)

// Fields of a work order. If order_no is mapped, each row is a line item of a service.visit record. The row's
// mileage is then the odometer reading from the vehicle's arrival at the workshop.
const (
	FieldOrder       = "order_no"     // number of the order
	FieldOpened      = "opened_at"    // when the order was opened; event_time is when it was completed
	FieldServiceType = "service_type" // maintenance, repair, ...
	FieldWorkType    = "work_type"    // description of the work, which is converted to a code
	FieldPay         = "pay"          // customer, warranty, campaign, internal
	FieldOpCode      = "op_code"      // code of the operation
	FieldPart        = "part_no"      // part number; the quantity is always one
	FieldHours       = "hours"        // hours worked, at most two decimals
	FieldCost        = "cost"         // amount; columns joined with + are added up
	FieldCurrency    = "currency"     // ISO 4217 code
)

var orderFields = []string{
	FieldOrder, FieldOpened, FieldServiceType, FieldWorkType, FieldPay, FieldOpCode, FieldPart, FieldHours, FieldCost, FieldCurrency,
}

var fields = append([]string{
	FieldVehicle, FieldEventTime, FieldValue, FieldUnit,
	FieldResult, FieldPurpose, FieldSource, FieldPrecision, FieldAttach,
}, orderFields...)

// DateOrder is the order of day, month and year in numeric dates.
type DateOrder string

// Date orders. With DatesYMD, the zero value, the order is inferred from the file.
const (
	DatesYMD       DateOrder = ""
	DatesDMY       DateOrder = "dmy"
	DatesMDY       DateOrder = "mdy"
	DatesYearFirst DateOrder = "ymd" // year first, even if it has two digits
)

// Mapping specifies where each field is found in a file.
type Mapping struct {
	Name      string                       // name of the preset; "" for a user's mapping
	Columns   map[string]string            // maps each field to its column name
	Constants map[string]string            // maps a field to a fixed code that applies to every row
	Words     map[string]map[string]string // for each field, maps lower-case cell text to a code
	Refuse    map[string]map[string]string // for each field, maps lower-case cell text to a rejection reason
	Dates     DateOrder
	Decimal   string // decimal mark, comma or point; "" to infer it from the file
}

// defaults holds the values of fields that are not mapped. The source is "document", because an imported value comes
// from a file and not directly from the odometer.
var defaults = map[string]string{
	FieldResult: "read", FieldPurpose: "periodic", FieldSource: "document", FieldPrecision: "exact",
}

// codes lists the valid values of each enumerated field.
var codes = map[string][]string{
	FieldUnit:   {"KMT", "SMI"},
	FieldResult: {"read", "unreadable", "no_odometer"},
	FieldPurpose: {"delivery", "service_in", "service_out", "inspection", "sale", "purchase", "lease_end",
		"insurance", "warranty_claim", "access_proof", "periodic", "after_replacement"},
	FieldSource:    {"visual", "photo", "obd", "telematics", "document", "estimate"},
	FieldPrecision: {"exact", "rounded_10", "rounded_100", "rounded_1000"},

	FieldServiceType: {"maintenance", "repair", "warranty", "recall", "inspection", "body", "tyres", "other"},
	FieldPay:         {"customer", "warranty", "campaign", "internal"},
}

// code converts the text of a cell to a value of an enumerated field.
func (m *Mapping) code(field, word string) (string, bool) {
	low := strings.ToLower(word)
	if _, ok := m.Words[field][low]; !ok {
		word = strings.TrimRight(word, ".")
		low = strings.ToLower(word)
	}
	if c, ok := m.Words[field][low]; ok {
		return c, true
	}
	if unit := scalar.Unit(word); field == FieldUnit && unit != "" {
		return unit, true
	}
	for _, c := range codes[field] {
		if strings.EqualFold(c, word) {
			return c, true
		}
	}
	if field == FieldCurrency && currencyForm.MatchString(word) {
		return word, true
	}
	return "", false
}

// orders reports whether the rows are lines of work orders.
func (m *Mapping) orders() bool { return m.Columns[FieldOrder] != "" }

const (
	maxSpec      = 4096 // maximum length of a mapping, in bytes
	columnPrefix = "column:"
)

// ParseMapping parses a mapping such as
//
//	vehicle=car,event_time=date,value=odo,unit=mi,dates=dmy,result.ok=read
//
// The text is one line of CSV, so an item that contains a comma is quoted: "value=odo, km". Each item maps a field
// to a column. An enumerated field or the currency can instead be given one code for the whole file; write column:km
// for a column whose name is also a code. Columns can be combined, as in cost=labour+parts and event_time=day+time.
//
// The item field.word=code translates a word in the file. The items dates=dmy, mdy or ymd and decimal=comma or point
// resolve ambiguous notation.
//
// A mapping without event_time and value modifies the preset that matches the header. Errors have the code
// import_mapping.
func ParseMapping(spec string) (*Mapping, error) {
	bad := func(format string, args ...any) (*Mapping, error) {
		return nil, fault.New("import_mapping", "", "the mapping cannot be used: "+fmt.Sprintf(format, args...)).
			WithHint("for example vehicle=car,event_time=date,value=odo,unit=mi")
	}
	if len(spec) > maxSpec {
		return bad("it has more than %d bytes", maxSpec)
	}
	parts, err := table.Split(spec, ',')
	if err != nil {
		return bad("%v", err)
	}
	m := &Mapping{Columns: map[string]string{}, Constants: map[string]string{}, Words: map[string]map[string]string{}}
	for _, part := range parts {
		key, value, ok := strings.Cut(strings.TrimSpace(part), "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		if !ok || value == "" {
			return bad("%.60q is not of the form field=column", part)
		}
		field, word, isWord := strings.Cut(key, ".")
		word = strings.ToLower(strings.TrimSpace(word))
		switch {
		case key == "dates":
			if m.Dates != DatesYMD || !slices.Contains(dateOrders[:], DateOrder(value)) {
				return bad("dates must be given once, as dmy, mdy or ymd")
			}
			m.Dates = DateOrder(value)
		case key == "decimal":
			if m.Decimal != "" || value != "comma" && value != "point" {
				return bad("decimal must be given once, as comma or point")
			}
			m.Decimal = value
		case !slices.Contains(fields, field):
			return bad("%.60q is not a field; the fields are %s", key, strings.Join(fields, ", "))
		case isWord:
			c, known := (&Mapping{}).code(field, value)
			if field == FieldWorkType {
				c, known = value, codeForm.MatchString(value)
			}
			if !known || m.Words[field][word] != "" {
				return bad("%.60q: a word must map to exactly one of %s", part, strings.Join(codes[field], ", "))
			}
			if m.Words[field] == nil {
				m.Words[field] = map[string]string{}
			}
			m.Words[field][word] = c
		case m.Columns[field] != "" || m.Constants[field] != "":
			return bad("%s is given twice", field)
		default:
			if c, isCode := (&Mapping{}).code(field, value); isCode {
				m.Constants[field] = c
			} else {
				m.Columns[field] = strings.TrimPrefix(value, columnPrefix)
			}
		}
	}
	if !m.orders() {
		for _, f := range orderFields {
			if m.Columns[f] != "" || m.Constants[f] != "" {
				return bad("%s is a field of work orders, so order_no must be mapped too", f)
			}
		}
	}
	if m.complete() != (m.Columns[FieldEventTime] != "" || m.Columns[FieldValue] != "") {
		return bad("event_time and value must be mapped together")
	}
	return m, nil
}

// complete reports whether the mapping can be used without a preset.
func (m *Mapping) complete() bool {
	return m.Columns[FieldEventTime] != "" && m.Columns[FieldValue] != ""
}

// over returns a new mapping in which m overrides preset.
func (m *Mapping) over(preset *Mapping) *Mapping {
	sum := &Mapping{
		Name: preset.Name, Dates: preset.Dates, Decimal: preset.Decimal, Refuse: preset.Refuse,
		Columns: map[string]string{}, Constants: map[string]string{}, Words: map[string]map[string]string{},
	}
	if m.Dates != DatesYMD {
		sum.Dates = m.Dates
	}
	if m.Decimal != "" {
		sum.Decimal = m.Decimal
	}
	for _, f := range fields {
		from := preset
		if m.Columns[f] != "" || m.Constants[f] != "" {
			from = m
		}
		sum.Columns[f], sum.Constants[f] = from.Columns[f], from.Constants[f]
		sum.Words[f] = map[string]string{}
		maps.Copy(sum.Words[f], preset.Words[f])
		maps.Copy(sum.Words[f], m.Words[f])
	}
	return sum
}

// locate returns the column indexes of each mapped field.
func (m *Mapping) locate(header []string) (map[string][]int, error) {
	found := map[string][]int{}
	for _, f := range fields {
		name := m.Columns[f]
		if name == "" {
			continue
		}
		at, err := columns(header, name, f == FieldCost || f == FieldEventTime || f == FieldOpened)
		if err != nil {
			return nil, err
		}
		found[f] = at
	}
	return found, nil
}

// columns returns the index of the named column. If several is true, the name may also list multiple columns joined
// with +.
func columns(header []string, name string, several bool) (at []int, err error) {
	i, err := column(header, name)
	if err == nil || !several || !strings.Contains(name, "+") {
		return []int{i}, err
	}
	for _, part := range strings.Split(name, "+") {
		i, err := column(header, strings.TrimSpace(part))
		if err != nil {
			return nil, err
		}
		at = append(at, i)
	}
	return at, nil
}

// column finds a name in the header. It first tries an exact match, then ignores case, and finally ignores
// punctuation too.
func column(header []string, name string) (int, error) {
	alike := func(a, b string) bool { return folded(a) == folded(b) }
	for _, same := range []func(a, b string) bool{func(a, b string) bool { return a == b }, strings.EqualFold, alike} {
		at := -1
		for i, h := range header {
			if !same(h, name) {
				continue
			}
			if at >= 0 {
				return 0, fault.New("import_header", "", fmt.Sprintf("the column %.60q appears twice", name))
			}
			at = i
		}
		if at >= 0 {
			return at, nil
		}
	}
	return 0, fault.New("import_header", "", fmt.Sprintf("there is no column %.60q", name))
}
