package heads

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/verify"
)

// counted counts a key's verifications.
type counted struct {
	certs.Verifier
	asked *int
}

func (c counted) Verify(text, sig []byte) bool { *c.asked++; return c.Verifier.Verify(text, sig) }

// The cache holds only valid signatures, keyed by signature, text and key. Anything else is verified every time.
func TestSeenSignatures(t *testing.T) {
	t.Parallel()
	verifier := func(s certs.Signer) certs.Verifier {
		v, err := certs.ParseVKey(s.VKey())
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	text := func(size uint64) []byte {
		return []byte((&verify.Checkpoint{Origin: "log.example", Size: size}).Text())
	}
	signers := map[string]func(name string, seed []byte) (certs.Signer, error){
		"log": certs.NewEd25519Signer,
		"cosigner": func(name string, seed []byte) (certs.Signer, error) {
			return certs.NewCosigner(name, seed, time.Now)
		},
	}
	for use, make := range signers {
		t.Run(use, func(t *testing.T) {
			t.Parallel()
			one, err := make("one", bytes.Repeat([]byte{1}, 32))
			if err != nil {
				t.Fatal(err)
			}
			two, err := make("one", bytes.Repeat([]byte{2}, 32))
			if err != nil {
				t.Fatal(err)
			}
			renamed, err := make("other", bytes.Repeat([]byte{1}, 32))
			if err != nil {
				t.Fatal(err)
			}
			asked := 0
			seen := NewSeen(func(public, text, sig []byte) bool { asked++; return certs.VerifyEd25519(public, text, sig) })
			v := counted{verifier(one), &asked}
			sig, err := one.Sign(text(1))
			if err != nil {
				t.Fatal(err)
			}
			say := func(what string, v counted, text, sig []byte, want bool, wantAsked int) {
				t.Helper()
				asked = 0
				if got := seen.Verify(v, text, sig); got != want || got != v.Verifier.Verify(text, sig) {
					t.Errorf("%s: %v", what, got)
				}
				if asked != wantAsked {
					t.Errorf("%s: got %d verifications, want %d", what, asked, wantAsked)
				}
			}
			say("the first time", v, text(1), sig.Bytes, true, 1)
			say("again", v, text(1), sig.Bytes, true, 0)
			for range 2 {
				say("another text", v, text(2), sig.Bytes, false, 1)
				bad := append([]byte{}, sig.Bytes...)
				bad[len(bad)-1] ^= 1
				say("another signature", v, text(1), bad, false, 1)
				say("another key", counted{verifier(two), &asked}, text(1), sig.Bytes, false, 1)
				if use == "cosigner" { // its signature covers its name
					say("another name", counted{verifier(renamed), &asked}, text(1), sig.Bytes, false, 1)
				}
			}
			for i := range uint64(maxSeen) {
				s, err := one.Sign(text(i + 2))
				if err != nil {
					t.Fatal(err)
				}
				say(fmt.Sprint("size ", i+2), v, text(i+2), s.Bytes, true, 1)
			}
			say("after many others", v, text(1), sig.Bytes, true, 1)
			if seen.good.Len() != maxSeen {
				t.Errorf("the cache holds %d signatures", seen.good.Len())
			}
		})
	}
}
