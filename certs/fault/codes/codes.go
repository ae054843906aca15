// Package codes is the catalogue of error and warning codes, with the meaning, remedy, exit statuses and HTTP
// status of each. Code that only creates errors, such as a verifier, needs only package fault.
package codes

import "slices"

// Code describes an error code. Its text is Markdown, with links relative to docs/.
type Code struct {
	Name  string
	Exits []int // possible exit statuses of a command that fails with this code
	HTTP  int   // HTTP response status; 0 means 422
	Means string
	Do    string // remedy; if empty, Section.Do applies
}

// Section is a group of codes.
type Section struct {
	Title string
	Says  string // optional introduction
	Do    string // optional default remedy
	Codes []Code
}

// Sections returns all error codes. See Warnings for warning codes.
func Sections() []Section { return slices.Clone(sections) }

var byName = func() map[string]Code {
	all := map[string]Code{}
	for _, s := range append(Sections(), warnings) {
		for _, c := range s.Codes {
			if c.Do == "" {
				c.Do = s.Do
			}
			all[c.Name] = c
		}
	}
	return all
}()

// Find looks up a code by name. A code without a remedy inherits its section's default.
func Find(name string) (Code, bool) {
	c, ok := byName[name]
	return c, ok
}
