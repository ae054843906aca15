package log

import "cmp"

// parallelThreshold is the number of histories above which it is faster to split work between two cores.
const parallelThreshold = 128

// inParallel runs two functions concurrently. Both may read the writer's transaction, but neither may modify it.
func inParallel(first, second func() error) error {
	done := make(chan error, 1)
	go func() { done <- guarded(second) }()
	err := guarded(first)
	return cmp.Or(err, <-done)
}
