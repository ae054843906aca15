package verify

import (
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
)

// SealHeader is the first line of a seal.
const SealHeader = "milepost/seal@v1"

// MaxSeal is the size limit of a seal in bytes, more than twice the size of a typical seal.
const MaxSeal = 512

// Seal is the leaf that ends every batch. Its text is six lines:
//
//	milepost/seal@v1
//	<origin>
//	<log index of this seal>
//	<time, YYYY-MM-DDThh:mm:ss.mmmZ>
//	<log index of the previous seal; 0 for none>
//	<base64 root of the index>
//
// The header distinguishes it from a record, and it has exactly one encoding.
type Seal struct {
	Origin    string
	Index     uint64   // log index of this seal; at least 1, because every batch contains a record
	Time      int64    // milliseconds since 1970 UTC; the log time of its batch
	Prev      uint64   // log index of the previous seal, below Index; 0 for none
	IndexRoot [32]byte // root of the history index, covering every leaf before this seal
}

// ParseSeal parses a canonically encoded seal, or fails with seal_form. The caller must compare Index with the
// leaf's position, and Time and Prev with the previous seal.
func ParseSeal(leaf []byte) (*Seal, error) {
	bad := func(format string, args ...any) (*Seal, error) {
		return nil, fault.New("seal_form", "", "not a seal: "+fmt.Sprintf(format, args...))
	}
	if len(leaf) > MaxSeal {
		return bad("it has %d bytes, but at most %d are allowed", len(leaf), MaxSeal)
	}
	lines, ok := textLines(string(leaf), 6)
	if !ok {
		return bad("it does not have exactly six lines")
	}
	if lines[0] != SealHeader {
		return bad("its first line is not %s", SealHeader)
	}
	s := &Seal{Origin: lines[1]}
	if err := CheckOrigin(s.Origin); err != nil {
		return bad("%v", err)
	}
	if s.Index, ok = parseCount(lines[2]); !ok || s.Index == 0 {
		return bad("its index is not a canonical decimal above 0")
	}
	var err error
	if s.Time, err = ParseLogTime(lines[3]); err != nil {
		return bad("%v", err)
	}
	if s.Prev, ok = parseCount(lines[4]); !ok || s.Prev >= s.Index {
		return bad("the previous seal's index is not a canonical decimal below this seal's index")
	}
	if s.IndexRoot, ok = parseHash(lines[5]); !ok {
		return bad("its index root is not the base64 of 32 bytes")
	}
	if string(s.Bytes()) != string(leaf) {
		return bad("the encoding is not canonical")
	}
	return s, nil
}

// Bytes encodes the seal as a leaf without validating its fields.
func (s *Seal) Bytes() []byte {
	return []byte(SealHeader + "\n" +
		s.Origin + "\n" +
		formatCount(s.Index) + "\n" +
		FormatLogTime(s.Time) + "\n" +
		formatCount(s.Prev) + "\n" +
		formatHash(s.IndexRoot) + "\n")
}
