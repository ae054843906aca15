package demo

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"
)

const (
	logAge  = 2150 // days since the log was bootstrapped
	deskAge = 385  // days since the garage began to enter its repair orders at the desk
)

// timeline is the clock of all nodes and desks, and the steps that are due as it runs from the past to the present.
// Records therefore enter the log on time and through its ordinary checks. The clock never goes back.
type timeline struct {
	present time.Time    // when the demo was started, in the garage's time zone
	lag     atomic.Int64 // how far the clock is behind the real time, in nanoseconds
	steps   []step
}

// step is something that happens at a certain time.
type step struct {
	at  time.Time
	run func()
	// offline is true if the step only signs records in a member's own system. Such a step does not need the clock,
	// and its records are submitted in batches.
	offline bool
}

// rewind sets the clock to the day on which the log is bootstrapped.
func (t *timeline) rewind() error {
	zone, err := time.LoadLocation("Europe/Paris")
	if err != nil {
		return fmt.Errorf("load the garage's time zone: %w", err)
	}
	t.present = time.Now().In(zone)
	t.lag.Store(int64(time.Since(t.ago(logAge, 9))))
	return nil
}

// now returns the time on the clock. It is safe for concurrent use.
func (t *timeline) now() time.Time { return time.Now().Add(-time.Duration(t.lag.Load())) }

// advance moves the clock forward to a time, unless it has already passed that time.
func (t *timeline) advance(to time.Time) {
	lag := time.Since(to)
	if !to.Before(t.present) {
		lag = 0
	}
	t.lag.Store(min(t.lag.Load(), int64(lag)))
}

// ago returns an hour of an earlier day.
func (t *timeline) ago(days, hour int) time.Time {
	year, month, day := t.present.Date()
	return time.Date(year, month, day-days, hour, 0, 0, 0, t.present.Location())
}

// day returns a date relative to the present.
func (t *timeline) day(offset int) string { return t.ago(-offset, 12).Format(time.DateOnly) }

// friday returns the number of days since the end of the last busy week before a day. All routine work is finished on
// such Fridays, so that the history needs few batches. Every second week is busy, and every sixth before the garage
// had a desk.
func (t *timeline) friday(daysAgo int) int {
	latest := 5 + (int(t.present.Weekday())+4)%7 // the latest Friday that is at least five days ago
	period := 14
	if daysAgo > deskAge {
		period = 42
	}
	return latest + (max(daysAgo-latest, 0)+period-1)/period*period
}

// at schedules a step. A step may schedule later ones.
func (t *timeline) at(when time.Time, run func()) { t.schedule(step{at: when, run: run}) }

// today schedules a step for the present.
func (t *timeline) today(run func()) { t.at(t.present, run) }

// offline schedules a step that only calls world.enter.
func (t *timeline) offline(when time.Time, run func()) {
	t.schedule(step{at: when, run: run, offline: true})
}

// schedule inserts a step after all others that are due no later.
func (t *timeline) schedule(s step) {
	i, _ := slices.BinarySearchFunc(t.steps, s.at, func(other step, at time.Time) int {
		if other.at.After(at) {
			return 1
		}
		return -1
	})
	t.steps = slices.Insert(t.steps, i, s)
}

// play runs all steps in order, which brings the clock to the present.
func (w *world) play() {
	for len(w.steps) > 0 && w.err == nil {
		next := w.steps[0]
		w.steps = w.steps[1:]
		if next.at.After(w.systems.deadline) {
			w.submitEntered()
		}
		if !next.offline {
			w.advance(next.at)
			w.submitEntered()
		}
		if w.err == nil {
			next.run()
		}
		if w.err != nil {
			w.err = fmt.Errorf("create the demo's data of %s: %w", next.at.Format(time.DateOnly), w.err)
		}
	}
}
