package outbox

import "github.com/prometheus/client_golang/prometheus"

var (
	pendingDesc = prometheus.NewDesc("milepost_outbox_pending",
		"Signed records in the outbox that are not yet acknowledged.", nil, nil)
	oldestDesc = prometheus.NewDesc("milepost_outbox_oldest_seconds",
		"Age of the oldest pending record in seconds; 0 if there is none.", nil, nil)
	refusedDesc = prometheus.NewDesc("milepost_outbox_refused", "Records in the outbox that the log has refused.", nil, nil)
)

// Describe implements prometheus.Collector.
func (q *Queue) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{pendingDesc, oldestDesc, refusedDesc} {
		out <- d
	}
}

// Collect implements prometheus.Collector. It lists directories but reads no files. If a listing fails, it omits
// that metric so that the rest of the scrape succeeds.
func (q *Queue) Collect(out chan<- prometheus.Metric) {
	put := func(d *prometheus.Desc, v float64) { out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v) }
	if names, err := q.pendingNames(); err == nil {
		oldest := 0.0
		if len(names) > 0 {
			at, _, _ := splitName(names[0])
			oldest = max(0, q.cfg.Now().Sub(at).Seconds())
		}
		put(pendingDesc, float64(len(names)))
		put(oldestDesc, oldest)
	}
	if hashes, err := q.hashes(refusedDir); err == nil {
		put(refusedDesc, float64(len(hashes)))
	}
}
