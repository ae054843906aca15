package readmodel

import (
	"testing"
	"time"
)

func TestPollsSlowDownOnlyWhileTheDeskIsQuiet(t *testing.T) {
	m := New(Config{})
	want := func(when string, pause time.Duration) {
		t.Helper()
		if got := m.pause(); got != pause {
			t.Errorf("%s, the pause is %v, want %v", when, got, pause)
		}
	}
	m.activeAt = time.Now().Add(-time.Hour)
	want("after a quiet hour", quietInterval)
	m.setBehind(true)
	want("during an outage", pollInterval)
	m.setBehind(false)
	m.Wake()
	want("after a user's action", pollInterval)
}
