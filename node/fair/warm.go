package fair

import (
	"slices"
	"sync"
	"time"
)

// warmFor is how long an idle goroutine waits for more work before it exits.
const warmFor = time.Second

// idle holds the inbox of each idle goroutine, most recently used last. Each goroutine creates its own inbox, because
// waiting on a package-level channel would stop the clock of a testing/synctest bubble.
var idle struct {
	sync.Mutex
	inboxes []chan func()
}

// Go runs work concurrently, like a go statement, for latency-sensitive code. It reuses an idle goroutine if there is
// one, because a new goroutine has to grow its stack several times to run TLS or signature code.
func Go(work func()) {
	idle.Lock()
	last := len(idle.inboxes) - 1
	if last < 0 {
		idle.Unlock()
		go stayWarm(work)
		return
	}
	inbox := idle.inboxes[last]
	idle.inboxes = idle.inboxes[:last]
	idle.Unlock()
	inbox <- work
}

func stayWarm(work func()) {
	inbox := make(chan func(), 1)
	for timeout := time.NewTimer(warmFor); ; {
		work()
		idle.Lock()
		idle.inboxes = append(idle.inboxes, inbox)
		idle.Unlock()
		timeout.Reset(warmFor)
		select {
		case work = <-inbox:
		case <-timeout.C:
			if retire(inbox) {
				return
			}
			work = <-inbox
		}
	}
}

// retire removes an inbox from the idle list. It returns false if Go has already claimed the inbox.
func retire(inbox chan func()) bool {
	idle.Lock()
	defer idle.Unlock()
	i := slices.Index(idle.inboxes, inbox)
	if i >= 0 {
		idle.inboxes = slices.Delete(idle.inboxes, i, i+1)
	}
	return i >= 0
}
