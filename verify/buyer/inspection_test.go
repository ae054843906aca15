package buyer_test

import (
	"slices"
	"testing"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// A failed inspection stays an alert until an inspection body, or the garage that failed the car, passes it.
func TestOnlyATesterClearsAFailedInspection(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		failedBy, passedBy string
		alert              bool
	}{{"tester", "seller", true}, {"tester", "tester", false}, {"garage", "tester", false}, {"garage", "garage", false}} {
		s := newScenario(t, c.failedBy+" 30 inspection.result/1 passed=false; "+c.passedBy+" 2 inspection.result/1 passed=true", 0)
		r := s.history.Report()
		for i, e := range r.Results {
			r.Results[i].Author = &verify.Member{Name: e.Record.Author, Kinds: []string{"DLR"}}
			if e.Record.Author == "tester" {
				r.Results[i].Author.Kinds = []string{"PTI"}
			}
		}
		a := buyer.Of(r, s.question)
		alert := slices.ContainsFunc(a.Beside, func(b buyer.Beside) bool { return b.Code == "inspection_failed" })
		if alert != c.alert || contains(t, a, "inspection_failed.advice") != c.alert {
			t.Errorf("%+v: got %v, %q", c, a.Beside, a.Do)
		}
		checkLanguages(t, r, a)
	}
}
