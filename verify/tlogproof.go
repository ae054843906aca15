package verify

import (
	"fmt"
	"strings"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/certs/fault"
)

// TLogProofHeader is the first line of a C2SP tlog-proof.
const TLogProofHeader = "c2sp.org/tlog-proof@v1"

// Limits of a tlog-proof. A path in a tree of up to 2^63-1 leaves has at most 63 hashes.
const (
	MaxProofHashes = 64
	MaxTLogProof   = MaxCheckpoint + 4<<10 // bytes
)

// TLogProof is a C2SP tlog-proof. It proves that one leaf is in the log under one
// checkpoint.
//
//	c2sp.org/tlog-proof@v1
//	index <log index>
//	<base64 hash>, zero or more, from the leaf's sibling up
//	<empty line>
//	<checkpoint with its signatures>
type TLogProof struct {
	Index      uint64
	Hashes     [][32]byte
	Checkpoint []byte // the whole note
}

// ParseTLogProof parses a canonically encoded tlog-proof without verifying signatures or inclusion. It rejects
// C2SP's optional "extra" line, which is not authenticated. Errors have the code proof_form or checkpoint_form.
func ParseTLogProof(data []byte) (*TLogProof, error) {
	bad := func(format string, args ...any) (*TLogProof, error) {
		return nil, fault.New("proof_form", "", "not a tlog-proof: "+fmt.Sprintf(format, args...))
	}
	if len(data) > MaxTLogProof {
		return bad("it has %d bytes, but at most %d are allowed", len(data), MaxTLogProof)
	}
	line, rest, ok := strings.Cut(string(data), "\n")
	if !ok || line != TLogProofHeader {
		return bad("its first line is not %s", TLogProofHeader)
	}
	line, rest, ok = strings.Cut(rest, "\n")
	if strings.HasPrefix(line, "extra ") {
		return bad("it has an extra line, which is not allowed because it is not authenticated")
	}
	number, isIndex := strings.CutPrefix(line, "index ")
	if !ok || !isIndex {
		return bad("its second line is not an index line")
	}
	p := &TLogProof{}
	if p.Index, ok = parseCount(number); !ok {
		return bad("its index is not a canonical decimal")
	}
	for {
		line, rest, ok = strings.Cut(rest, "\n")
		if !ok {
			return bad("there is no empty line after its hashes")
		}
		if line == "" {
			break
		}
		if len(p.Hashes) == MaxProofHashes {
			return bad("it has more than %d hashes", MaxProofHashes)
		}
		h, ok := parseHash(line)
		if !ok {
			return bad("hash %d is not the base64 of 32 bytes", len(p.Hashes)+1)
		}
		p.Hashes = append(p.Hashes, h)
	}
	p.Checkpoint = []byte(rest)
	if _, _, err := ParseCheckpoint(p.Checkpoint); err != nil {
		return nil, err
	}
	if string(p.Bytes()) != string(data) {
		return bad("the encoding is not canonical")
	}
	return p, nil
}

// Bytes encodes the proof.
func (p *TLogProof) Bytes() []byte {
	var b strings.Builder
	b.WriteString(TLogProofHeader + "\nindex " + formatCount(p.Index) + "\n")
	for _, h := range p.Hashes {
		b.WriteString(formatHash(h) + "\n")
	}
	b.WriteString("\n")
	b.Write(p.Checkpoint)
	return []byte(b.String())
}

// CheckInclusion verifies that the leaf hash is at Index under the proof's checkpoint, and returns that checkpoint.
// The caller must also verify its signatures with Policy.Check. Errors have the code inclusion or checkpoint_form.
func (p *TLogProof) CheckInclusion(leafHash [32]byte) (*Checkpoint, error) {
	c, _, err := ParseCheckpoint(p.Checkpoint)
	if err != nil {
		return nil, err
	}
	if p.Index >= c.Size {
		return nil, fault.New("inclusion", "", fmt.Sprintf("leaf %d is not in a tree of %d leaves", p.Index, c.Size))
	}
	hashes := make([][]byte, len(p.Hashes))
	for i := range p.Hashes {
		hashes[i] = p.Hashes[i][:]
	}
	if err := proof.VerifyInclusion(rfc6962.DefaultHasher, p.Index, c.Size, leafHash[:], hashes, c.Root[:]); err != nil {
		// Omit the library's message, which prints hashes as lists of bytes.
		return nil, fault.New("inclusion", "", fmt.Sprintf("the proof does not lead from the leaf at index %d to the root of %d leaves", p.Index, c.Size))
	}
	return c, nil
}
