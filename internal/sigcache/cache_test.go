package sigcache

import (
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/binary"
	"fmt"
	"math/big"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"

	"github.com/milepost-log/milepost/certs"
)

// Any disagreement between signature verifiers would split the cluster from its clients. These tests compare the
// node's verifiers, with and without precomputed tables, against certs and the standard library. They cover valid
// and corrupted signatures and the edge cases in "Taming the many EdDSAs" (Chalkias et al., 2020): small-order and
// mixed-order points, non-canonical encodings, and S at or above the group order.

var (
	byExpanded = withTableAt(0) // never builds a table
	byTable    = withTableAt(1)
)

func withTableAt(checks uint32) *Cache {
	c := New()
	c.busyAt = checks
	return c
}

// agree checks that all verifiers give the same result, and returns it.
func agree(t testing.TB, public, text, sig []byte) bool {
	t.Helper()
	want := certs.VerifyEd25519(public, text, sig)
	for way, c := range map[string]*Cache{"an expanded key": byExpanded, "a table": byTable} {
		if got := c.Verify(public, text, sig); got != want {
			t.Fatalf("the node returns %v with %s, but certs returns %v\nkey  %x\ntext %x\nsig  %x", got, way, want, public, text, sig)
		}
	}
	if len(public) != 32 || len(sig) != 64 || certs.RIsIdentity(sig) || !(*curve.CompressedEdwardsY)(public).IsCanonicalVartime() {
		return want // the standard library accepts non-canonical keys and any R
	}
	if got := ed25519.Verify(public, text, sig); got != want {
		t.Fatalf("the standard library returns %v, but certs returns %v\nkey  %x\ntext %x\nsig  %x", got, want, public, text, sig)
	}
	return want
}

// A frequently used key gets a table, and the oldest table is evicted when the cache is full. Neither changes which
// signatures are accepted.
func TestBusyKeysGetTables(t *testing.T) {
	t.Parallel()
	c := withTableAt(3)
	tables := func() (n int) {
		for _, e := range c.keys.Values() {
			if e.table.Load() != nil {
				n++
			}
		}
		return n
	}
	for i := range maxTables + 2 {
		f := forged{secret: fmt.Sprint("secret ", i), nonce: "nonce", text: []byte("text")}
		public, sig := f.make()
		if want := min(i, maxTables); tables() != want {
			t.Fatalf("%d tables before key %d, want %d", tables(), i, want)
		}
		for n := range 3 {
			if !c.Verify(public, f.text, sig) || c.Verify(public, f.text[:2], sig) {
				t.Fatalf("key %d, check %d: a good signature is refused or a bad one accepted", i, n+1)
			}
		}
	}
	if tables() != maxTables || c.busy.Len() != maxTables {
		t.Errorf("%d tables, %d busy keys", tables(), c.busy.Len())
	}
}

func BenchmarkVerify(b *testing.B) {
	f := forged{secret: "secret", nonce: "nonce", text: make([]byte, 500)}
	public, sig := f.make()
	for name, c := range map[string]*Cache{"expanded": withTableAt(0), "table": withTableAt(1)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if !c.Verify(public, f.text, sig) {
					b.Fatal("refused")
				}
			}
		})
	}
}

// groupOrder is L of RFC 8032 section 5.1.
var groupOrder, _ = new(big.Int).SetString("7237005577332262213973186563042994240857116359379907606001950938285454250989", 10)

func scalarOf(seed string) *scalar.Scalar {
	h := sha512.Sum512([]byte(seed))
	s, err := scalar.NewFromBytesModOrderWide(h[:])
	if err != nil {
		panic(err)
	}
	return s
}

// encode serialises a point. If "odd" is true, y is left unreduced where possible (y + p fits in 255 bits for y <
// 19). If "flip" is true, the sign bit is inverted, which is non-canonical for x = 0.
func encode(p *curve.EdwardsPoint, odd, flip bool) []byte {
	b, err := p.MarshalBinary()
	if err != nil {
		panic(err)
	}
	small := true
	for _, v := range b[1:31] {
		small = small && v == 0
	}
	if odd && small && b[0] < 19 && b[31]&0x7f == 0 {
		sign := b[31] & 0x80
		b = append([]byte{b[0] + 0xed}, make([]byte, 31)...)
		for i := 1; i < 31; i++ {
			b[i] = 0xff
		}
		b[31] = 0x7f | sign
	}
	if flip {
		b[31] ^= 0x80
	}
	return b
}

// forged describes a signature made with a known secret. Its key and R may have a small-order component or a
// non-canonical encoding, and S may be out of range.
type forged struct {
	secret, nonce string // "" is the zero scalar, which gives a pure small-order point
	torsionA      int    // 0 to 7
	torsionR      int
	oddA, oddR    bool
	flipA, flipR  bool
	overS         int // multiple of L added to S
	negateS       bool
	text          []byte
}

