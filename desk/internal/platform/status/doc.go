// Package status reports the health of a desk and of its log, for the Status page and for monitoring.
//
// The readiness check and the metrics use only local state, so they respond promptly during an outage. They contain
// no personal data. The cluster overview shows the status that each node reports, without verifying it.
package status
