// Package consensus runs hashicorp/raft for one node and works around the library's known faults.
//
// Only Raft's main loop changes the term or role. A leader that cannot commit reports this through WriteError, and
// then restarts Raft or stops, so that the cluster recovers without an operator. The Raft log is never compacted and
// snapshots are never sent. docs/design/consensus.md lists the workarounds and describes the simulation that tests them.
//
// The package assumes that the ledger is durable and that the transport authenticates senders. Messages may be
// delayed, dropped or reordered. Protection against dishonest nodes comes from cosigning, not from Raft.
package consensus
