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
		c := NewClockChecker(now, offsets, func(error) {}, func(fn func()) bool { go fn(); return true })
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
