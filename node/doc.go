// Package node runs one node of a milepost cluster. Start opens the data directory and connects consensus, batching
// and cosigning (under node/internal) to the state machine (node/fsm) and the HTTPS API (node/api).
//
// An acknowledged record is on the disks of a majority of voters and is covered by a checkpoint that a quorum has
// cosigned. A node signs only roots that it computed itself. The state machine's decisions depend only on the
// replicated log, never on a clock, randomness or map order. The API applies further checks before proposing a
// record, but replay does not repeat them.
//
// These guarantees assume that disks retain synced writes and that no more cosigners are dishonest than the trust
// policy tolerates. The Raft log, called the ledger, is never compacted.
package node
