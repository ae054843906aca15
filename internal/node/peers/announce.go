package peers

import (
	"sync"
	"time"
)

// announcer says when a follower is sent a published head. Each costs the follower
// a check of every cosignature, and where heads follow each other closely the next
// one outdates it at once. Then it gets the newest after a short pause, unless
// somebody waits there.
type announcer struct {
	mu      sync.Mutex
	last    time.Time // when the newest head was published
	streak  int       // heads in a row without a pause between them
	awaited time.Time // until then the follower has callers who wait for heads
	held    bool      // a pause is running
}

const (
	headPause  = 25 * time.Millisecond
	busyStreak = 32
	awaitedFor = time.Second // after a follower has sent a request on
)

// published calls send at once, or after the pause.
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
