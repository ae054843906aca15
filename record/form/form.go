package form

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Fields reads FIELD=VALUE arguments into a body.
func Fields(def *record.Type, body jcs.Value, args []string) (jcs.Value, error) {
	for _, a := range args {
		name, text, ok := strings.Cut(a, "=")
		if !ok {
			return body, fault.New("usage", a, "a field is given as NAME=VALUE")
		}
		v, err := def.Value(name, text)
		if err != nil {
			return body, Hint(def, err)
		}
		body = body.With(name, v)
	}
	return def.Typed(body), nil
}

// Hint adds the field's meaning and accepted values to a validation error.
func Hint(def *record.Type, err error) error {
	p := Locate(def, Where(err))
	if p == nil || fault.Hint(err) != "" {
		return err
	}
	var e *fault.Error
	errors.As(err, &e)
	hint := fmt.Sprintf("%s: %s; expected %s", p.Name(), p.Field.Means, p.Field.Words())
	if IsReading(p.Field) {
		hint += ", or the word " + Newest
	}
	return e.WithHint(hint)
}

// Where returns the field path of an error.
func Where(err error) string {
	var e *fault.Error
	if errors.As(err, &e) {
		return e.Where
	}
	return ""
}

// Place is a body field located by its path.
type Place struct {
	path  []string // field names and list indices
	Field record.Field
}

// Locate finds the field at a path such as body.lines[0].pay. If no field has that path, it returns the nearest
// enclosing field. It returns nil for a path outside the body.
func Locate(def *record.Type, where string) *Place {
	rest, ok := strings.CutPrefix(where, "body.")
	if !ok {
		return nil
	}
	var found *Place
	var path []string
	kind := record.Kind(def.Body)
	for _, part := range strings.Split(strings.ReplaceAll(rest, "[", ".["), ".") {
		if number, is := strings.CutPrefix(part, "["); is {
			l, ok := kind.(record.List)
			if !ok {
				return found
			}
			path, kind = append(path, strings.TrimSuffix(number, "]")), l.Of
			continue
		}
		o, _ := kind.(record.Object)
		i := 0
		for i < len(o) && o[i].Name != part {
			i++
		}
		if i == len(o) {
			return found
		}
		path, kind = append(path, part), o[i].Kind
		found = &Place{path: append([]string{}, path...), Field: o[i]}
	}
	return found
}

// Name returns the field's path without the "body." prefix.
func (p *Place) Name() string {
	s := ""
	for _, part := range p.path {
		switch _, err := strconv.Atoi(part); {
		case err == nil:
			s += "[" + part + "]"
		case s == "":
			s = part
		default:
			s += "." + part
		}
	}
	return s
}

// Parts returns a placeholder for a compound field, so that the user can be prompted for each part. The placeholder
// is an empty object, or a list with one empty object. For a simple field, Parts returns the zero Value.
func (p *Place) Parts() jcs.Value {
	switch k := p.Field.Kind.(type) {
	case record.Object:
		return jcs.Make()
	case record.List:
		if _, ok := k.Of.(record.Object); ok && k.Min <= 1 {
			return jcs.Array(jcs.Make())
		}
	}
	return jcs.Value{}
}

// Set returns the body with the field set. The zero Value removes the field.
func (p *Place) Set(v, to jcs.Value) jcs.Value { return SetAt(v, p.path, to) }

// SetAt returns a copy of an object or list with the value at path replaced.
func SetAt(v jcs.Value, path []string, to jcs.Value) jcs.Value {
	if len(path) == 0 {
		return to
	}
	if i, err := strconv.Atoi(path[0]); err == nil {
		list := append([]jcs.Value{}, v.List...)
		list[i] = SetAt(list[i], path[1:], to)
		return jcs.Array(list...)
	}
	return v.With(path[0], SetAt(v.Get(path[0]), path[1:], to))
}

// Newest is a keyword that users can enter instead of a leaf hash, to refer to the vehicle's newest reading.
const Newest = "newest"

// IsReading reports whether a field names a reading.
func IsReading(f record.Field) bool {
	ref, ok := f.Kind.(record.Ref)
	return ok && ref.Type == rectype.OdometerReading
}

// IsWork reports whether a field lists work lines, either completed or claimed.
func IsWork(f record.Field) bool {
	l, ok := f.Kind.(record.List)
	o, is := l.Of.(record.Object)
	return ok && is && slices.ContainsFunc(o, func(f record.Field) bool { return f.Name == "work_type" })
}

// Work parses a line item that a user entered as "WORK" or "WORK: COMPLAINT". It omits the payer if pay is empty.
func Work(text, pay string) (jcs.Value, error) {
	work, complaint, _ := strings.Cut(text, ":")
	code, ok := record.TypedCode(work)
	if !ok {
		return jcs.Value{}, fault.New("field", "work_type", fmt.Sprintf("%q is not a valid work type", work)).WithHint("enter a word such as cooling, then a colon and the complaint")
	}
	line := jcs.Make(jcs.Field{Name: "work_type", Value: jcs.Text(code)})
	if complaint = strings.TrimSpace(complaint); complaint != "" {
		line = line.With("complaint", jcs.Text(complaint))
	}
	if pay != "" {
		line = line.With("pay", jcs.Text(pay))
	}
	return line, nil
}
