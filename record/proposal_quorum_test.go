package record

import (
	"bytes"
	"fmt"
	"math/bits"
	"os"
	"testing"

	"github.com/milepost-log/milepost/certs"
)

// openProposal drafts an admission that any threshold of n governors may sign.
func openProposal(t testing.TB, threshold, n int) (*Proposal, []certs.Signer) {
	t.Helper()
	governors, keys := []certs.Signer{chair}, []string{chair.VKey()}
	for i := 1; i < n; i++ {
		g := testKey(fmt.Sprint("board.example/seat", i), "seat")
		governors, keys = append(governors, g), append(keys, g.VKey())
	}
	r, err := ProposeToAny(proposalOf(t, 1).Records[0].Text, threshold, keys...)
	if err != nil {
		t.Fatal(err)
	}
	return &Proposal{Records: []*Proposed{r}}, governors
}

// Every subset of governors signs separate copies. The merged proposal gives a record exactly if the subset is a quorum.
func TestAnyQuorumCanSign(t *testing.T) {
	t.Parallel()
	const n = 5
	for threshold := 1; threshold <= n; threshold++ {
		draft, governors := openProposal(t, threshold, n)
		copyOf := func(p *Proposal) *Proposal {
			copied, err := ParseProposal(p.Bytes())
			if err != nil {
				t.Fatal(err)
			}
			return copied
		}
		for subset := range uint(1 << n) {
			merged := copyOf(draft)
			for i, g := range governors {
				if own := copyOf(draft); subset&(1<<i) != 0 {
					if _, err := own.Sign(g); err != nil {
						t.Fatal(err)
					}
					if err := merged.Merge(copyOf(own)); err != nil {
						t.Fatal(err)
					}
				}
			}
			note, err := copyOf(merged).Records[0].Note()
			if bits.OnesCount(subset) < threshold {
				refused(t, err, "proposal_unsigned", "")
				continue
			}
			r, err := Open(note)
			if err != nil || len(r.Sigs) != threshold || !r.SameDecision(draft.Records[0].Record) {
				t.Fatalf("threshold %d, subset %05b: %v\n%s", threshold, subset, err, note)
			}
			for _, s := range r.Sigs {
				if !draft.Records[0].signer(s.Name, s.ID).Verify([]byte(r.Text), s.Bytes) {
					t.Errorf("threshold %d, subset %05b: the signature by %s is invalid", threshold, subset, s.Name)
				}
			}
		}
	}
}

func TestAProposalForAnyQuorumIsParsedStrictly(t *testing.T) {
	t.Parallel()
	p, governors := openProposal(t, 2, 3)
	if _, err := p.Sign(governors[2]); err != nil {
		t.Fatal(err)
	}
	const golden = "testdata/any-quorum.proposal"
	if *update {
		if err := os.WriteFile(golden, p.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	data, err := os.ReadFile(golden)
	if err != nil || !bytes.Equal(data, p.Bytes()) {
		t.Fatalf("the encoding differs from %s: %v", golden, err)
	}
	var lines []string
	for _, s := range p.Records[0].signaturesBy(p.Records[0].Sigs[0]) {
		lines = append(lines, `"`+s.Line()[:len(s.Line())-1]+`"`)
	}
	both := lines[0] + "," + lines[1]
	for _, c := range []struct{ old, new, code string }{
		{both, lines[0], "proposal_form"},
		{both, lines[0] + "," + lines[0], "signature"},
		{both, both + "," + both, "proposal_signed"},
		{`"threshold":2`, `"threshold":0`, "proposal_form"},
		{`"threshold":2`, `"threshold":4`, "proposal_form"},
		{"proposal@v2", "proposal@v1", "proposal_form"},
	} {
		_, err := ParseProposal(bytes.Replace(data, []byte(c.old), []byte(c.new), 1))
		refused(t, err, c.code, "")
	}
}

func TestLongProposals(t *testing.T) {
	t.Parallel()
	p := proposalOf(t, 1)
	for len(p.Records) <= MaxProposalRecords {
		p.Records = append(p.Records, p.Records[0])
	}
	if back, err := ParseProposal(p.Bytes()); err != nil || len(back.Records) != len(p.Records) || p.CheckSize() != nil {
		t.Fatalf("%d records: %v", len(p.Records), err)
	}
	for len(p.Records) <= maxLongRecords {
		p.Records = append(p.Records, p.Records[0])
	}
	refused(t, p.CheckSize(), "too_large", "")
	_, err := ParseProposal(p.Bytes())
	refused(t, err, "proposal_form", "")

	// With many governors, the signatures rather than the records exceed the limit.
	p, _ = openProposal(t, 16, 32)
	for len(p.Records) < 3000 {
		p.Records = append(p.Records, p.Records[0])
	}
	refused(t, p.CheckSize(), "too_large", "")
}
