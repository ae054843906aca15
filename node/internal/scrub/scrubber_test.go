package scrub

import (
	"testing"
	"time"
)

// Pauses shrink as the data grows, so that a joining node still finishes a pass in one period.
func TestScrubKeepsPaceWithTheLog(t *testing.T) {
	for used, want := range map[uint64]time.Duration{0: 24 * time.Hour, 1 << 20: 6 * time.Hour, 1 << 30: 24 * time.Hour / 4096} {
		s := New(Config{Period: 24 * time.Hour, UsedBytes: func() uint64 { return used }})
		if got := s.pauseAfter(scrubBytes); got != want {
			t.Errorf("with %d bytes of data, the pause after %d bytes is %s, want %s", used, scrubBytes, got, want)
		}
	}
}
