package receipt

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"

	"github.com/transparency-dev/merkle/rfc6962"
)

const saltBytes = 32

var hasher = rfc6962.DefaultHasher

// NewSalt returns a random salt for an event or an anchor.
func NewSalt() []byte {
	salt := make([]byte, saltBytes)
	rand.Read(salt)
	return salt
}

// LeafHash returns the Merkle leaf hash of an encoded event.
func LeafHash(salt []byte, event string) []byte {
	return hasher.HashLeaf(slices.Concat([]byte("milepost/event@v1\n"), salt, []byte(event)))
}

// Batch holds the leaf hashes of the events under one anchor. It must not be empty.
type Batch [][]byte

// Commitment returns the value that the batch's anchor publishes.
func (b Batch) Commitment(salt []byte) string { return commitment(salt, uint64(len(b)), b.root()) }

func commitment(salt []byte, size uint64, root []byte) string {
	input := slices.Concat([]byte("milepost/anchor@v1\n"), salt, binary.BigEndian.AppendUint64(nil, size), root)
	return fmt.Sprintf("%x", sha256.Sum256(input))
}

// Path returns the inclusion proof of the leaf at an index.
func (b Batch) Path(index int) [][]byte {
	if len(b) == 1 {
		return nil
	}
	left, right := b.split()
	if index < len(left) {
		return append(left.Path(index), right.root())
	}
	return append(right.Path(index-len(left)), left.root())
}

func (b Batch) root() []byte {
	if len(b) == 1 {
		return b[0]
	}
	left, right := b.split()
	return hasher.HashChildren(left.root(), right.root())
}

// split divides the batch at the largest power of two below its size.
func (b Batch) split() (left, right Batch) {
	middle := 1 << (bits.Len(uint(len(b)-1)) - 1)
	return b[:middle], b[middle:]
}
