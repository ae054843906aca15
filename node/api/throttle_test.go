package api

import (
	"testing"
	"time"
)

// The throttle allows a burst, then a steady rate regardless of concurrency. It is off while the log is idle.
func TestUploadThrottle(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		records uint64 // per second
		least   time.Duration
		most    time.Duration
	}{{100, 680 * time.Second, 710 * time.Second}, {0, 28 * time.Second, 29 * time.Second}} {
		p, start := &uploadThrottle{}, time.Now()
		now, size := start, uint64(1000)
		for sent := 0; sent < 3_000_000_000; sent += 1 << 20 {
			now = now.Add(p.wait(1<<20, size+c.records*uint64(now.Sub(start).Seconds()), now))
			if sent == 24<<20 && now.Sub(start) > time.Second {
				t.Errorf("the first photos take %v", now.Sub(start))
			}
			now = now.Add(10 * time.Millisecond) // network transfer time
		}
		if took := now.Sub(start).Truncate(time.Second); took < c.least || took > c.most {
			t.Errorf("with %d records a second 3 GB take %v", c.records, took)
		}
	}
}
