package embed

import "testing"

// Each allocator stands for a process. Without reservations, 40 random blocks out of 220 would almost always overlap.
func TestAllocatorsNeverShareAPort(t *testing.T) {
	seen := map[string]bool{}
	for range 40 {
		var a portAllocator
		address, err := a.allocate()
		if err != nil {
			t.Fatal(err)
		}
		defer a.held[len(a.held)-1].Close()
		if seen[address] {
			t.Errorf("%s was allocated twice", address)
		}
		seen[address] = true
	}
}
