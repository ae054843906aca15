package parallel

import (
	"fmt"
	"testing"
)

func TestEachVisitsEveryItemOnceAndReturnsTheEarliestError(t *testing.T) {
	for _, n := range []int{0, 1, perGoroutine, perGoroutine + 1, 1000} {
		items := make([]int, n)
		for i := range items {
			items[i] = i
		}
		if err := Each(items, func(item *int) error { *item++; return nil }); err != nil {
			t.Fatal(err)
		}
		for i, item := range items {
			if item != i+1 {
				t.Fatalf("item %d of %d was visited %d times", i, n, item-i)
			}
		}
		err := Each(items, func(item *int) error {
			if *item%400 == 0 {
				return fmt.Errorf("item %d", *item)
			}
			return nil
		})
		if n >= 400 && fmt.Sprint(err) != "item 400" || n < 400 && err != nil {
			t.Errorf("%d items: %v", n, err)
		}
	}
}
