package batch

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestOneWrongPeerDoesNotBlockTheLeader(t *testing.T) {
	if err := CompareClocks([]time.Duration{time.Second, 24 * time.Hour}); err != nil {
		t.Error(err)
	}
}

func TestResultIsCachedUntilTheTermOrClockChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var skew time.Duration
		queries := 0
		offsets := func(context.Context) []time.Duration {
			queries++
			return []time.Duration{-skew, -skew}
		}
		now := func() time.Time { return time.Now().Add(skew) }
		c := NewClockChecker(now, offsets, func() int { return 2 }, func(error) {}, func(fn func()) bool { go fn(); return true })
		for _, step := range []struct {
			term    uint64
			skew    time.Duration
			queries int
		}{{1, 0, 1}, {1, 0, 1}, {2, 0, 2}, {2, time.Hour, 3}, {2, 0, 4}} {
			skew = step.skew
			if err := c.Check(t.Context(), step.term); (err != nil) != (skew != 0) || queries != step.queries {
				t.Errorf("%+v: %v after %d queries", step, err, queries)
			}
		}
	})
}

// A check without enough agreeing clocks fails, is not remembered, and does not replace an earlier result.
func TestTooFewClocksAgree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var others []time.Duration
		c := NewClockChecker(time.Now, func(context.Context) []time.Duration { return others }, func() int { return 2 },
			func(err error) { t.Error(err) }, func(fn func()) bool { go fn(); return true })
		for _, step := range []struct {
			term   uint64
			others []time.Duration
			passes bool
		}{
			{1, nil, false},
			{1, []time.Duration{-23 * time.Minute, time.Hour}, false},
			{1, []time.Duration{3 * time.Minute}, true},
			{1, nil, true},
			{1, nil, true},
			{2, nil, false},
		} {
			others = step.others
			if err := c.Check(t.Context(), step.term); (err == nil) != step.passes {
				t.Errorf("%+v: %v", step, err)
			}
			synctest.Wait() // a check may continue in the background
			time.Sleep(clockEvery)
		}
	})
}
