// Package datadir audits, checks, backs up, restores, rebuilds and recovers a node's data directory.
//
// The ledger (raft.db) is the source of truth; the tree is derived from it. A new directory or tree is verified
// before it is moved into place, so a failure leaves the existing data unchanged. A restored node never inherits
// another node's votes or cosignatures. Apart from backups and the walks that the scrub uses, all operations require
// a stopped node.
package datadir
