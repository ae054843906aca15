package forkwatch

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

func scrape(w *Watcher) string {
	response := httptest.NewRecorder()
	w.Metrics().ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return response.Body.String()
}

func wantMetrics(t *testing.T, w *Watcher, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if metrics := scrape(w); !strings.Contains(metrics, "\n"+line+"\n") {
			t.Errorf("the metrics lack %q:\n%s", line, metrics)
		}
	}
}

func TestRunReportsAForkByMetricsAndLog(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 300)
	w, err := Open(f.cfg)
	nodetest.Must(t, err)
	defer w.Close()
	if metrics := scrape(w); metrics != "" {
		t.Errorf("before the first round, the metrics are %s", metrics)
	}
	var log nodetest.LogBuffer
	var running sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	running.Go(func() { w.Run(ctx, 20*time.Millisecond, slog.New(slog.NewTextHandler(&log, nil))) })
	defer running.Wait()
	defer stop()

	f.Eventually("the first round", func() bool { return scrape(w) != "" })
	wantMetrics(t, w, "milepost_monitor_fork 0", "milepost_monitor_tree_size 300", "milepost_monitor_nodes_known 0",
		`milepost_monitor_node_status{node="turin",status="ok"} 1`)
	f.show(forged, 400, "turin")
	f.Eventually("the alarm", func() bool { return strings.Contains(log.String(), "the log has forked") })
	wantMetrics(t, w, "milepost_monitor_fork 1", `milepost_monitor_node_tree_size{node="turin"} 400`,
		`milepost_monitor_node_status{node="turin",status="ok"} 0`,
		`milepost_monitor_node_status{node="turin",status="forked"} 1`)

	f.show(honest, 500)
	f.Eventually("a later round", func() bool { return strings.Contains(scrape(w), "milepost_monitor_tree_size 500") })
	if n := strings.Count(log.String(), "the log has forked"); n != 1 {
		t.Errorf("the fork was logged %d times", n)
	}
}
