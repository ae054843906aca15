package verify

import (
	"encoding/hex"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
)

// fingerprintLen is the number of hex digits at the end of an origin. They encode the first 20 bytes of the hash of
// the genesis record's "founding" object.
const fingerprintLen = 40

// CheckOrigin validates the syntax of an origin: a name, "/", and 40 lower-case hex digits. It fails with
// origin_form and does not compare the digits with a genesis.
func CheckOrigin(origin string) error {
	cut := strings.LastIndexByte(origin, '/')
	if cut < 0 {
		return fault.New("origin_form", "", "an origin has the form name/fingerprint")
	}
	name, digits := origin[:cut], origin[cut+1:]
	if raw, err := hex.DecodeString(digits); err != nil || len(digits) != fingerprintLen || hex.EncodeToString(raw) != digits {
		return fault.New("origin_form", "", "an origin ends in 40 lower-case hex digits")
	}
	if !certs.ValidName(name) {
		return fault.New("origin_form", "", "the name before an origin's fingerprint is not valid")
	}
	return nil
}
