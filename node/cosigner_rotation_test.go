package node_test

import (
	"bytes"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// During a key rotation a node cosigns with two keys. The leader ignores the key that it does not know, as C2SP
// tlog-witness requires, and does not blame the node.
func TestUnknownCosignerKeyIsIgnored(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id != "mutual" {
			return
		}
		cfg.Lie(node.Lies{Cosign: func(sigs []certs.Sig) []certs.Sig {
			next := certs.Sig{Name: sigs[0].Name, ID: sigs[0].ID + 1, Bytes: bytes.Clone(sigs[0].Bytes)}
			return append([]certs.Sig{next}, sigs...)
		}})
	})
	lead(c, "lyon")
	c.StopNode("turin")
	c.Ack("leeds", c.Readings(1)...) // needs mutual's cosignature
	if refused := c.Nodes["lyon"].Status().Refused; len(refused) > 0 {
		t.Errorf("lyon blamed a peer: %+v", refused)
	}
}
