package record

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// Limits of a proposal file in the first format, which every release reads.
const (
	MaxProposal        = 8 << 20 // bytes
	MaxProposalRecords = 256
)

// Limits of a proposal file in the second format.
const (
	MaxLongProposal = 64 << 20 // bytes
	maxLongRecords  = 5000
)

// The second format allows longer files, and records that any quorum may sign. It is used only if necessary.
const (
	proposalFormat     = "milepost/proposal@v1"
	longProposalFormat = "milepost/proposal@v2"
)

// Proposal holds records that still need signatures. One governor drafts it and the others sign it offline. The file
// is canonical JSON followed by a newline:
//
//	{"format":"milepost/proposal@v1","records":[
//	  {"signatures":["— name base64"],"signers":["vkey",...],"text":"milepost/record@v1..."}]}
//
// In the second format, a record that does not need all its signers also has a "threshold".
//
// The file is only a container. The log receives and validates the individual records.
type Proposal struct {
	Records []*Proposed
}

// Proposed is one record of a proposal.
type Proposed struct {
	Text    string
	Record  *Record          // parsed Text, without note or signatures
	Signers []certs.Verifier // permitted signers, sorted by name; the first is the author of Text
	Sigs    []certs.Sig      // verified signatures on Text collected so far, sorted by name

	spare   int                    // number of Signers who need not sign
	further map[string][]certs.Sig // each signer's signatures on the variants after the first
}

// Propose creates a proposal for one record. The required signers are given as verifier keys.
func Propose(text string, signers ...string) (*Proposed, error) {
	return ProposeToAny(text, len(signers), signers...)
}

// newProposed parses a record's text and its signers.
func newProposed(text string, signers []string) (*Proposed, error) {
	r, err := openText(text)
	if err != nil {
		return nil, err
	}
	if r.Def == nil {
		return nil, ErrUnknownType(r.Type)
	}
	p := &Proposed{Text: text, Record: r, further: map[string][]certs.Sig{}}
	for _, s := range signers {
		v, err := certs.ParseVKey(s)
		if err != nil {
			return nil, err
		}
		if v.Type() != certs.Ed25519 {
			return nil, badProposal("signers", fmt.Sprintf("the key of %s is not of type 0x01", v.Name()))
		}
		p.Signers = append(p.Signers, v)
	}
	slices.SortFunc(p.Signers, func(a, b certs.Verifier) int { return strings.Compare(a.Name(), b.Name()) })
	switch n := len(p.Signers); {
	case n == 0 || n > MaxSignatures:
		return nil, badProposal("signers", fmt.Sprintf("expected 1 to %d signers, got %d", MaxSignatures, n))
	case p.Signers[0].Name() != r.Author:
		return nil, badProposal("signers", fmt.Sprintf("the author, %s, must be the first signer in name order", clip(r.Author)))
	}
	for i := 1; i < len(p.Signers); i++ {
		if p.Signers[i-1].Name() == p.Signers[i].Name() {
			return nil, badProposal("signers", p.Signers[i].Name()+" is listed twice")
		}
	}
	return p, nil
}

func badProposal(where, what string) *fault.Error {
	return fault.New("proposal_form", where, "not a proposal: "+what)
}

// Bytes returns the canonical encoding of the proposal.
func (p *Proposal) Bytes() []byte {
	records, long := jcs.Array(), len(p.Records) > MaxProposalRecords
	for _, r := range p.Records {
		var signers, sigs []string
		for _, s := range r.Signers {
			signers = append(signers, s.VKey())
		}
		for _, first := range r.Sigs {
			for _, s := range r.signaturesBy(first) {
				sigs = append(sigs, strings.TrimSuffix(s.Line(), "\n"))
			}
		}
		v := jcs.Make(
			jcs.Field{Name: "signatures", Value: jcs.Texts(sigs)}, jcs.Field{Name: "signers", Value: jcs.Texts(signers)},
			jcs.Field{Name: "text", Value: jcs.Text(r.Text)})
		if r.spare > 0 {
			v, long = v.With("threshold", jcs.Number(int64(r.threshold()))), true
		}
		records.List = append(records.List, v)
	}
	encode := func(format string) []byte {
		return append(jcs.Make(jcs.Field{Name: "format", Value: jcs.Text(format)},
			jcs.Field{Name: "records", Value: records}).Bytes(), '\n')
	}
	if !long {
		if data := encode(proposalFormat); len(data) <= MaxProposal {
			return data
		}
	}
	return encode(longProposalFormat)
}

