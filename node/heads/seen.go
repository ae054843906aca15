package heads

import (
	"crypto/sha256"
	"encoding/binary"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/verify"
)

// Seen caches valid checkpoint signatures. A node receives each signature several times: in the cosigner's response,
// on the assembled checkpoint and in gossip.
type Seen struct {
	ed25519 verify.SigCheck
	good    *lru.Cache[[32]byte, struct{}] // digests of the key, text and signature
}

// maxSeen is the cache's capacity, which is enough for a few cosigning rounds in a large cluster.
const maxSeen = 256

// NewSeen returns an empty cache. check verifies plain Ed25519 signatures and must agree with certs.VerifyEd25519.
func NewSeen(check verify.SigCheck) *Seen {
	good, _ := lru.New[[32]byte, struct{}](maxSeen) // fails only if the size is not positive
	return &Seen{ed25519: check, good: good}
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
	if s.good.Contains(what) {
		return true
	}
	if v.Type() == certs.Ed25519 {
		if !s.ed25519(v.Public(), text, sig) {
			return false
		}
	} else if !v.Verify(text, sig) {
		return false
	}
	s.good.Add(what, struct{}{})
	return true
}
