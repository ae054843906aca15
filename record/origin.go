package record

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/milepost-log/milepost/record/jcs"
)

// Origin computes the origin of a log: its name, followed by the first 20 bytes of SHA-256("milepost/origin@v1\n"
// || JCS(founding)) in hex. This binds a genesis record to one origin.
func Origin(name string, founding jcs.Value) string {
	h := sha256.Sum256(append([]byte("milepost/origin@v1\n"), founding.Bytes()...))
	return name + "/" + hex.EncodeToString(h[:20])
}

// FitsOrigin reports whether the origin is derived from the hash of the given "founding" object of a genesis record.
func FitsOrigin(origin string, founding jcs.Value) bool {
	name, _, ok := cutLast(origin, "/")
	return ok && Origin(name, founding) == origin
}

// Fingerprint returns the 40 digits of an origin in groups of four, for comparison with the published fingerprint.
func Fingerprint(origin string) string {
	_, digits, _ := cutLast(origin, "/")
	s := ""
	for i, c := range digits {
		if i > 0 && i%4 == 0 {
			s += " "
		}
		s += string(c)
	}
	return s
}

// LogName returns a log's name and fingerprint for display.
func LogName(origin string) string {
	name, _, _ := cutLast(origin, "/")
	return name + ", fingerprint " + Fingerprint(origin)
}
