package disk

import (
	"log/slog"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/metrics"
)

func TestRecordsResumeOnlyAboveTheReserve(t *testing.T) {
	var free uint64
	m := NewMonitor(Config{
		Dir: t.TempDir(), MinFree: 100, Log: slog.New(slog.DiscardHandler),
		Watchdog:        NewWatchdog(metrics.New().StoreSeconds, nil),
		Measure:         func(string) (uint64, uint64, error) { return free, 1000, nil },
		ClusterShortage: func() *fault.Error { return nil },
	})
	for _, step := range []struct {
		free uint64
		full bool
	}{{100, false}, {99, true}, {124, true}, {125, false}, {110, false}} {
		free = step.free
		m.Check()
		if err := m.Err(); (err != nil) != step.full {
			t.Errorf("%d bytes free: %v", free, err)
		}
	}
}
