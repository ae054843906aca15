package receipt

import (
	"strings"
	"testing"
)

func TestCompare(t *testing.T) {
	// A report's hash is its first word, and its other words are facts.
	report := func(text string) *Report {
		words := strings.Fields(text)
		r := &Report{hash: words[0], Member: "seller"}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			if r.Facts = append(r.Facts, Fact{name, value}); name == "member" {
				r.Member = value
			}
		}
		return r
	}
	const first = "h1 action=parts.placed subject=order/1 document=P-1 document_id=A revision=1"
	for other, want := range map[string]Relation{
		first: Identical,
		"h2 document=P-1 document_id=A revision=2 previous=h1":  Consecutive,
		"h3 document=P-1 document_id=A revision=3 previous=h2":  Distant,
		"h2 document=P-1 document_id=A revision=2 previous=hX":  Conflict,
		"h2 document=P-1 document_id=A revision=1":              Conflict,
		"h2 document=P-1 document_id=B revision=4":              Conflict,
		"h2 action=parts.placed subject=order/1":                Conflict,
		"h2 action=parts.shipped subject=order/1":               Unrelated,
		"h2 document=P-2 document_id=B revision=1":              Unrelated,
		"h2 document=P-1 document_id=B revision=1 member=other": Unrelated,
	} {
		if got, swapped := Compare(report(first), report(other)), Compare(report(other), report(first)); got != want || swapped != want {
			t.Errorf("%s: got %s and %s, want %s", other, got, swapped, want)
		}
	}
}
