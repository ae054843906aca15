package fair

import (
	"sync"
	"testing"
)

// No work waits for other work, whether its goroutine is new or warm.
func TestGoRunsAllAtOnce(t *testing.T) {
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
			t.Errorf("of %d these ran: %b", n, all)
		}
	}
}
