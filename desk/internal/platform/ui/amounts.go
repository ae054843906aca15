package ui

import (
	"regexp"
	"strings"
)

// groupedAmount matches a whole amount with one separator, and any currency or sign around it.
var groupedAmount = regexp.MustCompile(`^([^\d.,]*[1-9]\d{0,2})([.,])(\d{3})([^\d.,]*)$`)

// ResolveAmounts rewrites posted amounts such as "1.200", which are ambiguous on their own, if the user's language
// prints thousands that way. ReadForm calls it for the fields that a form lists under the name "money".
func (r *Request) ResolveAmounts(fields ...string) {
	for _, field := range fields {
		for i, typed := range r.PostForm[field] {
			parts := groupedAmount.FindStringSubmatch(typed)
			if parts != nil && strings.Contains(r.Printer.Format(int64(10_000)), parts[2]) {
				r.PostForm[field][i] = parts[1] + parts[3] + parts[4]
			}
		}
	}
}
