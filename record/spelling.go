package record

import (
	"strconv"
	"strings"
)

// spelling is a minimal regular expression. It supports only a sequence of greedy ASCII classes, such as
// [a-z0-9_]{1,32}, between ^ and $. It replaces package regexp, whose Unicode tables would make up a fifteenth of
// the WebAssembly verifier's download size.
type spelling struct {
	text  string
	parts []class
}

type class struct {
	of       [128]bool
	min, max int
}

// newSpelling compiles a pattern. It panics on invalid syntax, since all patterns are constants of this package.
func newSpelling(text string) *spelling {
	p := &spelling{text: text}
	rest, ok := strings.CutPrefix(text, "^[")
	for ok && rest != "" {
		of, after, closed := strings.Cut(rest, "]")
		c := class{min: 1, max: 1}
		for i := 0; i < len(of); i++ {
			if i+2 < len(of) && of[i+1] == '-' {
				c.add(of[i], of[i+2])
				i += 2
				continue
			}
			c.add(of[i], of[i])
		}
		if times, more, counted := strings.Cut(after, "}"); counted && after[0] == '{' {
			after = more
			low, high, span := strings.Cut(times[1:], ",")
			if !span {
				high = low
			}
			c.min, _ = strconv.Atoi(low)
			c.max, _ = strconv.Atoi(high)
		}
		p.parts = append(p.parts, c)
		if after == "$" {
			return p
		}
		rest, ok = strings.CutPrefix(after, "[")
		ok = ok && closed
	}
	panic("record: not a pattern: " + text)
}

func (c *class) add(from, to byte) {
	for b := int(from); b <= int(to); b++ {
		c.of[b] = true
	}
}

// String returns the regular expression.
func (p *spelling) String() string { return p.text }

// MatchString reports whether the whole of s matches.
func (p *spelling) MatchString(s string) bool {
	for i := range p.parts {
		c, n := &p.parts[i], 0
		for n < len(s) && n < c.max && s[n] < 128 && c.of[s[n]] {
			n++
		}
		if n < c.min {
			return false
		}
		s = s[n:]
	}
	return s == ""
}
