package backoff

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"
)

var (
	errBusy = errors.New("busy")
	now     = time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
)

func TestPausesDoubleWithJitter(t *testing.T) {
	policy := Policy{First: time.Minute, Max: 10 * time.Minute}
	for failures, minutes := range map[int]time.Duration{1: 1, 2: 2, 4: 8, 5: 10, 1000: 10} {
		least, seen := minutes*time.Minute, map[time.Duration]bool{}
		for range 50 {
			pause := policy.Pause(failures, errBusy)
			if seen[pause] = true; pause < least || pause > least+least/4 {
				t.Fatalf("%s after %d failures", pause, failures)
			}
		}
		if len(seen) == 1 {
			t.Errorf("no jitter after %d failures", failures)
		}
	}
}

func FuzzRetryAfter(f *testing.F) {
	pause := func(value string) time.Duration {
		err := WithRetryAfter(errBusy, http.Header{"Retry-After": {value}}, now)
		return Extend(0, fmt.Errorf("send: %w", err))
	}
	for value, want := range map[string]time.Duration{
		"600": 10 * time.Minute, "Mon, 01 Mar 2027 10:00:00 GMT": time.Hour, "99999999999999999999": MaxRetryAfter,
		"": 0, "-5": 0, "soon": 0, "Mon, 01 Mar 2027 08:00:00 GMT": 0,
	} {
		if got := pause(value); got != want {
			f.Errorf("Retry-After %q gives %s, want %s", value, got, want)
		}
		f.Add(value)
	}
	f.Fuzz(func(t *testing.T, value string) {
		if got := pause(value); got < 0 || got > MaxRetryAfter {
			t.Errorf("Retry-After %q gives %s", value, got)
		}
	})
}
