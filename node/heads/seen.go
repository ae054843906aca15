package heads

import (
	"crypto/sha256"
	"encoding/binary"
	"sync"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/verify"
)

// Seen caches valid checkpoint signatures. A node receives each signature several times: in the cosigner's response,
// on the assembled checkpoint and in gossip.
type Seen struct {
	ed25519 verify.SigCheck

	mu     sync.Mutex
	good   map[[32]byte]bool
	recent [maxSeen][32]byte // ring buffer of the keys in good, for eviction
	next   int
}

// maxSeen is the cache's capacity, which is enough for a few cosigning rounds in a large cluster.
const maxSeen = 256

// NewSeen returns an empty cache. check verifies plain Ed25519 signatures and must agree with certs.VerifyEd25519.
func NewSeen(check verify.SigCheck) *Seen {
	return &Seen{ed25519: check, good: map[[32]byte]bool{}}
}

// Verify returns the same result as v.Verify, using the cache.
func (s *Seen) Verify(v certs.Verifier, text, sig []byte) bool {
	h := sha256.New()
	var size [8]byte
	for _, part := range [][]byte{{v.Type()}, []byte(v.Name()), v.Public(), text, sig} {
		h.Write(binary.BigEndian.AppendUint64(size[:0], uint64(len(part))))
		h.Write(part)
	}
	var what [32]byte
	h.Sum(what[:0])
	s.mu.Lock()
	known := s.good[what]
	s.mu.Unlock()
	if known {
		return true
	}
	if v.Type() == certs.Ed25519 {
		if !s.ed25519(v.Public(), text, sig) {
			return false
		}
	} else if !v.Verify(text, sig) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.good[what] {
		delete(s.good, s.recent[s.next])
		s.good[what], s.recent[s.next] = true, what
		s.next = (s.next + 1) % maxSeen
	}
	return true
}
