package scalar

import (
	"regexp"
	"sync"
)

// pattern is a regular expression that is compiled on first use. Compiling during initialisation would link the
// regexp engine into the browser checker, which reads only distances.
type pattern struct {
	expr     string
	once     sync.Once
	compiled *regexp.Regexp
}

func (p *pattern) regexp() *regexp.Regexp {
	p.once.Do(func() { p.compiled = regexp.MustCompile(p.expr) })
	return p.compiled
}
