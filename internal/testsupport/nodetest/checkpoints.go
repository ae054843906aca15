package nodetest

import (
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/verify"
)

// Published fetches a node's latest cosigned checkpoint.
func (c *Harness) Published(id string) []byte {
	c.T.Helper()
	head, err := c.As(id, "").Get(c.T.Context(), "/checkpoint")
	Must(c.T, err)
	return head
}

// Checkpoint creates a checkpoint that is signed with the log key of the node "log" and cosigned by the other given
// nodes.
func (c *Harness) Checkpoint(size uint64, root [32]byte, log string, cosigners ...string) []byte {
	c.T.Helper()
	head := verify.Checkpoint{Origin: c.Origin, Size: size, Root: root}
	n := certs.Note{Text: head.Text()}
	add := func(s certs.Signer, err error) {
		Must(c.T, err)
		sig, err := s.Sign([]byte(n.Text))
		Must(c.T, err)
		n.Sigs = append(n.Sigs, sig)
	}
	add(c.Key("node/"+log, keyfile.UseLog).Signer())
	for _, id := range cosigners {
		add(c.Key("node/"+id, keyfile.UseCosigner).Cosigner(time.Now))
	}
	return n.Bytes()
}

func (c *Harness) CheckpointText(size uint64, root [32]byte) string {
	return (&verify.Checkpoint{Origin: c.Origin, Size: size, Root: root}).Text()
}
