// Package jcs reads and writes the canonical JSON that milepost signs. This is RFC 8785 (JCS), restricted to
// integers within ±(2^53-1), ASCII field names, and text without control or bidirectional characters.
//
// Append reproduces any input that Parse accepts, byte for byte. The package has no state and does no I/O.
package jcs

import (
	"slices"
	"sort"
	"strconv"
	"strings"
)

// Kind is the kind of a JSON value.
type Kind byte

// The kinds of value. There is no null: unused fields are omitted.
const (
	Bool Kind = iota + 1
	Int
	String
	List
	Object
)

func (k Kind) String() string {
	return [...]string{"nothing", "true or false", "an integer", "text", "a list", "an object"}[k]
}

// MaxInt is the largest integer that JSON carries exactly: 2^53-1.
const MaxInt = 1<<53 - 1

// Value is a JSON value. The zero Value represents an absent value.
type Value struct {
	Kind Kind
	Int  int64   // the value of an Int, or 0 or 1 for a Bool
	Str  string  // the value of a String
	List []Value // the elements of a List
	Obj  []Field // the fields of an Object, sorted by name and without duplicates
}

// Field is one field of an object.
type Field struct {
	Name  string
	Value Value
}

// Get returns the named field of an object, or the zero Value.
func (v Value) Get(name string) Value {
	among := v.Obj
	if len(among) > 16 {
		// A linear scan is faster for small objects, because most field names differ in length and so compare
		// quickly.
		i := sort.Search(len(among), func(i int) bool { return v.Obj[i].Name >= name })
		among = among[i:min(i+1, len(among))]
	}
	for i := range among {
		if among[i].Name == name {
			return among[i].Value
		}
	}
	return Value{}
}

// Has reports whether an object has the named field.
func (v Value) Has(name string) bool { return v.Get(name).Kind != 0 }

// Text returns a text value.
func Text(s string) Value { return Value{Kind: String, Str: s} }

// Number returns an integer value.
func Number(n int64) Value { return Value{Kind: Int, Int: n} }

// Boolean returns true or false.
func Boolean(b bool) Value {
	v := Value{Kind: Bool}
	if b {
		v.Int = 1
	}
	return v
}

// Array returns a list.
func Array(vs ...Value) Value { return Value{Kind: List, List: vs} }

// Texts returns a list of texts.
func Texts(ss []string) Value {
	v := Value{Kind: List}
	for _, s := range ss {
		v.List = append(v.List, Text(s))
	}
	return v
}

// Make returns an object with the given fields, omitting absent values.
func Make(fields ...Field) Value {
	v := Value{Kind: Object, Obj: slices.Grow([]Field(nil), len(fields))}
	for _, f := range fields {
		if f.Value.Kind != 0 {
			v.Obj = append(v.Obj, f)
		}
	}
	slices.SortFunc(v.Obj, func(a, b Field) int { return strings.Compare(a.Name, b.Name) })
	return v
}

// With returns a copy of the object with the named field set to f.
func (v Value) With(name string, f Value) Value {
	fields := []Field{{name, f}}
	for _, o := range v.Obj {
		if o.Name != name {
			fields = append(fields, o)
		}
	}
	return Make(fields...)
}

// Strings returns the texts of a list.
func (v Value) Strings() []string {
	var ss []string
	for _, e := range v.List {
		ss = append(ss, e.Str)
	}
	return ss
}

// Append writes the value in canonical form.
func (v Value) Append(b []byte) []byte {
	switch v.Kind {
	case Bool:
		return strconv.AppendBool(b, v.Int == 1)
	case Int:
		return strconv.AppendInt(b, v.Int, 10)
	case String:
		return appendText(b, v.Str)
	case List:
		b = append(b, '[')
		for i, e := range v.List {
			if i > 0 {
				b = append(b, ',')
			}
			b = e.Append(b)
		}
		return append(b, ']')
	case Object:
		b = append(b, '{')
		for i, f := range v.Obj {
			if i > 0 {
				b = append(b, ',')
			}
			b = append(appendText(b, f.Name), ':')
			b = f.Value.Append(b)
		}
		return append(b, '}')
	}
	panic("jcs: a value without a kind")
}

// escapes maps each byte that needs escaping to the character that follows the backslash.
var escapes = [256]byte{'"': '"', '\\': '\\', '\n': 'n'}

func appendText(b []byte, s string) []byte {
	b = append(b, '"')
	start := 0
	for i := 0; i < len(s); i++ {
		if e := escapes[s[i]]; e != 0 {
			b = append(append(b, s[start:i]...), '\\', e)
			start = i + 1
		}
	}
	return append(append(b, s[start:]...), '"')
}

// Bytes returns the canonical form.
func (v Value) Bytes() []byte { return v.Append(nil) }
