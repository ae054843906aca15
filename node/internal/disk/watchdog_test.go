package disk

import (
	"testing"

	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/metrics"
)

// A hung call is detected after a fixed number of ticks, while other calls come and go.
func TestWatchdog(t *testing.T) {
	t.Parallel()
	w := NewWatchdog(metrics.New().StoreSeconds, nil)
	end := w.Begin(datadir.LedgerFile)
	for i := range hangTicks {
		other := w.Begin(datadir.TreeFile)
		if file, hangs := w.tick(); hangs {
			t.Fatalf("a call on %s is reported as hung too early, at tick %d", file, i)
		}
		other()
	}
	w.Begin(heads.File)
	if file, hangs := w.tick(); !hangs || file != datadir.LedgerFile {
		t.Errorf("got file %q, hung = %v", file, hangs)
	}
	end()
	if file, hangs := w.tick(); hangs {
		t.Errorf("a call on %s is reported as hung after it returned", file)
	}
}
