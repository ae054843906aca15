// Package store persists the ledger (the Raft log) and Raft's stable state in one bbolt file, raft.db.
//
// The ledger is never compacted. It holds the bytes of every record, and the node's tree can be rebuilt from it, so
// this store is stricter than Raft requires.
//
// # Guarantees
//
//   - StoreLogs, DeleteRange and Set are atomic, and sync to disk before returning.
//   - Indices are contiguous from 1, terms never decrease, and Raft can apply every entry. Anything else from a
//     faulty or hostile leader is rejected before it is stored.
//   - A committed or applied entry is never deleted, even if the tree built from it is lost; see Store.Floor.
//   - Reading a corrupt entry returns ledger_corrupt rather than incorrect data.
//   - After a failed commit, the state on disk is unknown, so all further writes fail. The process should exit.
//
// # Assumptions
//
// The disk honours fdatasync. One process uses each data directory, which a file lock enforces.
//
// The caller validates entry contents and timestamps (Config.Check), stops or restarts Raft after errors
// (Config.Failed), and manages backups. There are no Raft snapshots: Snapshots only reports the tree's position.
//
// # Backpressure in StoreLogs
//
// Raft passes committed entries to the state machine through an in-memory queue of 128 batches. A node that is
// catching up stores entries faster than it verifies their signatures, so StoreLogs blocks while more than
// Config.MaxUnapplied bytes are committed but not applied.
//
// Uncommitted entries are not counted. They are on disk rather than in memory. Waiting for them would also deadlock,
// because only Raft's main loop can commit them, and that loop is the caller of StoreLogs. Committed entries are
// already queued, and the state machine drains them independently as long as it never waits for Raft.
//
// If the state machine stalls, StoreLogs proceeds after Config.MaxWait, and Raft's own queue limit applies.
// Store.Throttle(false) and Close release all waiters. Call Throttle(false) before raft.Shutdown, which stops the
// state machine and then waits for the main loop.
//
// wire.Guard acknowledges heartbeats while the main loop is busy, so a blocked follower does not cost the leader its
// lease. On the leader, blocking slows proposals.
package store
