package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// Set holds the metrics of one node.
type Set struct {
	Registry       *prometheus.Registry
	Refusals       *prometheus.CounterVec
	ConnsRefused   *prometheus.CounterVec
	Skipped        *prometheus.CounterVec
	RefusedHeads   prometheus.Counter
	RefusedEntries prometheus.Counter
	PeerRefusals   *prometheus.CounterVec
	Cosigned       prometheus.Counter
	RoundSeconds   prometheus.Histogram
	ScrubPasses    prometheus.Counter
	Scrubbed       prometheus.Gauge
	ScrubLeaves    prometheus.Gauge
	DamageFound    *prometheus.CounterVec
	DamageMended   prometheus.Counter
	Damaged        prometheus.Gauge
	CosignSeconds  *prometheus.HistogramVec
	StoreSeconds   *prometheus.HistogramVec
}

// New creates the metrics and registers them in a new registry.
func New() *Set {
	m := &Set{
		Registry: prometheus.NewRegistry(),
		Refusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_refusals_total",
			Help: "Requests and records refused by the API, by error code.",
		}, []string{"code"}),
		ConnsRefused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_refused_connections_total",
			Help: "Incoming connections that were not let in, by reason: full (over a limit), timeout, tls, or peer (a key that may not).",
		}, []string{"reason"}),
		Skipped: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_skipped_records_total",
			Help: "Records of ledger entries that the state machine refused, by error code.",
		}, []string{"code"}),
		RefusedHeads: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_refused_heads_total",
			Help: "Tree heads refused because this node's own tree has another root, so that a node lies or has lost data: look at the log at once.",
		}),
		RefusedEntries: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_refused_entries_total",
			Help: "Ledger entries that this node refused to store: from the future, or not decodable.",
		}),
		PeerRefusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_peer_refusals_total",
			Help: "What this node refused of another one, by error code: tree heads, cosignatures, requests, ledger entries.",
		}, []string{"peer", "code"}),
		Cosigned: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_cosigned_heads_total",
			Help: "Tree heads that this node cosigned.",
		}),
		RoundSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "milepost_cosign_round_seconds",
			Help:    "Time from a new tree head to its quorum of cosignatures, in seconds, on the leader.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 13)}),
		ScrubPasses: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_scrub_passes_total",
			Help: "Times that the scrub has read everything on disk since the node started.",
		}),
		Scrubbed: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "milepost_scrub_last_pass_timestamp_seconds",
			Help: "When the last pass of the scrub ended, seconds since 1970 UTC; 0 if none has since the node started.",
		}),
		ScrubLeaves: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "milepost_scrub_leaves",
			Help: "Leaves that the pass of the scrub under way has read.",
		}),
		DamageFound: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_damage_found_total",
			Help: "Damage found on this node's disk, by file: look at the log at once.",
		}, []string{"file"}),
		DamageMended: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_damage_mended_total",
			Help: "Damaged ledger entries that were mended from another node.",
		}),
		Damaged: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "milepost_damaged_entries",
			Help: "Damaged ledger entries that are not mended yet; above 0 this node cosigns nothing.",
		}),
		CosignSeconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "milepost_cosignature_seconds",
			Help:    "Time until a node that was asked for its cosignature gave it, in seconds, on the leader.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 13)}, []string{"peer"}),
		StoreSeconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "milepost_store_seconds",
			Help:    "Time of one write to a database, synced, in seconds, by file.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15)}, []string{"file"}),
	}
	m.Registry.MustRegister(m.Refusals, m.ConnsRefused, m.Skipped, m.RefusedHeads, m.RefusedEntries, m.PeerRefusals,
		m.Cosigned, m.RoundSeconds, m.CosignSeconds, m.StoreSeconds,
		m.ScrubPasses, m.Scrubbed, m.ScrubLeaves, m.DamageFound, m.DamageMended, m.Damaged,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}
