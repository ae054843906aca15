package stamp

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"

	"golang.org/x/crypto/cryptobyte"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
)

// KeyPrefix begins the key name of a timestamp line. The authority's name follows.
const KeyPrefix = "rfc3161/"

// Limits of a line. The token is limited to rfc3161.MaxToken bytes.
const (
	MaxLeaves = 256
	maxHashes = 64 // per inclusion proof
)

// Line is a token over a checkpoint, together with proofs that the checkpoint includes certain leaves. The checkpoint
// is usually older than the checkpoint that carries the line.
type Line struct {
	Authority string
	Size      uint64
	Root      [32]byte
	Token     []byte // RFC 3161 token over the checkpoint's text
	Leaves    []Leaf // in ascending order of index
}

// Leaf is the inclusion proof of one leaf in the timestamped checkpoint.
type Leaf struct {
	Index  uint64
	Hashes [][32]byte
}

// keyID follows C2SP signed-note, which reserves the type 0xff for formats with a longer identifier.
func keyID(name string) uint32 {
	hash := sha256.Sum256([]byte(name + "\n\xffmilepost/timestamp@v1"))
	return binary.BigEndian.Uint32(hash[:])
}

// IsLine reports whether a signature line is meant to be a timestamp line.
func IsLine(sig certs.Sig) bool {
	return strings.HasPrefix(sig.Name, KeyPrefix) && sig.ID == keyID(sig.Name)
}

// Sig encodes the line, which must be within the limits.
func (l *Line) Sig() certs.Sig {
	data := binary.BigEndian.AppendUint64(nil, l.Size)
	data = append(data, l.Root[:]...)
	data = binary.BigEndian.AppendUint16(data, uint16(len(l.Token)))
	data = append(data, l.Token...)
	for _, leaf := range l.Leaves {
		data = binary.BigEndian.AppendUint64(data, leaf.Index)
		data = append(data, byte(len(leaf.Hashes)))
		for _, hash := range leaf.Hashes {
			data = append(data, hash[:]...)
		}
	}
	name := KeyPrefix + l.Authority
	return certs.Sig{Name: name, ID: keyID(name), Bytes: data}
}

// ParseLine decodes a timestamp line, or fails with timestamp_form.
func ParseLine(sig certs.Sig) (*Line, error) {
	bad := func(format string, args ...any) (*Line, error) {
		return nil, fault.New("timestamp_form", "", "not a timestamp line: "+fmt.Sprintf(format, args...))
	}
	l := &Line{Authority: strings.TrimPrefix(sig.Name, KeyPrefix)}
	if !IsLine(sig) || !certs.ValidName(l.Authority) {
		return bad("its key name or key ID is invalid")
	}
	data := cryptobyte.String(sig.Bytes)
	var token cryptobyte.String
	if !data.ReadUint64(&l.Size) || !data.CopyBytes(l.Root[:]) || !data.ReadUint16LengthPrefixed(&token) {
		return bad("it is truncated")
	}
	if l.Token = token; len(token) > rfc3161.MaxToken {
		return bad("its token has more than %d bytes", rfc3161.MaxToken)
	}
	for !data.Empty() {
		if len(l.Leaves) == MaxLeaves {
			return bad("it has more than %d leaves", MaxLeaves)
		}
		leaf, ok := readLeaf(&data)
		if !ok {
			return bad("an inclusion proof is truncated or has more than %d hashes", maxHashes)
		}
		if leaf.Index >= l.Size || len(l.Leaves) > 0 && leaf.Index <= l.Leaves[len(l.Leaves)-1].Index {
			return bad("its leaves are not in ascending order within the tree")
		}
		l.Leaves = append(l.Leaves, leaf)
	}
	if len(l.Leaves) == 0 {
		return bad("it has no leaves")
	}
	return l, nil
}

func readLeaf(data *cryptobyte.String) (leaf Leaf, ok bool) {
	var count uint8
	if !data.ReadUint64(&leaf.Index) || !data.ReadUint8(&count) || count > maxHashes {
		return leaf, false
	}
	leaf.Hashes = make([][32]byte, count)
	for i := range leaf.Hashes {
		if !data.CopyBytes(leaf.Hashes[i][:]) {
			return leaf, false
		}
	}
	return leaf, true
}
