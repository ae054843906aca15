package node_test

import (
	"bytes"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/nodetest"
	"github.com/milepost-log/milepost/node"
)

// A node that exchanges its cosigner key signs with the old and the new one for
// a while, and the leader may know one of them only. The other is ignored, as
// C2SP tlog-witness has it, and nobody is accused.
func TestAnUnknownKeyBesideAGoodSignature(t *testing.T) {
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
	c.Ack("leeds", c.Readings(1)...) // which needs mutual's signature
	if refused := c.Nodes["lyon"].Status().Refused; len(refused) > 0 {
		t.Errorf("lyon accuses: %+v", refused)
	}
}
