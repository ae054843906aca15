package importrun

import (
	"slices"
	"testing"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// A request is limited by the number of its notes and by their bytes.
func TestRequestSize(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ notes, each, want int }{{3, 650, 3}, {4000, 650, client.MaxNotes}, {500, record.MaxBytes, 34}} {
		if got := len(firstRequest(slices.Repeat([][]byte{make([]byte, c.each)}, c.notes))); got != c.want {
			t.Errorf("of %d notes of %d bytes %d go, want %d", c.notes, c.each, got, c.want)
		}
	}
}
