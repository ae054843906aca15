package keyring_test

import (
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/fixture"
	"github.com/milepost-log/milepost/node/internal/keyring"
	"github.com/milepost-log/milepost/verify"
)

func TestRotationRetainsThePreviousKey(t *testing.T) {
	c := fixture.Cluster(t, 1)
	n := fixture.Open(t, c, "lyon")
	self := n.Registry.Nodes()["lyon"]
	ring, err := keyring.Open(keyring.Config{
		ID: n.ID, Origin: n.Origin, Cluster: c, Now: time.Now,
		Registered: func() (*verify.Node, error) { return self, nil },
	}, nil)
	fixture.Must(t, err)
	previous := self.Log.VKey
	next, _, err := cluster.KeyAt(c.NextKeyPath("node/lyon", keyfile.UseLog), keyfile.UseLog, n.Origin, nil)
	fixture.Must(t, err)
	public, err := next.Public()
	fixture.Must(t, err)
	if pending := ring.Pending(); !slices.Equal(pending, []string{keyfile.UseLog}) {
		t.Errorf("pending keys: %q", pending)
	}

	self.Log.VKey = "a key without a file"
	if err := ring.Reload(); fault.Code(err) != "key_file" || ring.Has(keyfile.UseLog, public) {
		t.Errorf("the reload must fail and change nothing: %v", err)
	}
	self.Log.VKey = public
	fixture.Must(t, ring.Reload())
	if !ring.Has(keyfile.UseLog, previous) || !ring.Has(keyfile.UseLog, public) || len(ring.Pending()) != 0 {
		t.Error("after the rotation the ring must hold both keys, with none pending")
	}
}
