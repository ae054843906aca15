package forkwatch

import (
	"net/http"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

func TestOutagesAreNotForks(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.cfg.MaxAge = 10 * time.Hour
	f.show(honest, 300)
	f.show(honest, 200, "turin")
	f.want("ok ok ok", 0)

	// A node that is always a little behind a growing log does not lag.
	f.ahead = 50 * time.Minute
	f.show(honest, 400)
	f.show(honest, 300, "turin")
	f.want("ok ok ok", 0)
	f.ahead = 3 * time.Hour
	nodetest.WantCode(t, f.want("ok ok lagging", 0).Err(), "monitor_degraded")

	f.handle("leeds", http.NotFound)
	f.show(honest, 399, "lyon")
	f.show(honest, 400, "turin")
	f.want("unreachable rolled_back ok", 0)
	f.want("unreachable rolled_back ok", 0)
	f.show(honest, 400)
	f.want("ok ok ok", 0)

	for _, f.ahead = range []time.Duration{11 * time.Hour, -time.Hour} {
		f.want("stale stale stale", 0)
	}
	for id := range f.handlers {
		f.handle(id, http.NotFound)
	}
	nodetest.WantCode(t, f.want("unreachable unreachable unreachable", 0).Err(), "monitor_blind")
}
