// Package batch groups submitted records into Raft entries.
//
// Callers are served in turn, each caller's records stay in order, and batches reach Raft in the order in which they
// were filled. Every record gets its own outcome. The API is assumed to have verified the signatures and to limit
// the number of queued records.
package batch
