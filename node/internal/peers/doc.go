// Package peers maintains a node's HTTPS connections to the other nodes and records their status and failures.
//
// Connections are pinned to the TLS keys in the registry and are replaced when a key or address changes. Failures
// are aggregated by peer and error code, which limits memory use and diagnostic logging. A peer's status report is
// only advisory, because the peer may be dishonest. If a peer claims to be ahead, it must supply a checkpoint that a
// quorum signed.
package peers
