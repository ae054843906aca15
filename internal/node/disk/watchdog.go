package disk

import (
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/certs/fault"
)

// A call of a database that has not come back after hangAfter ends the
// process: while Raft's main loop waits for a disk, its heartbeats go on, and
// nobody else would ever lead.
const (
	hangAfter = 10 * time.Second
	hangTicks = 20 // of the watchdog, within hangAfter
)

// Watchdog notices calls of the databases that do not come back. It counts
// its own looks and not the time: a process or a machine that was stopped for
// a while must not take that for a disk that hangs.
type Watchdog struct {
	seconds *prometheus.HistogramVec // of calls, by file
	hang    func(file string)        // in tests: may keep a call for as long as it likes

	mu    sync.Mutex
	calls map[*storeCall]struct{} // under way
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

// Begin notes that a call of a file begins; the function that it returns
// notes the end.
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

// tick returns the file of a call that has been under way for too many looks.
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
		ticks = time.Tick(hangAfter / hangTicks)
	}
	for {
		select {
		case <-stop:
			return nil
		case <-ticks:
		}
		if file, hangs := w.tick(); hangs {
			return fault.New("disk_hangs", "", fmt.Sprintf("a call of %s has not come back for %s", file, hangAfter)).
				WithHint("look at the disk of the data directory; the node can be started again when it answers")
		}
	}
}
