package monitor

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/milepost-log/milepost/certs/fault"
)

const (
	checkInterval = time.Second
	checkTimeout  = 3 * time.Second
)

// Monitor observes one server.
type Monitor struct {
	registry  *prometheus.Registry
	requests  *prometheus.CounterVec
	durations *prometheus.HistogramVec
	check     func(context.Context) error

	mu        sync.Mutex
	checkedAt time.Time
	result    error
}

// New returns a monitor whose metrics are named milepost_SERVER_*. The server is ready while check returns nil.
func New(server string, check func(context.Context) error, extra ...prometheus.Collector) *Monitor {
	prefix := "milepost_" + server + "_"
	m := &Monitor{
		registry: prometheus.NewRegistry(),
		check:    check,
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "http_requests_total", Help: "HTTP requests, by method and status code.",
		}, []string{"method", "code"}),
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: prefix + "http_request_duration_seconds", Help: "Time taken to serve a request, by method.",
		}, []string{"method"}),
	}
	ready := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: prefix + "ready", Help: "1 if the readiness check passes, otherwise 0.",
	}, func() float64 {
		if m.ready() != nil {
			return 0
		}
		return 1
	})
	m.registry.MustRegister(m.requests, m.durations, ready,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	m.registry.MustRegister(extra...)
	return m
}

// Wrap counts the requests to a site and adds GET /readyz.
func (m *Monitor) Wrap(site http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /readyz", m.serveReady)
	mux.Handle("/", promhttp.InstrumentHandlerCounter(m.requests, promhttp.InstrumentHandlerDuration(m.durations, site)))
	return mux
}

// Metrics serves GET /metrics. A failing collector does not hide the other metrics.
func (m *Monitor) Metrics() http.Handler {
	mux := http.NewServeMux()
	options := promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError}
	mux.Handle("GET /metrics", promhttp.HandlerFor(m.registry, options))
	return mux
}

func (m *Monitor) serveReady(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if err := m.ready(); err != nil {
		http.Error(w, "not ready: "+fault.Code(err), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}

func (m *Monitor) ready() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.checkedAt) >= checkInterval {
		// Do not use the request's context. Several requests share the result, so one client's disconnection must
		// not cancel the check.
		ctx, cancel := context.WithTimeout(context.Background(), checkTimeout)
		defer cancel()
		m.result = m.check(ctx)
		m.checkedAt = time.Now()
	}
	return m.result
}
