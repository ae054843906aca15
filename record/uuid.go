package record

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// uuidLength is the length of a UUID's text: 32 hex digits and four dashes.
const uuidLength = 36

// uuidDigits marks the lower-case hexadecimal digits. A lookup is faster than comparisons, whose branches the CPU
// cannot predict for random digits.
var uuidDigits = func() (valid [256]bool) {
	for _, c := range "0123456789abcdef" {
		valid[c] = true
	}
	return valid
}()

// ParseUUID parses a UUID of any version in the text form of RFC 9562 section 4. It accepts only lower case. The
// error code is id_form.
func ParseUUID(s string) ([16]byte, error) {
	var u [16]byte
	bad := func(why string) ([16]byte, error) {
		return [16]byte{}, fault.New("id_form", "", fmt.Sprintf("%s is not a UUID: %s", quoteShort(s), why)).
			WithHint("the form is 8-4-4-4-12 lower-case hexadecimal digits")
	}
	if len(s) != uuidLength {
		return bad(fmt.Sprintf("it has %d characters, not %d", len(s), uuidLength))
	}
	digits := make([]byte, 0, 32)
	for i := 0; i < len(s); i++ {
		c := s[i]
		dash := i == 8 || i == 13 || i == 18 || i == 23
		switch {
		case dash && c == '-':
		case !dash && uuidDigits[c]:
			digits = append(digits, c)
		case c >= 'A' && c <= 'F':
			return bad("it has upper-case digits")
		default:
			return bad(fmt.Sprintf("character %d is invalid", i+1))
		}
	}
	if _, err := hex.Decode(u[:], digits); err != nil {
		return bad(err.Error())
	}
	return u, nil
}

// FormatUUID formats a UUID in the form that ParseUUID accepts.
func FormatUUID(u [16]byte) string {
	h := hex.EncodeToString(u[:])
	return h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:]
}

// CheckUUIDv7 validates a version 7 UUID (RFC 9562 section 5.7), or fails with id_form. It ignores the timestamp,
// which the author chose.
func CheckUUIDv7(s string) error {
	u, err := ParseUUID(s)
	if err != nil {
		return err
	}
	if u[6]>>4 != 7 || u[8]>>6 != 0b10 {
		return fault.New("id_form", "", fmt.Sprintf("%s is a UUID, but not of version 7", s)).
			WithHint("the 15th character must be 7, and the 20th must be 8, 9, a or b")
	}
	return nil
}

// NewUUIDv7 creates an ID from the time in milliseconds and 74 random bits.
func NewUUIDv7(now time.Time, random io.Reader) (string, error) {
	var u [16]byte
	if _, err := io.ReadFull(random, u[6:]); err != nil {
		return "", fmt.Errorf("random bits of a UUID: %w", err)
	}
	return FormatUUID(UUIDv7(now.UnixMilli(), u)), nil
}

// UUIDTime returns the time in a version 7 UUID.
func UUIDTime(u [16]byte) time.Time {
	return time.UnixMilli(int64(binary.BigEndian.Uint64(u[:8]) >> 16))
}

// UUIDv7 builds a version 7 UUID from a Unix time in milliseconds and the bytes rest[6:]. The version and variant
// overwrite six bits of those bytes. The time is clamped to 48 bits.
func UUIDv7(ms int64, rest [16]byte) [16]byte {
	ms = min(max(ms, 0), 1<<48-1)
	var stamp [8]byte
	binary.BigEndian.PutUint64(stamp[:], uint64(ms))
	u := rest
	copy(u[:6], stamp[2:])
	u[6] = u[6]&0x0f | 0x70
	u[8] = u[8]&0x3f | 0x80
	return u
}
