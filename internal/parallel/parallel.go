// Package parallel divides short, independent computations between goroutines.
package parallel

import "cmp"

// perGoroutine is the most items that one goroutine handles. It suits items that take some microseconds each.
const perGoroutine = 32

// Each calls fn for each item, possibly concurrently, and returns when all calls have ended. It returns the error of
// the earliest item that failed; fn may not have been called for later items. The caller limits the number of items,
// because the number of goroutines grows with it.
func Each[T any](items []T, fn func(*T) error) error {
	if len(items) > perGoroutine {
		half := len(items) / 2
		second := make(chan error, 1)
		go func() { second <- Each(items[half:], fn) }()
		err := Each(items[:half], fn)
		return cmp.Or(err, <-second)
	}
	for i := range items {
		if err := fn(&items[i]); err != nil {
			return err
		}
	}
	return nil
}
