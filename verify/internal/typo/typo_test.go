package typo

import (
	"slices"
	"testing"

	"github.com/milepost-log/milepost/record"
)

func TestCandidates(t *testing.T) {
	all := Candidates(307_400, "KMT")
	for kind, value := range map[string]int64{
		Transposed: 370_400, UnitMixed: 307_400, ExtraDigit: 30_740, MissingDigit: 1_307_400, WrongDigit: 207_400,
	} {
		if !slices.ContainsFunc(all, func(c Candidate) bool { return c.Kind == kind && c.Value == value }) {
			t.Errorf("no %s candidate %d", kind, value)
		}
	}
	for _, c := range all {
		if leadingZero := c.Value < 10_000; leadingZero || c.Value > record.MaxOdometer {
			t.Errorf("impossible candidate %+v", c)
		}
	}
}