func (f forged) make() (public, sig []byte) {
	point := func(seed string, torsion int) (*scalar.Scalar, *curve.EdwardsPoint) {
		s, p := scalar.New(), curve.NewEdwardsPoint().Identity()
		if seed != "" {
			s = scalarOf(seed)
			p.MulBasepoint(curve.ED25519_BASEPOINT_TABLE, s)
		}
		return s, p.Add(p, curve.EIGHT_TORSION[torsion&7])
	}
	a, A := point(f.secret, f.torsionA)
	r, R := point(f.nonce, f.torsionR)
	public = encode(A, f.oddA, f.flipA)
	rBytes := encode(R, f.oddR, f.flipR)
	h := sha512.New()
	h.Write(rBytes)
	h.Write(public)
	h.Write(f.text)
	k, err := scalar.NewFromBytesModOrderWide(h.Sum(nil))
	if err != nil {
		panic(err)
	}
	s := scalar.New().Mul(k, a)
	s.Add(s, r)
	if f.negateS {
		s.Neg(s)
	}
	le := make([]byte, 32)
	if err := s.ToBytes(le); err != nil {
		panic(err)
	}
	n := new(big.Int).SetBytes(reversed(le))
	n.Add(n, new(big.Int).Mul(groupOrder, big.NewInt(int64(f.overS))))
	if n.BitLen() > 256 {
		n.SetBit(new(big.Int), 256, 1).Sub(n, big.NewInt(1))
	}
	return public, append(rBytes, reversed(n.FillBytes(make([]byte, 32)))...)
}

func reversed(b []byte) []byte {
	out := make([]byte, len(b))
	for i := range b {
		out[len(b)-1-i] = b[i]
	}
	return out
}

// Try every torsion component and encoding of the key and R, with and without a secret. The challenge determines
// whether the torsion cancels, so several messages are used to produce both outcomes.
func TestSignaturesOfSmallAndMixedOrder(t *testing.T) {
	t.Parallel()
	accepted, refused := 0, 0
	for i := range 8 {
		for j := range 8 {
			for _, secret := range []string{"", "secret"} {
				for _, nonce := range []string{"", "nonce"} {
					for odd := range 16 {
						f := forged{secret: secret, nonce: nonce, torsionA: i, torsionR: j,
							oddA: odd&1 > 0, oddR: odd&2 > 0, flipA: odd&4 > 0, flipR: odd&8 > 0}
						for n := range 2 {
							f.text = fmt.Appendf(nil, "text %d", n)
							public, sig := f.make()
							if agree(t, public, f.text, sig) {
								accepted++
							} else {
								refused++
							}
						}
					}
				}
			}
		}
	}
	if accepted < 100 || refused < 100 {
		t.Errorf("%d signatures were accepted and %d refused; the vectors must produce both outcomes", accepted, refused)
	}
}

// S must be below the group order, and R must not be the neutral element.
func TestSignatureEdges(t *testing.T) {
	t.Parallel()
	text := []byte("text")
	f := forged{secret: "secret", nonce: "nonce", text: text}
	public, sig := f.make()
	if !agree(t, public, text, sig) {
		t.Fatal("an honest signature is refused")
	}
	for over := 1; over <= 15; over++ {
		f.overS = over
		if public, sig := f.make(); agree(t, public, text, sig) {
			t.Errorf("S + %d L is accepted", over)
		}
	}
	f = forged{secret: "secret", text: text} // R is the neutral element, S = h a
	if public, sig := f.make(); agree(t, public, text, sig) {
		t.Error("a signature whose R is the neutral element was accepted, although it reveals the key")
	}
	for bit := range 512 {
		bad := append([]byte{}, sig...)
		bad[bit/8] ^= 1 << (bit % 8)
		if agree(t, public, text, bad) {
			t.Errorf("flipping bit %d of the signature was not detected", bit)
		}
	}
	for bit := range 256 {
		bad := append([]byte{}, public...)
		bad[bit/8] ^= 1 << (bit % 8)
		if agree(t, bad, text, sig) {
			t.Errorf("flipping bit %d of the key was not detected", bit)
		}
	}
	for _, n := range []int{0, 31, 33, 63, 64, 65} {
		agree(t, public, text, make([]byte, n))
		agree(t, make([]byte, n), text, sig)
	}
	for _, fill := range []byte{0x00, 0x01, 0x7f, 0x80, 0xff} {
		all := make([]byte, 64)
		for i := range all {
			all[i] = fill
		}
		agree(t, all[:32], text, sig)
		agree(t, public, text, all)
		agree(t, all[:32], text, all)
	}
}

// FuzzSignatures compares the verifiers on raw input and on forged signatures derived from it.
func FuzzSignatures(f *testing.F) {
	honest := forged{secret: "a", nonce: "b", text: []byte("text")}
	public, sig := honest.make()
	f.Add(public, honest.text, sig, uint32(0))
	for _, steer := range []uint32{0x00000001, 0x00000108, 0x0000ffff, 0x00010000, 0x00f30000, 0x0f000000} {
		f.Add(public, []byte("another"), sig, steer)
	}
	for i := range 8 {
		weak := forged{torsionA: i, torsionR: i, oddA: i&1 > 0, text: []byte("text")}
		p, s := weak.make()
		f.Add(p, weak.text, s, uint32(i)<<4|uint32(i))
	}
	f.Fuzz(func(t *testing.T, public, text, sig []byte, steer uint32) {
		agree(t, public, text, sig)
		bit := func(n int) bool { return steer>>n&1 > 0 }
		made := forged{torsionA: int(steer & 7), torsionR: int(steer >> 4 & 7), oddA: bit(8), oddR: bit(9), flipA: bit(10), flipR: bit(11),
			overS: int(steer >> 16 & 15), negateS: bit(12), text: text}
		if bit(13) {
			made.secret = string(binary.BigEndian.AppendUint32([]byte("a"), steer))
		}
		if bit(14) {
			made.nonce = string(sig) + "b"
		}
		p, s := made.make()
		agree(t, p, text, s)
		// A forged key with the given signature, and the reverse.
		agree(t, p, text, sig)
		agree(t, public, text, s)
		if len(sig) == 64 {
			agree(t, p, text, append(append([]byte{}, s[:32]...), sig[32:]...))
			agree(t, p, text, append(append([]byte{}, sig[:32]...), s[32:]...))
		}
	})
}
