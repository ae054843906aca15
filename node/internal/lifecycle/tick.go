package lifecycle

import (
	"context"
	"time"
)

// epoch is the origin of all ticks. Periodic checks whose ticks coincide wake the process once, and on an idle node the
// waking costs more than the checks.
var epoch = time.Now()

// untilTick returns the time from now to the next multiple of a period since the epoch.
func untilTick(period time.Duration) time.Duration { return period - time.Since(epoch)%period }

// Tick waits for the next tick of a period, which is at most one period away. It returns false if ctx ends first.
func Tick(ctx context.Context, period time.Duration) bool { return Sleep(ctx, untilTick(period)) }

// NewTicker returns a ticker whose ticks coincide with those of Tick. The first arrives within two periods.
func NewTicker(period time.Duration) *time.Ticker {
	ticker := time.NewTicker(period)
	time.AfterFunc(untilTick(period), func() { ticker.Reset(period) }) // a stopped ticker is collected all the same
	return ticker
}
