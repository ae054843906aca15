// Package fair shares a node's resources among callers. It provides a round-robin queue, dynamic quotas, rate
// limits, and helpers for sizing and reusing worker goroutines.
package fair
