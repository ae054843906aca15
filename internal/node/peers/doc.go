// Package peers maintains a node's HTTPS connections to the other nodes and records their status and failures.
//
// Connections are pinned to the TLS keys in the registry and are replaced when a key or address changes. Memory use
// and log volume are bounded per peer and error code. A peer's status report is only advisory, since the peer may be
// dishonest: a claim to be ahead counts only if it comes with a checkpoint that a quorum signed.
package peers
