package verify

import (
	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
)

// Size limits of a signed checkpoint. An ML-DSA-44 cosignature line takes 3.3 kB, so the maximum number of lines
// just fits within the maximum number of bytes.
const (
	MaxCheckpoint     = 256 << 10 // bytes
	MaxCheckpointSigs = 64        // signature lines, including those from unknown keys
	maxOrigin         = 255       // bytes; the ML-DSA cosigned message stores the length in one byte
)

// Checkpoint is a tree head: the text of a C2SP tlog-checkpoint of exactly
// three lines.
//
//	<origin>
//	<tree size, decimal>
//	<base64 RFC 6962 root hash>
type Checkpoint struct {
	Origin string
	Size   uint64
	Root   [32]byte
}

// ParseCheckpointText parses a checkpoint without signatures, or fails with checkpoint_form. It rejects C2SP
// extension lines, because ML-DSA cosignatures do not cover them. It accepts any C2SP origin of up to 255 bytes, not
// only milepost origins, because nodes also receive requests about other logs.
func ParseCheckpointText(text string) (*Checkpoint, error) {
	bad := func(why string) (*Checkpoint, error) {
		return nil, fault.New("checkpoint_form", "", "not a checkpoint: "+why)
	}
	if len(text) > maxOrigin+128 {
		return bad("its text exceeds the maximum length of the three lines")
	}
	lines, ok := textLines(text, 3)
	if !ok {
		return bad("its text does not have exactly three lines")
	}
	c := &Checkpoint{Origin: lines[0]}
	if !plainText(c.Origin) || len(c.Origin) > maxOrigin {
		return bad("its origin is empty, too long or holds control characters")
	}
	if c.Size, ok = parseCount(lines[1]); !ok {
		return bad("its size is not a canonical decimal")
	}
	if c.Root, ok = parseHash(lines[2]); !ok {
		return bad("its root is not the base64 of 32 bytes")
	}
	if c.Text() != text {
		return bad("the encoding is not canonical")
	}
	return c, nil
}

// Text returns the three lines that the log and cosigners sign.
func (c *Checkpoint) Text() string {
	return c.Origin + "\n" + formatCount(c.Size) + "\n" + formatHash(c.Root) + "\n"
}

// ParseCheckpoint parses a checkpoint and up to MaxCheckpointSigs signature lines from any keys, or fails with
// checkpoint_form. It verifies no signatures.
func ParseCheckpoint(msg []byte) (*Checkpoint, *certs.Note, error) {
	n, err := certs.ParseNote(msg, MaxCheckpoint, MaxCheckpointSigs)
	if err != nil {
		return nil, nil, fault.New("checkpoint_form", "", "not a checkpoint").Because(err)
	}
	// The text of a signed note may contain blank lines. ParseCheckpointText requires exactly three lines, so it
	// also rejects any extra text before the signatures.
	c, err := ParseCheckpointText(n.Text)
	if err != nil {
		return nil, nil, err
	}
	return c, n, nil
}
