package verify

import (
	"encoding/base64"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxIndex is the largest log index and tree size: 2^63-1, as in C2SP timestamps and most log software.
const MaxIndex uint64 = math.MaxInt64

// b64 is strict, padded base64 (RFC 4648 section 4). Its decoder still ignores line breaks, so callers detect them
// by re-encoding the result and comparing it with the input.
var b64 = base64.StdEncoding.Strict()

// textLines splits s into exactly n newline-terminated lines.
func textLines(s string, n int) ([]string, bool) {
	lines := strings.SplitN(s, "\n", n+2)
	if len(lines) != n+1 || lines[n] != "" {
		return nil, false
	}
	return lines[:n], true
}

// plainText reports whether s is a non-empty, valid UTF-8 string without control characters.
func plainText(s string) bool {
	return s != "" && utf8.ValidString(s) && strings.IndexFunc(s, unicode.IsControl) < 0
}

// parseCount parses a decimal number up to MaxIndex. Signs and leading zeroes are rejected.
func parseCount(s string) (uint64, bool) {
	n, err := strconv.ParseUint(s, 10, 63)
	return n, err == nil && strconv.FormatUint(n, 10) == s
}

func formatCount(n uint64) string { return strconv.FormatUint(n, 10) }

// parseHash decodes a 32-byte hash from base64.
func parseHash(s string) (h [32]byte, ok bool) {
	raw, err := b64.DecodeString(s)
	if err != nil || len(raw) != len(h) || b64.EncodeToString(raw) != s {
		return h, false
	}
	return [32]byte(raw), true
}

func formatHash(h [32]byte) string { return b64.EncodeToString(h[:]) }
