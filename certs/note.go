package certs

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
)

// Note is a C2SP signed note: a text and the signatures below it.
type Note struct {
	Text string // ends in a newline
	Sigs []Sig  // at least one, in their original order
}

// Sig is one signature line of a note.
type Sig struct {
	Name  string // key name
	ID    uint32 // key ID: the first four bytes of SHA-256(name || "\n" || type || public key)
	Bytes []byte // signature after the key ID; the format depends on the key type
}

// sigPrefix begins every signature line: U+2014 and a space.
const sigPrefix = "— "

// b64 is strict, padded base64 (RFC 4648 section 4). The decoder skips line breaks. To ensure a canonical encoding,
// callers must either reject line breaks or re-encode and compare.
var b64 = base64.StdEncoding.Strict()

// Line returns the signature line with its newline.
func (s Sig) Line() string { return string(s.appendLine(make([]byte, 0, s.lineLen()))) }

func (s Sig) lineLen() int {
	return len(sigPrefix) + len(s.Name) + 1 + b64.EncodedLen(4+len(s.Bytes)) + 1
}

func (s Sig) appendLine(b []byte) []byte {
	var scratch [4 + 8 + 2420]byte // large enough for the longest signature
	raw := append(binary.BigEndian.AppendUint32(scratch[:0], s.ID), s.Bytes...)
	b = append(append(append(b, sigPrefix...), s.Name...), ' ')
	return append(b64.AppendEncode(b, raw), '\n')
}

// ParseNote parses a signed note of at most maxBytes with at most maxSigs signature lines. It does not verify the
// signatures. Only canonical notes are accepted, so Bytes reproduces the input exactly.
func ParseNote(msg []byte, maxBytes, maxSigs int) (*Note, error) {
	bad := func(format string, args ...any) (*Note, error) {
		return nil, fault.New("note_form", "", "not a signed note: "+fmt.Sprintf(format, args...))
	}
	if len(msg) > maxBytes {
		return nil, fault.New("too_large", "",
			fmt.Sprintf("the note has %d bytes, at most %d are allowed", len(msg), maxBytes))
	}
	if !utf8.Valid(msg) {
		return bad("invalid UTF-8")
	}
	// The text may itself contain blank lines, so the signatures start after the last blank line.
	split := bytes.LastIndex(msg, []byte("\n\n"))
	if split < 0 {
		return bad("no blank line between text and signatures")
	}
	whole := string(msg)
	for i := 0; i < len(whole); i++ {
		if whole[i] < 0x20 && whole[i] != '\n' {
			return bad("control character 0x%02x at byte %d", whole[i], i)
		}
	}
	text, sigs := whole[:split+1], whole[split+2:]
	n := &Note{Text: text}
	for len(sigs) > 0 {
		line, rest, ok := strings.Cut(sigs, "\n")
		if !ok {
			return bad("the last signature line has no newline")
		}
		sigs = rest
		if len(n.Sigs) == maxSigs {
			return bad("more than %d signature lines", maxSigs)
		}
		s, err := parseSig(line)
		if err != nil {
			return bad("signature line %d %v", len(n.Sigs)+1, err)
		}
		n.Sigs = append(n.Sigs, s)
	}
	if len(n.Sigs) == 0 {
		return bad("no signature")
	}
	return n, nil
}

func parseSig(line string) (Sig, error) {
	body, ok := strings.CutPrefix(line, sigPrefix)
	if !ok {
		return Sig{}, fmt.Errorf("does not begin with an em dash and a space")
	}
	name, b, ok := strings.Cut(body, " ")
	if !ok || !validKeyName(name) {
		return Sig{}, fmt.Errorf("has no valid key name")
	}
	raw, err := b64.DecodeString(b)
	if err != nil {
		return Sig{}, fmt.Errorf("has bad base64")
	}
	if len(raw) < 5 {
		return Sig{}, fmt.Errorf("is too short")
	}
	return Sig{Name: name, ID: binary.BigEndian.Uint32(raw), Bytes: raw[4:]}, nil
}

// Bytes serialises the note.
func (n *Note) Bytes() []byte {
	size := len(n.Text) + 1
	for _, s := range n.Sigs {
		size += s.lineLen()
	}
	b := append(append(make([]byte, 0, size), n.Text...), '\n')
	for _, s := range n.Sigs {
		b = s.appendLine(b)
	}
	return b
}

// validKeyName applies the C2SP signed-note rule: a name is non-empty and has no Unicode spaces or plus signs.
func validKeyName(s string) bool {
	return s != "" && len(s) <= 255 && utf8.ValidString(s) &&
		strings.IndexFunc(s, unicode.IsSpace) < 0 && !strings.Contains(s, "+")
}

// ValidName reports whether s is a valid member or governor name: at most 100 bytes, in segments of [a-z0-9._-]
// separated by "/". No segment may be empty, "." or "..", and the first may not contain "_".
func ValidName(s string) bool {
	if s == "" || len(s) > 100 {
		return false
	}
	for first, more := true, true; more; first = false {
		var seg string
		seg, s, more = strings.Cut(s, "/")
		if seg == "" || seg == "." || seg == ".." {
			return false
		}
		for _, c := range []byte(seg) {
			if !(c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '.' || c == '-' || c == '_' && !first) {
				return false
			}
		}
	}
	return true
}
