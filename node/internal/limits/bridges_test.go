package limits

import (
	"fmt"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/verify"
)

func TestProofFilesCarryOnlyTheLatestBridges(t *testing.T) {
	var stored [][]byte
	for i := range 300 {
		stored = append(stored, fmt.Appendf(nil, "index %d\n\ncheckpoint %d\n", i, i))
	}
	got, want := EssentialBridges(stored), stored[len(stored)-(verify.MaxBridges-1):]
	if !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %d bridges from %q, want %d from %q", len(got), got[0], len(want), want[0])
	}
}
