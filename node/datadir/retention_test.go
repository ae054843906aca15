package datadir

import (
	"testing"
	"time"
)

// The next backup is due one interval after the newest, even after a restart or a backward clock jump.
func TestNextKept(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		newest, want time.Duration // age of the newest backup, and the expected delay
	}{
		"just made":           {0, 24 * time.Hour},
		"an hour ago":         {time.Hour, 23 * time.Hour},
		"overdue":             {72 * time.Hour, 0},
		"dated in the future": {-400 * 24 * time.Hour, 24 * time.Hour},
	} {
		if got := NextKept([]Kept{{Made: now.Add(-c.newest)}}, 24*time.Hour, now); got != c.want {
			t.Errorf("%s: due in %s, want %s", name, got, c.want)
		}
	}
	if got := NextKept(nil, time.Hour, now); got != 0 {
		t.Errorf("the first backup is due in %s", got)
	}
}
