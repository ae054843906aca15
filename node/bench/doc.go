// Package bench measures the throughput and latency of three in-process nodes connected by TLS. For comparison it
// measures the two limiting rates: disk syncs and signature verifications. With Config.Grow it also measures the
// cost per record as the log grows, import speed and a new node's catch-up speed.
//
// Records are signed before timing starts. No safety feature is disabled: the quorum is three of three, writes are
// synced, and every node verifies every record. A phase fails unless all records are accepted and a sample of
// receipts from all nodes verifies. Clients and nodes share the CPUs, so a dedicated machine will achieve more.
package bench
