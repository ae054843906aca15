package casework

import (
	"net/url"
	"testing"
)

func TestSignedTextExcludesContactDetails(t *testing.T) {
	for typed, refused := range map[string]struct{ description, identifier bool }{
		"odile@mail.example":   {true, true},
		"06 39 98\n12 34":      {true, false},
		"It shows 148,900 km.": {false, false},
	} {
		in := newInput(Request{}, url.Values{"reasons": {typed}, "part": {typed}})
		if _, errs := in.reasons(); (errs != nil) != refused.description {
			t.Errorf("%q as reasons gives %v", typed, errs)
		}
		if _, errs := in.identifier("part"); (errs != nil) != refused.identifier {
			t.Errorf("%q as a part number gives %v", typed, errs)
		}
	}
}
