// Package lifecycle tracks the goroutines of a node and coordinates its shutdown.
//
// Shutdown runs exactly once, whether an operator requests it or a component fails. The first reason is retained,
// and no goroutine starts after Cancel. Goroutines are assumed to return soon after the group's context ends.
package lifecycle
