package receipt

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

const (
	// MaxEventBytes limits the encoded facts of one event.
	MaxEventBytes = 1 << 20

	headerPrefix = "milepost/receipt@"
	header       = headerPrefix + "v1\n"
	openingLines = "event-salt %x\nanchor-salt %x\nindex %d\nsize %d\n"
)

// Fact is one named value of an event, such as a price or a promised date.
type Fact struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Receipt is an event with the proof that an anchor commits to it.
type Receipt struct {
	Event       string // the result of EncodeEvent
	EventSalt   []byte
	AnchorSalt  []byte
	Index, Size uint64   // position of the event in its batch, and the size of the batch
	Path        [][]byte // RFC 6962 inclusion proof
	AnchorProof []byte   // proof file of the anchor's history
}

// EncodeEvent returns one line per fact. It replaces with a space any character that could start a false line or
// change how a line is displayed.
func EncodeEvent(facts []Fact) string {
	var event strings.Builder
	for _, fact := range facts {
		name := cmp.Or(strings.ReplaceAll(fact.Name, ":", " "), "-")
		event.WriteString(strings.Map(blankControl, name+": "+fact.Value) + "\n")
	}
	return event.String()
}

func blankControl(r rune) rune {
	if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control) {
		return ' '
	}
	return r
}

// DecodeEvent reverses EncodeEvent.
func DecodeEvent(event string) (facts []Fact) {
	for line := range strings.Lines(event) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
		facts = append(facts, Fact{Name: name, Value: value})
	}
	return facts
}

// Bytes returns the receipt's only valid encoding.
func (r *Receipt) Bytes() []byte {
	data := []byte(header + r.Event + "\n")
	data = fmt.Appendf(data, openingLines, r.EventSalt, r.AnchorSalt, r.Index, r.Size)
	for _, hash := range r.Path {
		data = fmt.Appendf(data, "%x\n", hash)
	}
	return append(append(data, '\n'), r.AnchorProof...)
}

// Detect reports whether data starts with the header of a receipt, in any version of the format.
func Detect(data []byte) bool { return bytes.HasPrefix(data, []byte(headerPrefix)) }

// Parse checks a receipt's syntax and limits, but not its proofs. Error codes: too_large, proof_form.
func Parse(data []byte) (*Receipt, error) {
	if len(data) > verify.MaxFile {
		return nil, fault.New("too_large", "", fmt.Sprintf("the receipt exceeds the limit of %d bytes", verify.MaxFile))
	}
	text := strings.ReplaceAll(string(data), "\r\n", "\n") // mail programs may convert line endings
	body, hasHeader := strings.CutPrefix(text, header)
	sections := strings.SplitN(body, "\n\n", 3)
	if !hasHeader || len(sections) != 3 {
		return nil, malformed("expected the version 1 header, an event, an opening and a proof file")
	}
	r := &Receipt{Event: sections[0] + "\n", AnchorProof: []byte(sections[2])}
	if len(r.Event) > MaxEventBytes || !utf8.ValidString(r.Event) || EncodeEvent(DecodeEvent(r.Event)) != r.Event {
		return nil, malformed("the event is too long or has an invalid line")
	}
	if !r.parseOpening(sections[1]+"\n") || string(r.Bytes()) != text {
		return nil, malformed("the opening is invalid")
	}
	return r, nil
}

func (r *Receipt) parseOpening(text string) (ok bool) {
	fixedLines := strings.Count(openingLines, "\n")
	if lines := strings.Count(text, "\n"); lines < fixedLines || lines > fixedLines+verify.MaxProofHashes {
		return false
	}
	if _, err := fmt.Sscanf(text, openingLines, &r.EventSalt, &r.AnchorSalt, &r.Index, &r.Size); err != nil {
		return false
	}
	for _, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n")[fixedLines:] {
		hash, err := hex.DecodeString(line)
		if err != nil || len(hash) != hasher.Size() {
			return false
		}
		r.Path = append(r.Path, hash)
	}
	return len(r.EventSalt) == saltBytes && len(r.AnchorSalt) == saltBytes && r.Size <= verify.MaxIndex
}

func malformed(reason string) error {
	return fault.New("proof_form", "", "not a valid receipt: "+reason)
}
