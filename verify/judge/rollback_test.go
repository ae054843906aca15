package judge

import (
	"slices"
	"testing"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify/cases"
)

// dispute is the ID of the dispute that established a rollback.
const dispute = "d"

func found(i int, value int64) cases.Effect {
	return effect(i, cases.Replaced, cases.Effect{Case: dispute, Value: to(value)})
}

// A decision corrects readings, not the odometer itself. Other readings of the rolled-back odometer, before or after
// the decision, remain consistent.
func TestReadingsAfterRollback(t *testing.T) {
	t.Parallel()
	fallen := []int64{128_000, 148_900, 91_370, 96_820, 102_110, 110_000}
	takenOut := effect(2, cases.Excluded, cases.Effect{Case: dispute, Reason: "not_actual"})
	for name, c := range map[string]struct {
		values  []int64
		effects []cases.Effect
		xs      []int64 // km
		named   []int
		result  string
	}{
		"read again":                {fallen[:5], []cases.Effect{found(2, 148_950), found(3, 154_400)}, []int64{128_000, 148_900, 148_950, 154_400, 159_690}, nil, LogicalAfterCorrection},
		"and again":                 {fallen, []cases.Effect{found(2, 148_950)}, []int64{128_000, 148_900, 148_950, 154_400, 159_690, 167_580}, nil, LogicalAfterCorrection},
		"read before it was found":  {fallen, []cases.Effect{found(4, 159_690)}, []int64{128_000, 148_900, 148_950, 154_400, 159_690, 167_580}, nil, LogicalAfterCorrection},
		"by how much nobody found":  {fallen, []cases.Effect{takenOut}, []int64{128_000, 148_900, 91_370, 154_350, 159_640, 167_530}, nil, LogicalAfterCorrection},
		"of two readings":           {fallen, []cases.Effect{takenOut, effect(3, cases.Excluded, takenOut)}, []int64{128_000, 148_900, 91_370, 96_820, 159_640, 167_530}, nil, LogicalAfterCorrection},
		"the counter was set right": {[]int64{128_000, 148_900, 91_370, 155_000, 160_000}, []cases.Effect{found(2, 148_950)}, []int64{128_000, 148_900, 148_950, 155_000, 160_000}, nil, LogicalAfterCorrection},
		"turned back once more":     {[]int64{128_000, 148_900, 91_370, 96_820, 50_000, 55_000}, []cases.Effect{found(2, 148_950)}, []int64{128_000, 148_900, 148_950, 154_400, 107_580, 112_580}, nil, Illogical},
		"a slip on the new level":   {[]int64{128_000, 148_900, 91_370, 96_820, 10_211, 110_000}, []cases.Effect{found(2, 148_950)}, []int64{128_000, 148_900, 148_950, 154_400, 67_791, 167_580}, []int{4}, Illogical},
		"it was no fall":            {[]int64{128_000, 148_900, 15_000, 155_000}, []cases.Effect{found(2, 150_000)}, []int64{128_000, 148_900, 150_000, 155_000}, nil, LogicalAfterCorrection},
		"of another kind of dispute": {fallen[:5], []cases.Effect{effect(2, cases.Replaced, cases.Effect{Case: "other", Value: to(148_950)}), effect(3, cases.Replaced, cases.Effect{Case: "other", Value: to(154_400)})},
			[]int64{128_000, 148_900, 148_950, 154_400, 102_110}, []int{4}, Illogical},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := rows(series(c.values...)...)
			h.Effects, h.RolledBack = c.effects, []string{dispute}
			j := judged(t, h)
			for i, r := range j.Readings {
				if km(r.X) != c.xs[i] {
					t.Errorf("reading %d is at %d km, want %d", i, km(r.X), c.xs[i])
				}
			}
			if n, _ := named(j); j.Result != c.result || !slices.Equal(n, c.named) {
				t.Errorf("%s, named %v, want %s, %v\n%s", j.Result, n, c.result, c.named, j.JSON())
			}
		})
	}
}

// No reading is singled out if a new odometer is read before its replacement is recorded, or if the times within one
// visit are approximate.
func TestNobodyIsNamedAtAReplacement(t *testing.T) {
	t.Parallel()
	old := []row{{day: 0, value: 60_000}, {day: 300, value: 80_000, author: "inspector"}, {day: 600, value: 100_000}}
	before := row{day: 700, at: "09:00", value: 105_000, author: "garage"}
	after := row{day: 700, at: "17:00", value: 5, author: "garage", purpose: "after_replacement"}
	next := row{day: 800, value: 3_000, author: "inspector"}
	at := func(hour string, of int64) row { return row{day: 700, at: hour, value: of, author: "inspector"} }
	for name, c := range map[string]struct {
		more    []row
		changes []happening
		atLeast int64
		reasons []string
	}{
		"not recorded":                                {[]row{after}, nil, 100_000, []string{"02"}},
		"not recorded, and read again":                {[]row{after, next}, nil, 102_995, []string{"02"}},
		"not recorded, two of one day":                {[]row{before, after}, nil, 105_000, []string{"02"}},
		"not recorded, three of one day":              {[]row{before, after, at("12:00", 7)}, nil, 105_002, []string{"02"}},
		"replaced twice":                              {[]row{after, next, {day: 900, value: 10, purpose: "after_replacement"}, {day: 999, value: 2_010}}, nil, 104_995, []string{"02"}},
		"recorded":                                    {[]row{before, after, next}, []happening{{rectype.OdometerReplaced, 700, 3, 4, 0, "garage"}}, 107_995, []string{"02"}},
		"recorded, the old one unread":                {[]row{after, at("18:00", 155)}, []happening{{rectype.OdometerReplaced, 700, -1, 3, 0, "garage"}}, 100_150, []string{"02"}},
		"recorded, the new one read before it was in": {[]row{before, after, at("08:00", 7)}, []happening{{rectype.OdometerReplaced, 700, 3, 4, 0, "garage"}}, 105_002, []string{"02"}},
		"the new one goes on where the old one ended": {[]row{{day: 700, value: 105_000, purpose: "after_replacement"}}, nil, 105_000, []string{"00"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j := judged(t, with(rows(append(slices.Clone(old), c.more...)...), c.changes...))
			if n, listed := named(j); len(n)+len(listed) > 0 || km(j.AtLeast) != c.atLeast || !slices.Equal(j.Reasons, c.reasons) {
				t.Errorf("named %v, listed %v, at least %d km, want %d\n%s", n, listed, km(j.AtLeast), c.atLeast, j.JSON())
			}
		})
	}
}
