//go:build !js

package record

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/jcs"
)

// Typed normalises a body entered by a user or workshop system: km becomes KMT, "42,010" becomes 42010, 31/01/2026
// becomes 2026-01-31, and VINs become upper case. Ambiguous values are left unchanged, so validation rejects them.
func (t *Type) Typed(body jcs.Value) jcs.Value { return normalise(t.Body, body) }

func normalise(kind Kind, v jcs.Value) jcs.Value {
	switch k := kind.(type) {
	case Object:
		if v.Kind != jcs.Object {
			return v
		}
		for _, f := range k {
			if v.Has(f.Name) {
				v = v.With(f.Name, normalise(f.Kind, v.Get(f.Name)))
			}
		}
		for _, f := range k {
			if w, ok := f.Kind.(Whole); !ok || f.Name != "value" || !w.isMileage() {
				continue
			}
			if d, _ := scalar.ParseDistance(v.Get(f.Name).Str); d.Unit != "" && (!v.Has("unit") || v.Get("unit").Str == d.Unit) {
				v = v.With(f.Name, jcs.Number(d.Value)).With("unit", jcs.Text(d.Unit))
			}
		}
		return v
	case List:
		if v.Kind != jcs.List {
			return v
		}
		list := make([]jcs.Value, len(v.List))
		for i := range v.List {
			list[i] = normalise(k.Of, v.List[i])
		}
		return jcs.Array(list...)
	case OrAll:
		if v.Str != All {
			return normalise(k.Of, v)
		}
		return v
	}
	if v.Kind != jcs.String || kind.check(v, "") == nil {
		return v
	}
	for _, as := range typedAs(kind, strings.TrimSpace(v.Str)) {
		if kind.check(as, "") == nil {
			return as
		}
	}
	return v
}

// typedAs lists the possible interpretations of s for a field of the given kind.
func typedAs(kind Kind, s string) []jcs.Value {
	switch k := kind.(type) {
	case Enum:
		low := strings.ToLower(s)
		all := []jcs.Value{jcs.Text(scalar.Unit(s)), jcs.Text(strings.NewReplacer(" ", "_", "-", "_").Replace(low))}
		for _, code := range k {
			if strings.EqualFold(code, s) {
				all = append(all, jcs.Text(code))
			}
		}
		return all
	case Whole:
		n, ok := scalar.ParseWhole(s)
		if ok && (k.isMileage() || !strings.ContainsAny(s, ".,")) { // only in a mileage is 1.250 unambiguous
			return []jcs.Value{jcs.Number(n)}
		}
	case YesNo:
		if yes, ok := map[string]bool{"yes": true, "true": true, "no": false, "false": false}[strings.ToLower(s)]; ok {
			return []jcs.Value{jcs.Boolean(yes)}
		}
	case Ref:
		return []jcs.Value{jcs.Text(strings.ToLower(s))}
	case Form:
		if k.Pattern == dayForm.Pattern {
			return []jcs.Value{jcs.Text(scalar.NormaliseDay(s))}
		}
		if k.Pattern == vinForm.Pattern {
			subject, _ := TypedVehicle(s)
			return []jcs.Value{jcs.Text(strings.TrimPrefix(subject, VehicleSubject("")))}
		}
		if k.Pattern == codeForm.String() {
			if c, ok := TypedCode(s); ok {
				return []jcs.Value{jcs.Text(c)}
			}
			return nil
		}
		return []jcs.Value{jcs.Text(s), jcs.Text(strings.ToUpper(s)), jcs.Text(strings.ToLower(s))}
	}
	return nil
}

// Value parses user input for a body field: plain text, yes or no, a comma-separated list of texts, or JSON.
func (t *Type) Value(field, text string) (jcs.Value, error) {
	if f := t.Field(field); f != nil {
		v, err := f.Value(text)
		if err != nil {
			return v, fault.New(fault.Code(err), "body."+field, err.Error())
		}
		return v, nil
	}
	return jcs.Value{}, badField("body."+field, "unknown field; valid fields are %s", t.Body.names())
}

// Value parses user input for the field without validating it. See Type.Value and Type.Typed.
func (f Field) Value(text string) (jcs.Value, error) {
	v, err := f.read(text)
	if err != nil {
		return v, err
	}
	return normalise(f.Kind, v), nil
}

func (f Field) read(text string) (jcs.Value, error) {
	kind := f.Kind
	if o, ok := kind.(OrAll); ok && text != All {
		kind = o.Of
	}
	switch k := kind.(type) {
	case YesNo:
		if v := normalise(k, jcs.Text(text)); v.Kind != jcs.String {
			return v, nil
		}
		return jcs.Read([]byte(text))
	case List:
		if plain(k.Of) && !strings.HasPrefix(text, "[") {
			return jcs.Texts(strings.Split(text, ",")), jcs.CheckText(text)
		}
		return jcs.Read([]byte(text))
	case Whole:
		v, err := jcs.Read([]byte(text))
		if err != nil {
			if v = normalise(k, jcs.Text(text)); v.Kind != jcs.String {
				return v, nil
			}
			if d, _ := scalar.ParseDistance(text); d.Unit != "" && k.isMileage() {
				return jcs.Text(text), nil // Type.Typed compares the suffix with the unit field
			}
			err = fault.New("json_form", "", fmt.Sprintf("%.40q is not a whole number", text))
		}
		return v, err
	case Object, Map, OneOf, anyObject:
		return jcs.Read([]byte(text))
	}
	return jcs.Text(text), jcs.CheckText(text)
}

// plain reports whether values of the kind are text.
func plain(k Kind) bool {
	switch k.(type) {
	case YesNo, List, Whole, Object, Map, OneOf, OrAll, anyObject:
		return false
	}
	return true
}
