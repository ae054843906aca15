package client

import (
	"testing"

	"github.com/milepost-log/milepost/verify"
)

// A node that is asked for one record can't answer with another.
func TestAnAnswerIsOfTheRecord(t *testing.T) {
	t.Parallel()
	asked := verify.LeafHash([]byte("this one"))
	if !matchesLeaf(asked, []byte("this one"), false) || matchesLeaf(asked, []byte("another"), false) || matchesLeaf(asked, []byte("this one"), true) {
		t.Error("it is not told apart")
	}
}
