package disk

import (
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// The node stops if a database call takes longer than hangAfter. Otherwise a leader with a hung disk would keep
// sending heartbeats, and no other node would be elected.
const (
	hangAfter = 10 * time.Second
	hangTicks = 20 // number of watchdog ticks within the period hangAfter
)

// Watchdog detects database calls that do not return. It counts ticks rather than elapsed time, so that a suspended
// process does not mistake the pause for a hung disk.
type Watchdog struct {
	seconds *prometheus.HistogramVec // call durations, by file
	hang    func(file string)        // lets tests block a call

	mu    sync.Mutex
	calls map[*storeCall]struct{} // calls in progress
}

type storeCall struct {
	file  string
	begun time.Time
	ticks int
}

// NewWatchdog returns a watchdog that records the duration of each call in seconds. hang is nil except in tests.
func NewWatchdog(seconds *prometheus.HistogramVec, hang func(file string)) *Watchdog {
	return &Watchdog{seconds: seconds, hang: hang, calls: map[*storeCall]struct{}{}}
}

// Begin records the start of a call on a file. Call the returned function when it ends.
func (w *Watchdog) Begin(file string) (end func()) {
	c := &storeCall{file: file, begun: time.Now()}
	w.mu.Lock()
	w.calls[c] = struct{}{}
	w.mu.Unlock()
	if w.hang != nil {
		w.hang(file)
	}
	return func() {
		w.mu.Lock()
		delete(w.calls, c)
		w.mu.Unlock()
		w.seconds.WithLabelValues(file).Observe(time.Since(c.begun).Seconds())
	}
}

// tick increments the age of each call in progress. If any calls are overdue, it returns the file on which the
// oldest call is operating.
func (w *Watchdog) tick() (file string, hangs bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	longest := hangTicks
	for c := range w.calls {
		if c.ticks++; c.ticks > longest {
			file, longest = c.file, c.ticks
		}
	}
	return file, longest > hangTicks
}

// Watch returns an error as soon as a call hangs, or nil once stop is closed. ticks is nil except in tests.
func (w *Watchdog) Watch(stop <-chan struct{}, ticks <-chan time.Time) error {
	if ticks == nil {
		ticks = lifecycle.NewTicker(hangAfter / hangTicks).C
	}
	for {
		select {
		case <-stop:
			return nil
		case <-ticks:
		}
		if file, hangs := w.tick(); hangs {
			return fault.New("disk_hangs", "", fmt.Sprintf("an operation on %s has not returned for %s", file, hangAfter)).
				WithHint("check the disk of the data directory, and restart the node once the disk responds")
		}
	}
}
