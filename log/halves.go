package log

import "cmp"

// worthSplitting is the number of histories from which two cores are quicker than one.
const worthSplitting = 128

// sideBySide does two halves of the writer's work at once. Both may read its
// transaction, and neither may write to it.
func sideBySide(first, second func() error) error {
	done := make(chan error, 1)
	go func() { done <- guarded(second) }()
	err := guarded(first)
	return cmp.Or(err, <-done)
}