// ParseProposal parses a proposal file strictly and rejects it if any signature is invalid.
func ParseProposal(data []byte) (*Proposal, error) {
	format, maxBytes, maxRecords := proposalFormat, MaxProposal, MaxProposalRecords
	if bytes.HasPrefix(data, []byte(`{"format":"`+longProposalFormat+`"`)) {
		format, maxBytes, maxRecords = longProposalFormat, MaxLongProposal, maxLongRecords
	}
	if len(data) > maxBytes {
		return nil, fault.New("too_large", "", fmt.Sprintf("the proposal exceeds the limit of %d bytes", maxBytes))
	}
	// Apart from a few values for each record, every value is a key or a signature of over 50 bytes.
	limits := jcs.Limits{Bytes: maxBytes, Depth: 4, Values: 4 + 5*maxRecords + maxBytes/50, Newlines: true}
	body, ok := bytes.CutSuffix(data, []byte("\n"))
	v, err := jcs.Parse(body, limits)
	if err != nil || !ok {
		return nil, badProposal("", "the file is not canonical JSON followed by a newline").Because(err).
			WithHint("use the file written by `milepost member propose`; send it as an attachment, because mail programs alter inline text")
	}
	if got := v.Get("format").Str; got != format {
		return nil, badProposal("format", fmt.Sprintf("%+q is not %s", clip(got), format))
	}
	list := v.Get("records").List
	if n := len(list); n == 0 || n > maxRecords {
		return nil, badProposal("records", fmt.Sprintf("expected 1 to %d records, got %d", maxRecords, n))
	}
	p := &Proposal{}
	for i, e := range list {
		signers := e.Get("signers").Strings()
		threshold := len(signers)
		if e.Has("threshold") {
			threshold = int(e.Get("threshold").Int)
		}
		r, err := ProposeToAny(e.Get("text").Str, threshold, signers...)
		if err == nil {
			err = r.addLines(e.Get("signatures").Strings())
		}
		if err != nil {
			return nil, fault.New(fault.Code(err), fmt.Sprintf("records[%d]", i), err.Error()).WithHint(fault.Hint(err))
		}
		p.Records = append(p.Records, r)
	}
	// Re-encoding detects unknown, missing, mistyped and unsorted parts.
	if !bytes.Equal(p.Bytes(), data) {
		return nil, badProposal("", "the file has an unexpected or missing field")
	}
	return p, nil
}

// addLines verifies and adds signature lines. Each signer has one line for each variant that it signs.
func (p *Proposed) addLines(lines []string) error {
	var sigs []certs.Sig
	for _, line := range lines {
		n, err := certs.ParseNote([]byte(p.Text+"\n"+line+"\n"), MaxBytes, 1)
		if err != nil {
			return err
		}
		if n.Text != p.Text {
			return badProposal("signatures", "unexpected text among the signatures")
		}
		if sigs = append(sigs, n.Sigs[0]); len(sigs) >= p.variantsOf(sigs[0].Name) {
			if err := p.add(sigs); err != nil {
				return err
			}
			sigs = nil
		}
	}
	if len(sigs) > 0 {
		return badProposal("signatures", "a signature by "+sigs[0].Name+" is missing")
	}
	return nil
}

// maySign returns the signer with this name and key ID, unless it has already signed.
func (p *Proposed) maySign(name string, id uint32) (certs.Verifier, error) {
	v := p.signer(name, id)
	if v == nil {
		return nil, fault.New("proposal_signer", "", fmt.Sprintf("%s (key %08x) is not a required signer", clip(name), id)).
			WithHint("the signers are " + p.names())
	}
	if p.signed(v) {
		return nil, fault.New("proposal_signed", "", v.Name()+" has signed already")
	}
	return v, nil
}

