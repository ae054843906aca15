package fair

import (
	"sync"
	"testing"
)

// Go runs all functions concurrently, whether it starts new goroutines or reuses idle goroutines.
func TestGoRunsWorkConcurrently(t *testing.T) {
	for _, n := range []int{10, 20} {
		var begun sync.WaitGroup
		begun.Add(n)
		done := make(chan int)
		for i := range n {
			Go(func() { begun.Done(); begun.Wait(); done <- 1 << i })
		}
		all := 0
		for range n {
			all += <-done
		}
		if all != 1<<n-1 {
			t.Errorf("not all %d functions ran: %b", n, all)
		}
	}
}
