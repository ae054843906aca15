// Package effective computes a vehicle's effective history: its entries after withdrawals, amendments and decisions.
// Every answer about a vehicle is derived from it. docs/reference/corrections.md states the rules.
//
// The package guarantees that only an entry's author can correct it, that an entry which warns buyers changes only
// through an evident error or a third party's decision, and that the original stays available beside the result.
// Whether an error is evident depends only on records that precede the correction, so History.Try predicts the outcome.
//
// It assumes that the records have been verified, and that the case statuses and effects were computed from them.
package effective
