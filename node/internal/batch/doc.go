// Package batch groups submitted records into Raft entries.
//
// Callers are served in turn, each caller's records stay in order, and batches reach Raft in the order in which they
// were filled. Every record gets its own outcome. The API is assumed to have verified the signatures and to limit
// the number of queued records.
//
// Log time never decreases, so one batch dated far in the future would affect every later record. ClockChecker lets a
// leader propose only while its clock is within two minutes of the median of the nodes that respond, and enough of
// their clocks agree with it. This assumes that so many nodes never share a wrong clock.
package batch
