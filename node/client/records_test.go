package client

import (
	"testing"

	"github.com/milepost-log/milepost/verify"
)

// The client rejects a response that contains a different record from the one requested.
func TestResponseMustMatchTheRecord(t *testing.T) {
	t.Parallel()
	asked := verify.LeafHash([]byte("this one"))
	if !matchesLeaf(asked, []byte("this one"), false) || matchesLeaf(asked, []byte("another"), false) || matchesLeaf(asked, []byte("this one"), true) {
		t.Error("matchesLeaf does not distinguish the requested record from other responses")
	}
}
