// Package benchmarks measures a cluster under realistic conditions: many nodes, network latency, reads during writes,
// and years of key changes. It contains only benchmarks, which `make bench-cluster` runs.
// docs/reference/performance.md has the results.
//
// All nodes run in one process and share its CPUs and disk, so figures for large clusters are lower bounds.
package benchmarks
