package recording

import (
	"cmp"
	"maps"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// fields declares the fields of a form, and converts their input into values for records. It derives each field's
// control, limits and choices from the definition of the record type.
type fields struct {
	spec    form.Spec
	values  url.Values
	errs    form.Errors
	initial map[string]string       // values of an empty form, by field name
	shown   map[string]i18n.Message // overrides a field's text on the review page; a zero message hides the field

	contact []string // the customer's details, which must not reach the log
	public  bool     // true for an official notice, whose text may include a helpline number
}

// message returns the form's own catalogue message for a field, falling back to the message that all forms share.
func (f *fields) message(name string) i18n.Message {
	if id := "field." + f.spec.Name + "." + name; i18n.Has(id) {
		return i18n.M(id)
	}
	return i18n.M("field." + name)
}

// input declares a field and returns its text as a single line.
func (f *fields) input(field form.Field) string {
	if field.Label.IsZero() {
		field.Label = f.message(field.Name)
	}
	if help := f.message(field.Name + ".help"); i18n.Has(help.ID) {
		field.Help = help
	}
	if !field.Required && !field.Inline {
		field.Label = i18n.M("record.optional", "label", field.Label)
	}
	field.Value = cmp.Or(f.initial[field.Name], field.Value)
	f.spec.Fields = append(f.spec.Fields, field)
	typed := strings.Join(strings.Fields(f.values.Get(field.Name)), " ")
	if field.Kind == form.Date {
		return scalar.NormaliseDay(typed)
	}
	return typed
}

// codes returns one form option per code, with a translated label.
func codes(values ...string) (options []form.Option) {
	for _, value := range values {
		label := i18n.M("code." + value)
		switch {
		case i18n.Has(label.ID):
		case i18n.Has("document.kind." + value):
			label = i18n.M("document.kind." + value)
		case locale.Has("fuel." + value):
			label = i18n.Shared("fuel." + value)
		default:
			label = vehicles.Capitalised(vehicles.CodeLabel("component", value))
		}
		options = append(options, form.Option{Value: value, Label: label})
	}
	return options
}

var noChoice = form.Option{Label: i18n.M("case.choose")}

// choose declares a single-choice field and returns the chosen value.
func (f *fields) choose(name string, required bool, options []form.Option) string {
	return f.input(form.Field{
		Name: name, Kind: form.Select, Required: required, Options: append([]form.Option{noChoice}, options...),
	})
}

// code declares a single-choice field whose options are the given codes.
func (f *fields) code(name string, values ...string) jcs.Value {
	return jcs.Text(f.choose(name, true, codes(values...)))
}

// tick declares a group of checkboxes, and returns the chosen values in the order of the options.
func (f *fields) tick(name string, required bool, options []form.Option) (chosen []string) {
	f.input(form.Field{Name: name, Kind: form.Checkboxes, Required: required, Options: options})
	if len(options) == 0 {
		f.note("none", i18n.M("record.nothing_to_choose"))
	}
	for _, option := range options {
		if slices.Contains(f.values[name], option.Value) {
			chosen = append(chosen, option.Value)
		}
	}
	return chosen
}

// note shows a statement above the fields.
func (f *fields) note(tone string, text i18n.Message) {
	f.spec.Facts = append(f.spec.Facts, form.Fact{Tone: tone, Text: text})
}

func fieldOf(schema record.Object, name string) record.Field {
	return schema[slices.IndexFunc(schema, func(field record.Field) bool { return field.Name == name })]
}

// object declares a form field for each named field of a schema. Fields left empty are absent from the result.
func (f *fields) object(schema record.Object, names ...string) jcs.Value {
	object := jcs.Make()
	for _, name := range names {
		object = object.With(name, f.value(fieldOf(schema, name)))
	}
	return object
}

// value declares the form field for one record field and returns its value.
func (f *fields) value(definition record.Field) jcs.Value {
	return f.parse(definition.Name, definition, f.input(controlFor(definition)))
}

// rows declares a table of inputs with three fields in each row. It returns one object for each row that is not
// empty.
func (f *fields) rows(schema record.Object, names ...string) (rows []jcs.Value) {
	const maxRows = 64
	count := 1
	for count < maxRows && f.values.Has(names[0]+strconv.Itoa(count)) {
		count++
	}
	if f.values.Has("more") && count < maxRows {
		count++
	}
	f.spec.AddRow = i18n.M("record.add_row")
	for i := range count {
		row, missing := jcs.Make(), form.Errors{}
		for _, name := range names {
			definition := fieldOf(schema, name)
			control := controlFor(definition)
			control.Name, control.Label, control.Inline, control.Required = name+strconv.Itoa(i), f.message(name), true, false
			control.Help = i18n.Message{}
			if control.Kind == form.TextArea {
				control.Kind = form.Text
			}
			typed := f.input(control)
			if typed == "" && !definition.Optional {
				missing[control.Name] = i18n.M("form.required")
			}
			row = row.With(name, f.parse(control.Name, definition, typed))
		}
		if len(row.Obj) > 0 {
			maps.Copy(f.errs, missing)
			rows = append(rows, row)
		}
	}
	return rows
}

// maxLine is the longest text for a single-line input. Fields that allow longer text get a multi-line input.
const maxLine = 120

func controlFor(definition record.Field) form.Field {
	control := form.Field{Name: definition.Name, Kind: form.Text, Required: !definition.Optional}
	switch kind := definition.Kind.(type) {
	case record.Enum:
		control.Kind, control.Options = form.Select, append([]form.Option{noChoice}, codes(kind...)...)
	case record.YesNo:
		control.Kind, control.Options = form.Select, append([]form.Option{noChoice}, codes("yes", "no")...)
	case record.Form:
		if kind.Format == "date" {
			control.Kind = form.Date
		}
	case record.Text:
		if kind.Max > maxLine {
			control.Kind, control.Help = form.TextArea, i18n.M("case.permanent")
		}
	}
	return control
}

// parse converts the input of the named control. It returns the zero Value for empty input.
func (f *fields) parse(name string, definition record.Field, typed string) jcs.Value {
	if typed == "" {
		return jcs.Value{}
	}
	value, err := definition.Value(typed)
	problem := i18n.M("record.error.invalid")
	switch kind := definition.Kind.(type) {
	case record.Whole:
		value, problem = parseNumber(definition.Name, kind, typed)
		err = nil
	case record.Text:
		problem = i18n.M("case.too_long", "limit", kind.Max)
		check := privacy.CheckIdentifier
		if kind.Max >= maxLine {
			check = privacy.Check
		}
		if personal := check(typed, f.contact...); !personal.IsZero() && !f.public {
			f.errs[name] = personal
		}
	case record.List:
		value, err = jcs.Texts(strings.FieldsFunc(typed, func(r rune) bool { return strings.ContainsRune(" ,;", r) })), nil
	}
	if err != nil || definition.Check(value) != nil {
		f.errs[name] = problem
	}
	return value
}

// decimalPlaces gives the number of decimal places for fields that records store as scaled integers. For example,
// users enter volts and the record stores millivolts.
var decimalPlaces = map[string]int{
	"battery_12v_mv": 3, "soh_100": 2, "quantity_100": 2, "hours_100": 2, "odometer_effect_permille": 1,
}

// parseNumber parses a number, returning the zero Value for malformed input. It also returns a message that
// describes the permitted range.
func parseNumber(name string, kind record.Whole, typed string) (jcs.Value, i18n.Message) {
	places := decimalPlaces[name]
	scale := int64(math.Pow10(places))
	problem := i18n.M("record.error.number",
		"min", strconv.FormatInt(kind.Min/scale, 10), "max", strconv.FormatInt(kind.Max/scale, 10))
	if d, ok := scalar.ParseDistance(typed); kind.Max == record.MaxOdometer && ok {
		return jcs.Number(d.In("KMT")), problem
	}
	number, ok := scalar.ParseDecimal(typed, places)
	if !ok {
		return jcs.Value{}, problem
	}
	return jcs.Number(number), problem
}

// unlessEmpty returns the zero Value if v is an empty string, list or object, so that the field is omitted from the
// record. Otherwise it returns v.
func unlessEmpty(v jcs.Value) jcs.Value {
	if len(v.Str)+len(v.List)+len(v.Obj) == 0 {
		return jcs.Value{}
	}
	return v
}
