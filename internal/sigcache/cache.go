package sigcache

import (
	"crypto/sha512"
	"sync/atomic"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"

	"github.com/milepost-log/milepost/certs"
)

// Cache holds the precomputed forms of recently used keys. It is safe for concurrent use.
type Cache struct {
	busyAt uint32 // verifications after which a key gets a precomputed table

	keys *lru.Cache[[32]byte, *expanded] // by public key
	busy *lru.Cache[*expanded, struct{}] // keys with a table; eviction discards the table
}

type expanded struct {
	public [32]byte
	key    *voi.ExpandedPublicKey
	checks atomic.Uint32                               // number of verifications with this key, which is compared with busyAt
	table  atomic.Pointer[curve.EdwardsBasepointTable] // multiples of the negated public key; nil for a rarely used key
}

const (
	maxExpanded = 4096 // cached keys, about 1.3 kB each
	maxTables   = 256  // cached tables, about 40 kB each
	// A key gets a table only after this many verifications, because building a table costs as much as several
	// verifications.
	busyAt = 64
)

var voiOptions = &voi.Options{Verify: &voi.VerifyOptions{
	AllowSmallOrderA: true, AllowSmallOrderR: true, CofactorlessVerify: true,
}}

// New returns an empty cache.
func New() *Cache {
	// The constructors fail only if the size is not positive.
	keys, _ := lru.New[[32]byte, *expanded](maxExpanded)
	busy, _ := lru.NewWithEvict(maxTables, func(k *expanded, _ struct{}) {
		k.checks.Store(0)
		k.table.Store(nil)
	})
	return &Cache{busyAt: busyAt, keys: keys, busy: busy}
}

// Verify is a verify.SigCheck.
func (c *Cache) Verify(public, text, sig []byte) bool {
	if len(public) != 32 || len(sig) != 64 || certs.RIsIdentity(sig) {
		return false
	}
	k := c.expand([32]byte(public))
	if k == nil {
		return false
	}
	t := k.table.Load()
	if t == nil && k.checks.Add(1) == c.busyAt {
		t = c.tabulate(k)
	}
	if t != nil {
		return k.verify(t, text, sig)
	}
	return voi.VerifyExpandedWithOptions(k.key, text, sig, voiOptions)
}

// expand returns the cached expansion of a public key, or nil if the key is invalid.
func (c *Cache) expand(public [32]byte) *expanded {
	if k, ok := c.keys.Get(public); ok {
		return k
	}
	if !(*curve.CompressedEdwardsY)(&public).IsCanonicalVartime() {
		return nil
	}
	key, err := voi.NewExpandedPublicKey(public[:])
	if err != nil {
		return nil
	}
	k := &expanded{public: public, key: key}
	c.keys.ContainsOrAdd(public, k)
	return k
}

// tabulate builds a key's table and evicts the oldest table if necessary. An evicted table is soon rebuilt if its
// key is still in frequent use.
func (c *Cache) tabulate(k *expanded) *curve.EdwardsBasepointTable {
	var a curve.EdwardsPoint
	if _, err := a.SetCompressedY((*curve.CompressedEdwardsY)(&k.public)); err != nil {
		return nil // unreachable: expand has validated the key
	}
	t := curve.NewEdwardsBasepointTable(a.Neg(&a))
	k.table.Store(t)
	c.busy.Add(k, struct{}{})
	return t
}

// verify performs the cofactorless check of RFC 8032, R = S·B - k·A, by comparing the encodings of both sides.
func (k *expanded) verify(negA *curve.EdwardsBasepointTable, text, sig []byte) bool {
	s, err := scalar.NewFromCanonicalBytes(sig[32:])
	if err != nil {
		return false // S ≥ L
	}
	h := sha512.New()
	h.Write(sig[:32])
	h.Write(k.public[:])
	h.Write(text)
	var sum [64]byte
	challenge, err := scalar.NewFromBytesModOrderWide(h.Sum(sum[:0]))
	if err != nil {
		return false
	}
	var r, ka curve.EdwardsPoint
	r.MulBasepoint(curve.ED25519_BASEPOINT_TABLE, s)
	r.Add(&r, ka.MulBasepoint(negA, challenge))
	var encoded curve.CompressedEdwardsY
	encoded.SetEdwardsPoint(&r)
	return encoded == curve.CompressedEdwardsY(sig[:32])
}
