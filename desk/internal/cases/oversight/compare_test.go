package oversight

import (
	"math"
	"testing"
)

func TestIntervalsAreExact(t *testing.T) {
	for share, want := range map[Share][2]float64{
		{0, 10}:   {0, 1 - math.Pow(0.025, 0.1)},
		{10, 10}:  {math.Pow(0.025, 0.1), 1},
		{1, 2}:    {1 - math.Sqrt(0.975), math.Sqrt(0.975)},
		{5, 10}:   {0.18709, 0.81291},
		{10, 100}: {0.04900, 0.17622},
	} {
		if low, high := share.Interval(); math.Abs(low-want[0]) > 1e-5 || math.Abs(high-want[1]) > 1e-5 {
			t.Errorf("%+v: got %.5f to %.5f, want %.5f", share, low, high, want)
		}
	}
}

func TestMembersAreComparedWithTheirOwnKind(t *testing.T) {
	tally := Tally{
		"dealer a": {Recorded: 1000, Backdated: 2}, "dealer b": {Recorded: 100, Backdated: 30}, "dealer c": {Recorded: 2, Backdated: 2},
		"station a": {Recorded: 100, Backdated: 90}, "station b": {Recorded: 100, Backdated: 88},
		"maker": {Recorded: 50, Backdated: 50}, "idle": {Held: 1},
	}
	ranking := tally.Compare(Backdated, func(member string) string { return member[:1] })
	if first := ranking[0]; len(ranking) != 6 || first.Member != "dealer b" || first.Peers != (Share{4, 1002}) {
		t.Fatalf("the ranking is %+v", ranking)
	}
	for i, c := range ranking {
		if c.StandsOut != (i == 0) {
			t.Errorf("rank %d is %+v", i+1, c)
		}
	}
}
