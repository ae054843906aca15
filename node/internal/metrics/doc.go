// Package metrics declares the Prometheus counters and histograms that a node's components update.
//
// Metric names and labels are a released interface. Each node has its own registry, so several nodes can share a
// process. Callers must only use label values from a bounded set, such as error codes or registered node IDs.
package metrics