// add verifies one signer's signatures on its variants, and inserts them in name order. Each signer may sign once.
func (p *Proposed) add(sigs []certs.Sig) error {
	first := sigs[0]
	v, err := p.maySign(first.Name, first.ID)
	if err != nil {
		return err
	}
	for i, s := range sigs {
		if s.Name != first.Name || s.ID != first.ID || !v.Verify([]byte(p.variant(i)), s.Bytes) {
			return fault.New("signature", "", "the signature by "+v.Name()+" does not match the record")
		}
	}
	at, _ := slices.BinarySearchFunc(p.Sigs, first.Name, func(have certs.Sig, name string) int {
		return strings.Compare(have.Name, name)
	})
	p.Sigs = slices.Insert(p.Sigs, at, first)
	if len(sigs) > 1 {
		p.further[first.Name] = sigs[1:]
	}
	return nil
}

func (p *Proposed) signer(name string, id uint32) certs.Verifier {
	for _, v := range p.Signers {
		if v.Name() == name && v.ID() == id {
			return v
		}
	}
	return nil
}

func (p *Proposed) signed(v certs.Verifier) bool {
	return slices.ContainsFunc(p.Sigs, func(s certs.Sig) bool { return s.Name == v.Name() })
}

func (p *Proposed) names() string {
	var names []string
	for _, v := range p.Signers {
		names = append(names, fmt.Sprintf("%s (key %s)", v.Name(), certs.FormatID(v.ID())))
	}
	return strings.Join(names, ", ")
}

// Missing lists the signers who have not signed yet. It is empty once enough have signed.
func (p *Proposed) Missing() (names []string) {
	for _, v := range p.Signers {
		if p.Needed() > 0 && !p.signed(v) {
			names = append(names, v.Name())
		}
	}
	return names
}

// AsIfSigned returns the record with placeholder signatures from enough signers. This lets the caller validate
// everything except the signatures before anyone signs.
func (p *Proposed) AsIfSigned() *Record {
	r := *p.Record
	r.Sigs = placeholders(p.Signers[:p.threshold()])
	return &r
}

// Note returns the signed record. It fails unless enough signers have signed. It omits surplus signatures, because the
// log requires an exact number.
func (p *Proposed) Note() ([]byte, error) {
	if missing := p.Missing(); len(missing) > 0 {
		who := strings.Join(missing, ", ")
		if p.spare > 0 {
			who = fmt.Sprintf("any %d of %s", p.Needed(), who)
		}
		return nil, fault.New("proposal_unsigned", "", fmt.Sprintf("%s: not signed yet by %s", p.Record.Type, who)).
			WithHint("they add their signatures with `milepost member sign FILE --key KEYFILE`")
	}
	author := p.position(p.Sigs[0].Name)
	n := certs.Note{Text: p.variant(author)}
	for _, first := range p.Sigs[:p.threshold()] {
		n.Sigs = append(n.Sigs, p.signaturesBy(first)[author])
	}
	note := n.Bytes()
	_, err := Open(note)
	return note, err
}

// Sign signs every record that still needs this signer, and returns the number of records signed. It fails with
// proposal_signer if no record names the key, and with proposal_signed if the key has already signed all its
// records.
func (p *Proposal) Sign(s certs.Signer) (int, error) {
	n, last := 0, error(nil)
	for _, r := range p.Records {
		if _, err := r.maySign(s.Name(), s.ID()); err != nil {
			if last == nil || fault.Code(err) == "proposal_signed" {
				last = err
			}
			continue
		}
		sigs := make([]certs.Sig, r.variantsOf(s.Name()))
		for i := range sigs {
			var err error
			if sigs[i], err = s.Sign([]byte(r.variant(i))); err != nil {
				return n, err
			}
		}
		if err := r.add(sigs); err != nil {
			return n, err
		}
		n++
	}
	if n == 0 {
		return 0, last
	}
	return n, nil
}

// Merge adds the signatures from another copy of the same proposal.
func (p *Proposal) Merge(other *Proposal) error {
	differs := len(p.Records) != len(other.Records)
	for i := 0; i < len(p.Records) && !differs; i++ {
		own, theirs := p.Records[i], other.Records[i]
		differs = own.Text != theirs.Text || own.names() != theirs.names() || own.spare != theirs.spare
	}
	if differs {
		return fault.New("proposal_other", "", "the two files are not copies of one proposal")
	}
	for i, r := range p.Records {
		for _, s := range other.Records[i].Sigs {
			if !r.signed(r.signer(s.Name, s.ID)) {
				if err := r.add(other.Records[i].signaturesBy(s)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
