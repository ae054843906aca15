package certs

import (
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// pinPrefix is the DER SubjectPublicKeyInfo header of an Ed25519 key (RFC 8410 section 4). A pin is the whole
// structure in hex, so it matches the bytes from `openssl pkey -pubout`.
const pinPrefix = "302a300506032b6570032100"

// PinSize is the length of a pin in hex digits.
const PinSize = len(pinPrefix) + 2*ed25519.PublicKeySize

func formatPin(public ed25519.PublicKey) string { return pinPrefix + hex.EncodeToString(public) }

// PinPossessed verifies a proof of possession for the TLS key with the given pin.
func PinPossessed(pin, origin, name string, proof []byte) bool {
	public, err := ParsePin(pin)
	return err == nil && VerifyEd25519(public, PossessionText(origin, name, "tls", pin), proof)
}

// ParsePin parses a pin in the format returned by Pin. It rejects non-canonical and small-order keys with key_weak,
// because anyone could complete a handshake with such a key.
func ParsePin(s string) (ed25519.PublicKey, error) {
	public, err := hex.DecodeString(strings.TrimPrefix(s, pinPrefix))
	if err != nil || len(s) != PinSize || formatPin(public) != s {
		return nil, fault.New("pin_form", "",
			fmt.Sprintf("a TLS key is %d lower-case hex digits that begin with %s", PinSize, pinPrefix)).
			WithHint("run `milepost key show` to print the key")
	}
	if err := CheckEd25519Public(public); err != nil {
		return nil, err
	}
	return public, nil
}
