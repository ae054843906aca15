package jcs

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
)

// Limits restricts the input that Parse accepts.
type Limits struct {
	Bytes    int  // maximum size of the input
	Depth    int  // maximum nesting depth of lists and objects
	Values   int  // total number of values; 0 for no limit
	Newlines bool // allow line feeds in strings, as needed for the signed notes in proof files
}

// Parse parses exactly one JSON value in canonical form, and rejects trailing data.
func Parse(data []byte, lim Limits) (Value, error) {
	if err := lim.checkSize(len(data)); err != nil {
		return Value{}, err
	}
	return ParseString(string(data), lim)
}

// ParseString is like Parse for a string. Texts in the result share memory with data.
func ParseString(data string, lim Limits) (Value, error) {
	if err := lim.checkSize(len(data)); err != nil {
		return Value{}, err
	}
	p := parser{data: data, newlines: lim.Newlines, left: lim.Values}
	if lim.Values == 0 {
		p.left = len(data) + 1
	}
	v, err := p.value(lim.Depth)
	if err == nil && p.at != len(data) {
		err = p.bad("unexpected data after the value")
	}
	if err != nil {
		return Value{}, err
	}
	// Every node parses every record, so avoid an allocation for records of typical size.
	var scratch [1024]byte
	out := scratch[:0]
	if len(data) > len(scratch) {
		out = make([]byte, 0, len(data))
	}
	if string(v.Append(out)) != data {
		return Value{}, fault.New("json_form", "", "the JSON is not in the canonical form of RFC 8785")
	}
	return v, nil
}

func (lim Limits) checkSize(n int) error {
	if n > lim.Bytes {
		return fault.New("too_large", "", fmt.Sprintf("the JSON has %d bytes, but at most %d are allowed", n, lim.Bytes))
	}
	return nil
}

type parser struct {
	data     string
	at       int
	newlines bool
	left     int // number of further values that the input may contain

	unescaped []byte // buffer that is reused for each string with escapes
}

func (p *parser) bad(why string) error {
	return fault.New("json_form", "", fmt.Sprintf("JSON byte %d: %s", p.at, why)).
		WithHint("records are canonical JSON (RFC 8785): no spaces, sorted unique keys, integers, no null")
}

func (p *parser) peek() byte {
	if p.at < len(p.data) {
		return p.data[p.at]
	}
	return 0
}

func (p *parser) eat(s string) bool {
	if strings.HasPrefix(p.data[p.at:], s) {
		p.at += len(s)
		return true
	}
	return false
}

func (p *parser) value(depth int) (Value, error) {
	// Limit the number of values, because two bytes of hostile input can cost about eighty bytes of memory.
	if p.left--; p.left < 0 {
		return Value{}, p.bad("too many values")
	}
	switch c := p.peek(); {
	case c == '"':
		s, err := p.text()
		return Value{Kind: String, Str: s}, err
	case c == '{' || c == '[':
		if depth == 0 {
			return Value{}, p.bad("nested too deeply")
		}
		if c == '{' {
			return p.object(depth - 1)
		}
		return p.list(depth - 1)
	case c == '-' || c >= '0' && c <= '9':
		return p.integer()
	case p.eat("true"):
		return Boolean(true), nil
	case p.eat("false"):
		return Boolean(false), nil
	case p.eat("null"):
		return Value{}, p.bad("null is not allowed, leave the field out")
	}
	return Value{}, p.bad("a JSON value is expected")
}

func (p *parser) integer() (Value, error) {
	start := p.at
	p.eat("-")
	for c := p.peek(); c >= '0' && c <= '9'; c = p.peek() {
		p.at++
	}
	s := p.data[start:p.at]
	if c := p.peek(); c == '.' || c == 'e' || c == 'E' {
		return Value{}, p.bad("numbers must be integers")
	}
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n > MaxInt || n < -MaxInt || strconv.FormatInt(n, 10) != s {
		return Value{}, p.bad("not a canonical integer within ±(2^53-1)")
	}
	return Number(n), nil
}

