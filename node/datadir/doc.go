// Package datadir audits, checks, backs up, restores, rebuilds and recovers a node's data directory.
//
// The ledger (raft.db) is the source of truth; the tree is derived from it. A new directory or tree is verified before
// it is moved into place, so a failure leaves the existing data unchanged. A restored node never inherits another
// node's votes or cosignatures. All operations require a stopped node, except backups and the incremental checks of the
// background scrub.
package datadir
