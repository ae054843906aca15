package peers

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// Checkpoints are skipped only on a busy log, and never for a follower with waiting clients. The latest checkpoint
// is always sent.
func TestHeadsAreAnnounced(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		apart   time.Duration
		awaited bool
		want    int64
	}{{"quiet", 30 * time.Millisecond, false, 102}, {"busy", 4 * time.Millisecond, false, busyStreak + 10}, {"awaited", 4 * time.Millisecond, true, 102}} {
		synctest.Test(t, func(t *testing.T) {
			var a announcer
			var newest, has, sent atomic.Int64
			if c.awaited {
				a.await()
			}
			for range 102 {
				newest.Add(1)
				a.published(func() { has.Store(newest.Load()); sent.Add(1) })
				time.Sleep(c.apart)
			}
			time.Sleep(headPause)
			if has.Load() != 102 || sent.Load() != c.want {
				t.Errorf("%s: the follower has checkpoint %d of 102, and received %d checkpoints, want %d", c.name, has.Load(), sent.Load(), c.want)
			}
		})
	}
}