func (p *parser) object(depth int) (Value, error) {
	v := Value{Kind: Object}
	p.at++
	if p.eat("}") {
		return v, nil
	}
	fields := make([]Field, 0, 12) // stays on the stack for nearly all objects
	for {
		if p.peek() != '"' {
			return Value{}, p.bad("a field name is expected")
		}
		name, err := p.text()
		if err != nil {
			return Value{}, err
		}
		for i := 0; i < len(name); i++ {
			if name[i] >= 0x80 {
				return Value{}, p.bad("field names must be ASCII")
			}
		}
		if n := len(fields); n > 0 && fields[n-1].Name >= name {
			return Value{}, p.bad(fmt.Sprintf("field %q is out of order or duplicated", name))
		}
		if !p.eat(":") {
			return Value{}, p.bad("a colon is expected")
		}
		f, err := p.value(depth)
		if err != nil {
			return Value{}, err
		}
		fields = append(fields, Field{name, f})
		if p.eat("}") {
			v.Obj = append(make([]Field, 0, len(fields)), fields...)
			return v, nil
		}
		if !p.eat(",") {
			return Value{}, p.bad("a comma or } is expected")
		}
	}
}

func (p *parser) list(depth int) (Value, error) {
	v := Value{Kind: List}
	p.at++
	if p.eat("]") {
		return v, nil
	}
	for {
		e, err := p.value(depth)
		if err != nil {
			return Value{}, err
		}
		v.List = append(v.List, e)
		if p.eat("]") {
			return v, nil
		}
		if !p.eat(",") {
			return Value{}, p.bad("a comma or ] is expected")
		}
	}
}

// text parses a string. Control characters are forbidden, so the only escapes are the quote, the backslash and,
// where allowed, the line feed.
func (p *parser) text() (string, error) {
	p.at++
	out := p.unescaped[:0] // decoded text that precedes data[start]; empty until the first escape
	start := p.at
	for {
		if p.at >= len(p.data) {
			return "", p.bad("unterminated string")
		}
		switch c := p.data[p.at]; {
		case c == '"':
			s := p.data[start:p.at]
			p.at++
			if len(out) > 0 {
				p.unescaped = append(out, s...)
				s = string(p.unescaped)
			}
			return s, nil
		case c == '\\':
			out = append(out, p.data[start:p.at]...)
			p.at++
			switch e := p.peek(); {
			case e == '"' || e == '\\':
				out = append(out, e)
			case e == 'n' && p.newlines:
				out = append(out, '\n')
			default:
				return "", p.bad("unsupported escape sequence")
			}
			p.at++
			start = p.at
		case literal(c):
			// Use local variables so that they stay in registers. This loop processes most of the bytes of a record.
			data, at := p.data, p.at+1
			for at < len(data) && literal(data[at]) {
				at++
			}
			p.at = at
		default:
			r, size := utf8.DecodeRuneInString(p.data[p.at:])
			if r == utf8.RuneError && size < 2 {
				return "", p.bad("not valid UTF-8")
			}
			if Forbidden(r) {
				return "", p.bad(fmt.Sprintf("character U+%04X is not allowed", r))
			}
			p.at += size
		}
	}
}

// literal reports whether a byte needs no escaping or decoding in a string.
func literal(c byte) bool { return c >= 0x20 && c < 0x7f && c != '"' && c != '\\' }

// Forbidden reports whether r is a control or bidirectional character, which text may not contain.
func Forbidden(r rune) bool {
	return r < 0x20 || r >= 0x7f && r <= 0x9f || r >= 0x2028 && r <= 0x202e || r >= 0x2066 && r <= 0x2069
}

// Noncharacter reports whether r is a Unicode noncharacter, such as U+FFFF. RFC 7493 forbids them, but Parse accepts
// them because existing logs contain them.
func Noncharacter(r rune) bool { return r&0xfffe == 0xfffe || r >= 0xfdd0 && r <= 0xfdef }

// CheckText refuses text that Parse would refuse.
func CheckText(s string) error {
	if !utf8.ValidString(s) {
		return fault.New("text_form", "", "the text is not valid UTF-8")
	}
	for _, r := range s {
		if Forbidden(r) {
			return fault.New("text_form", "", fmt.Sprintf("character U+%04X is not allowed", r))
		}
	}
	return nil
}
