// Package status reports the health of a desk and of the log behind it, for the Status page and for monitoring.
//
// Readiness and metrics use only local state, so they respond promptly during an outage, and contain no personal data.
// The cluster overview repeats what the nodes report about themselves, without verifying it.
package status
