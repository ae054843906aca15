package words

import (
	"testing"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/cases"
)

// The catalogue must follow the states that package cases defines, including their English wording.
func TestEveryStateOfACaseIsTranslated(t *testing.T) {
	for _, kind := range []string{"correction", "dispute", "warranty", "order", "return", "recall", "campaign"} {
		for state, want := range cases.Lookup(kind).States {
			status := &cases.Status{Kind: kind, State: state, Words: "untranslated"}
			if got := (Printer{Language: locale.English}).CaseState(status); got != want {
				t.Errorf("%s %s: got %q, want %q", kind, state, got, want)
			}
		}
	}
}
