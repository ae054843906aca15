// Package fair shares what a node has among those who ask: turns in a queue,
// parts of a bounded amount, requests a second, processors and goroutines.
package fair
