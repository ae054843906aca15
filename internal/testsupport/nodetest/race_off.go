//go:build !race

package nodetest

// RaceEnabled reports whether the race detector, which slows tests about tenfold, is on.
const RaceEnabled = false
