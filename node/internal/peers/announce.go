package peers

import (
	"sync"
	"time"
)

// announcer reduces the number of published checkpoints that are sent to one follower, because the follower must
// verify every cosignature on each checkpoint. On a busy log the announcer pauses briefly and then sends only the
// latest checkpoint. It does not pause while the follower's clients are waiting.
type announcer struct {
	mu      sync.Mutex
	last    time.Time // time of the latest publication
	streak  int       // number of consecutive checkpoints published at most headPause apart
	awaited time.Time // checkpoints are sent without a pause until this time
	held    bool      // a delayed send is scheduled
}

const (
	headPause  = 25 * time.Millisecond
	busyStreak = 32
	awaitedFor = time.Second // how long pauses are disabled after the follower has forwarded a request
)

// published is called for each new checkpoint. It calls send immediately or, on a busy log, after a pause.
func (a *announcer) published(send func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	if a.streak++; now.Sub(a.last) > headPause {
		a.streak = 0
	}
	a.last = now
	switch {
	case a.streak < busyStreak || now.Before(a.awaited):
		send()
	case !a.held:
		a.held = true
		time.AfterFunc(headPause, func() {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.held = false
			send()
		})
	}
}

func (a *announcer) await() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.awaited = time.Now().Add(awaitedFor)
}
