// Package scrub continuously verifies a node's databases and repairs corrupt ledger entries from peers.
//
// Peers are not trusted: a replacement entry is written only if it matches the local tree under a published
// checkpoint. Err reports corruption until it is repaired, and the node must not cosign in the meantime. Any other
// kind of corruption marks the data directory and stops the node. Repair assumes that one peer has an intact copy.
package scrub
