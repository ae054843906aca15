// Package heads stores a node's cosigned and published checkpoints in heads.db.
//
// It never records two roots for one size, and the published size never decreases. It assumes that callers verify
// checkpoints first, and call Keep before they release a cosignature.
package heads
