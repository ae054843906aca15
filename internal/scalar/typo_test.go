package scalar

import (
	"slices"
	"testing"
)

func TestTypos(t *testing.T) {
	all := Typos(307_400, "KMT")
	for kind, value := range map[string]int64{
		Transposed: 370_400, UnitMixed: 307_400, ExtraDigit: 30_740, MissingDigit: 1_307_400, WrongDigit: 207_400,
	} {
		if !slices.ContainsFunc(all, func(c Typo) bool { return c.Kind == kind && c.Value == value }) {
			t.Errorf("no %s candidate %d", kind, value)
		}
	}
	for _, c := range all {
		if leadingZero := c.Value < 10_000; leadingZero || c.Value > MaxOdometer {
			t.Errorf("impossible candidate %+v", c)
		}
	}
}
