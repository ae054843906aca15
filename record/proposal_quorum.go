package record

import (
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// A record's text names its first signer as the author. If any quorum may sign, the author is not known in advance, so
// the record has one variant for each signer that could come first. Each signer signs the variants whose author does
// not follow it in name order. The variants differ in nothing else, and the log accepts at most one of them.

// ProposeToAny is like Propose, but any threshold of the signers may sign. The text must name the first of all the
// signers as its author.
func ProposeToAny(text string, threshold int, signers ...string) (*Proposed, error) {
	p, err := newProposed(text, signers)
	if err != nil {
		return nil, err
	}
	if threshold < 1 || threshold > len(signers) {
		return nil, badProposal("threshold", fmt.Sprintf("expected 1 to %d, got %d", len(signers), threshold))
	}
	p.spare = len(signers) - threshold
	if err := p.checkSize(); err != nil {
		return nil, err
	}
	return p, nil
}

// Needed returns the number of signatures that the record still lacks.
func (p *Proposed) Needed() int { return max(0, p.threshold()-len(p.Sigs)) }

// threshold returns the number of signatures on the finished record.
func (p *Proposed) threshold() int { return len(p.Signers) - p.spare }

// position returns a signer's index in p.Signers, or -1.
func (p *Proposed) position(name string) int {
	return slices.IndexFunc(p.Signers, func(v certs.Verifier) bool { return v.Name() == name })
}

// variant returns the text whose author is p.Signers[i].
func (p *Proposed) variant(i int) string {
	if i == 0 {
		return p.Text
	}
	return Header + "\n" + string(p.Record.Envelope.With("author", jcs.Text(p.Signers[i].Name())).Bytes()) + "\n"
}

// variantsOf returns the number of variants that a signer signs.
func (p *Proposed) variantsOf(name string) int { return min(p.position(name), p.spare) + 1 }

// signaturesBy returns a signer's signatures in the order of the variants, given its signature on p.Text.
func (p *Proposed) signaturesBy(first certs.Sig) []certs.Sig {
	return append([]certs.Sig{first}, p.further[first.Name]...)
}

// checkSize fails if the record would be too large with the signatures of some quorum.
func (p *Proposed) checkSize() error {
	longest := slices.SortedFunc(slices.Values(p.Signers), func(a, b certs.Verifier) int {
		return len(b.Name()) - len(a.Name())
	})
	size := len((&certs.Note{Text: p.Text, Sigs: placeholders(longest[:p.threshold()])}).Bytes())
	if p.spare > 0 {
		size += len(longest[0].Name()) - len(p.Record.Author)
	}
	if size > MaxBytes {
		return fault.New("too_large", "",
			fmt.Sprintf("with its signatures the record has %d bytes, but at most %d are allowed", size, MaxBytes))
	}
	return nil
}

// placeholders returns an invalid signature of the usual size for each signer.
func placeholders(signers []certs.Verifier) (sigs []certs.Sig) {
	for _, v := range signers {
		sigs = append(sigs, certs.Sig{Name: v.Name(), ID: v.ID(), Bytes: make([]byte, 64)})
	}
	return sigs
}

// SameDecision reports whether two records are equal, or are variants that differ only in their author.
func (r *Record) SameDecision(other *Record) bool {
	anonymous := func(r *Record) string { return string(r.Envelope.With("author", jcs.Value{}).Bytes()) }
	return r.ID == other.ID && anonymous(r) == anonymous(other)
}

// CheckSize fails with too_large unless the file has room for its records and for the signatures of any quorum.
func (p *Proposal) CheckSize() error {
	size := len(p.Bytes())
	for _, r := range p.Records {
		// The last signers in name order sign the most variants.
		for _, s := range placeholders(r.Signers[len(r.Signers)-r.Needed():]) {
			size += r.variantsOf(s.Name) * (len(s.Line()) + len(`"",`))
		}
	}
	if len(p.Records) > maxLongRecords || size > MaxLongProposal {
		return fault.New("too_large", "", fmt.Sprintf("a proposal is limited to %d records and, once signed, %d bytes",
			maxLongRecords, MaxLongProposal)).WithHint("divide the records between several proposals")
	}
	return nil
}
