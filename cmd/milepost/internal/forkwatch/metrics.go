package forkwatch

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

var (
	forkMetric = prometheus.NewDesc("milepost_monitor_fork",
		"1 if the monitor has found a fork, until its evidence is moved; otherwise 0.", nil, nil)
	sizeMetric = prometheus.NewDesc("milepost_monitor_tree_size",
		"Leaves in the latest checkpoint that the monitor proved consistent.", nil, nil)
	roundMetric = prometheus.NewDesc("milepost_monitor_round_timestamp_seconds",
		"Unix time, in seconds, at which the monitor's latest round ended.", nil, nil)
	storageMetric = prometheus.NewDesc("milepost_monitor_storage_failed",
		"1 if the monitor's latest round could not update the state directory, otherwise 0.", nil, nil)
	governanceMetric = prometheus.NewDesc("milepost_monitor_nodes_known",
		"1 if the monitor has a verified list of the log's nodes, otherwise 0.", nil, nil)
	nodeStatusMetric = prometheus.NewDesc("milepost_monitor_node_status",
		"1 for the status that the monitor gives to the node, and 0 for every other status.", []string{"node", "status"}, nil)
	witnessStatusMetric = prometheus.NewDesc("milepost_monitor_witness_status",
		"1 for the status that the monitor gives to the outside witness, and 0 for every other status.", []string{"name", "status"}, nil)
	nodeSizeMetric = prometheus.NewDesc("milepost_monitor_node_tree_size",
		"Leaves in the checkpoint that the node served to the monitor; 0 if it served no valid one.", []string{"node"}, nil)
)

// Metrics serves GET /metrics with the results of the latest round. It has no samples until a round has ended.
func (w *Watcher) Metrics() http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(prometheus.CollectorFunc(w.collect))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	return mux
}

func (w *Watcher) collect(out chan<- prometheus.Metric) {
	last := w.last.Load()
	if last == nil {
		return
	}
	gauge := func(metric *prometheus.Desc, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(metric, prometheus.GaugeValue, value, labels...)
	}
	gauge(forkMetric, oneIf(last.report.HasFork()))
	gauge(sizeMetric, float64(last.report.Size))
	gauge(roundMetric, float64(last.report.At.Unix()))
	gauge(storageMetric, oneIf(last.failed))
	gauge(governanceMetric, oneIf(last.report.GovernanceProblem == ""))
	for _, witness := range last.report.Witnesses {
		for _, status := range WitnessStatuses {
			gauge(witnessStatusMetric, oneIf(witness.Status == status), witness.Name, string(status))
		}
	}
	for _, node := range last.report.Nodes {
		gauge(nodeSizeMetric, float64(node.Size), node.ID)
		for _, status := range Statuses {
			gauge(nodeStatusMetric, oneIf(node.Status == status), node.ID, string(status))
		}
	}
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
