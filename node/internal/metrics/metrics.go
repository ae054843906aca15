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

	OutsideUp       *prometheus.GaugeVec
	OutsideFailures *prometheus.CounterVec
	AnchorExpiry    *prometheus.GaugeVec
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
			Help: "Rejected incoming connections, by reason: full (over a limit), timeout, tls, or peer (unauthorised key).",
		}, []string{"reason"}),
		Skipped: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_skipped_records_total",
			Help: "Ledger records that the state machine rejected, by error code.",
		}, []string{"code"}),
		RefusedHeads: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_refused_heads_total",
			Help: "Checkpoints rejected because their root differs from the local tree; investigate immediately.",
		}),
		RefusedEntries: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_refused_entries_total",
			Help: "Ledger entries rejected because they were malformed or dated in the future.",
		}),
		PeerRefusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_peer_refusals_total",
			Help: "Checkpoints, cosignatures, requests and ledger entries rejected from a peer, by error code.",
		}, []string{"peer", "code"}),
		Cosigned: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_cosigned_heads_total",
			Help: "Checkpoints that this node cosigned.",
		}),
		RoundSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "milepost_cosign_round_seconds",
			Help:    "Seconds that the leader took to collect a quorum of cosignatures for a new checkpoint.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 13)}),
		ScrubPasses: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_scrub_passes_total",
			Help: "Scrub passes completed since the node started.",
		}),
		Scrubbed: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "milepost_scrub_last_pass_timestamp_seconds",
			Help: "Unix time, in seconds, at which the latest scrub pass ended; 0 if no pass has ended since start-up.",
		}),
		ScrubLeaves: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "milepost_scrub_leaves",
			Help: "Leaves read by the current scrub pass.",
		}),
		DamageFound: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_damage_found_total",
			Help: "Cases of corruption found on disk, by file; investigate immediately.",
		}, []string{"file"}),
		DamageMended: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "milepost_damage_mended_total",
			Help: "Corrupt ledger entries repaired from a peer.",
		}),
		Damaged: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "milepost_damaged_entries",
			Help: "Corrupt ledger entries awaiting repair; cosigning is suspended while there are any.",
		}),
		CosignSeconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "milepost_cosignature_seconds",
			Help:    "Duration of successful cosigning requests, in seconds, on the leader.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 13)}, []string{"peer"}),
		StoreSeconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "milepost_store_seconds",
			Help:    "Duration of synced database writes, in seconds, by file.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15)}, []string{"file"}),
		OutsideUp: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "milepost_outside_up",
			Help: "1 if the latest use of an outside witness, a timestamp authority or the submission key succeeded; only the leader reports it.",
		}, []string{"kind", "name"}),
		OutsideFailures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "milepost_outside_failures_total",
			Help: "Failed requests to an outside witness or timestamp authority, by error code.",
		}, []string{"kind", "name", "code"}),
		AnchorExpiry: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "milepost_outside_anchor_expiry_timestamp_seconds",
			Help: "Unix time, in seconds, at which the listed certificate of an active timestamp authority expires.",
		}, []string{"name"}),
	}
	m.Registry.MustRegister(m.Refusals, m.ConnsRefused, m.Skipped, m.RefusedHeads, m.RefusedEntries, m.PeerRefusals,
		m.Cosigned, m.RoundSeconds, m.CosignSeconds, m.StoreSeconds, m.OutsideUp, m.OutsideFailures, m.AnchorExpiry,
		m.ScrubPasses, m.Scrubbed, m.ScrubLeaves, m.DamageFound, m.DamageMended, m.Damaged,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}
