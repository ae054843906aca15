// Package torture injects faults into a cluster of real processes, then verifies that no data was lost. Run it with
// `make torture`.
//
// The package contains only tests. The test binary re-executes itself as the nodes and relays their traffic, so it
// can drop, stall and delay connections. It kills and freezes nodes with signals, and sets clock offsets and file
// size limits through their standard input.
//
// The fault schedule is a pure function of the seed. Client and operating system timing varies between runs, so a
// failing seed often, but not always, reproduces the failure.
//
// Observations are collected during the run (evidence) and evaluated offline afterwards (check).
package torture
