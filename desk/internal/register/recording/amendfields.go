package recording

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// retainedFields hold commitments to off-log values, or state how far an entry was checked. The form for amendments
// does not offer them.
var retainedFields = []string{"claim", "mark", "from", "to", "cost", "trust"}

// amended declares a prefilled field for each value of an entry that can be amended, and returns the new body.
func (f *fields) amended(latest *record.Record) jcs.Value {
	if rectype.IsReading(latest.Type) {
		if !latest.Body.Has("value") {
			return latest.Body
		}
		return f.amendedMileage(latest.Body, true)
	}
	schema := slices.DeleteFunc(slices.Clone(latest.Def.Body), func(field record.Field) bool {
		return !effective.Amendable(latest.Type, field)
	})
	return f.amendedObject(schema, latest.Body, location{})
}

// location identifies an object within a body.
type location struct {
	prefix string       // of the names of its form fields
	label  i18n.Message // precedes the labels of its fields; zero for the body itself
	listed bool         // the object is an item of a list
}

func (l location) within(label i18n.Message) i18n.Message {
	if l.label.IsZero() {
		return label
	}
	return i18n.M("entry.field_of", "item", l.label, "field", label)
}

func (f *fields) amendedObject(schema record.Object, object jcs.Value, at location) jcs.Value {
	result := object
	if result.Kind == 0 {
		result = jcs.Make()
	}
	for _, field := range schema {
		was, name, label := object.Get(field.Name), at.prefix+field.Name, f.message(field.Name)
		list, _ := field.Kind.(record.List)
		items, isList := list.Of.(record.Object)
		inner, isObject := field.Kind.(record.Object)
		switch {
		case field.Name == "reading":
			result = result.With(field.Name, f.amendedMileage(was, false))
		case slices.Contains(retainedFields, field.Name) || !i18n.Has(label.ID) || at.listed && was.Kind == 0:
		case isList:
			result = result.With(field.Name, f.amendedList(items, was, name, at.within(label)))
		case isObject:
			nested := location{prefix: name + "_", label: at.within(label)}
			result = result.With(field.Name, unlessEmpty(f.amendedObject(inner, was, nested)))
		default:
			result = result.With(field.Name, f.amendedValue(field, was, name, at.within(label)))
		}
	}
	return result
}

// amendedList lets the user change or remove each item of a list.
func (f *fields) amendedList(schema record.Object, list jcs.Value, name string, label i18n.Message) jcs.Value {
	var items []jcs.Value
	for i, item := range list.List {
		at := location{
			prefix: name + strconv.Itoa(i) + "_", listed: true, label: i18n.M("entry.item", "list", label, "number", i+1),
		}
		item = f.amendedObject(schema, item, at)
		f.spec.Fields = append(f.spec.Fields, form.Field{
			Name: at.prefix + "remove", Kind: form.Checkboxes, Label: at.label,
			Options: []form.Option{{Value: "yes", Label: i18n.M("entry.remove_item")}},
		})
		if f.values.Get(at.prefix+"remove") == "" {
			items = append(items, item)
		}
	}
	return unlessEmpty(jcs.Array(items...))
}

// amendedValue declares the field for one value. Input that is unchanged is not checked again.
func (f *fields) amendedValue(field record.Field, was jcs.Value, name string, label i18n.Message) jcs.Value {
	control := controlFor(field)
	control.Name, control.Label, control.Value = name, label, typedForm(field.Name, was)
	control.Required = control.Required && was.Kind != 0
	typed := f.input(control)
	if typed == strings.Join(strings.Fields(control.Value), " ") {
		f.shown[name] = i18n.Message{}
		return was
	}
	describe := func(text string) i18n.Message {
		if text == "" {
			return i18n.M("entry.empty")
		}
		return describeInput(control, text, []string{text})
	}
	f.shown[name] = change(describe(control.Value), describe(typed))
	return f.parse(name, field, typed)
}

// amendedMileage declares the fields for the value and unit of a reading, which may be absent.
func (f *fields) amendedMileage(was jcs.Value, required bool) jcs.Value {
	wasUnit := cmp.Or(was.Get("unit").Str, "KMT")
	typed := f.input(form.Field{Name: "km", Kind: form.Mileage, Required: required, Value: typedForm("km", was.Get("value"))})
	unit := f.input(form.Field{Name: "unit", Kind: form.Select, Options: codes("KMT", "SMI"), Required: true, Value: wasUnit})
	before := i18n.M("entry.empty")
	if was.Has("value") {
		before = i18n.Distance(was.Get("value").Int, wasUnit)
	}
	f.shown["km"], f.shown["unit"] = i18n.Message{}, i18n.Message{}
	if typed == "" {
		if was.Has("value") {
			f.shown["km"] = change(before, i18n.M("entry.empty"))
		}
		return jcs.Value{}
	}
	parse := form.ParseMileage
	if required {
		parse = form.ParseReading
	}
	value, unit, ok := parse(typed, unit)
	if !ok {
		f.errs["km"] = i18n.M("case.invalid_mileage")
		return was
	}
	if !was.Has("value") || value != was.Get("value").Int || unit != wasUnit {
		f.shown["km"] = change(before, i18n.Distance(value, unit))
	}
	if !was.Has("value") {
		was = jcs.Make().With("precision", jcs.Text("exact"))
	}
	return was.With("value", jcs.Number(value)).With("unit", jcs.Text(unit))
}

// typedForm returns a value as a user would type or choose it. It is the inverse of fields.parse.
func typedForm(name string, v jcs.Value) string {
	switch v.Kind {
	case jcs.Bool:
		return []string{"no", "yes"}[v.Int]
	case jcs.Int:
		return strconv.FormatFloat(float64(v.Int)/math.Pow10(decimalPlaces[name]), 'f', -1, 64)
	case jcs.List:
		return strings.Join(v.Strings(), ", ")
	}
	return v.Str
}

func change(before, after i18n.Message) i18n.Message {
	return i18n.M("entry.change", "before", before, "after", after)
}
