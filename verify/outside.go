package verify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// Outside is the evidence in a proof file from parties that run no node: witnesses and timestamp authorities. Anyone
// can remove this evidence from a file, so its absence fails verification only if Options requires it.
type Outside struct {
	// Witnesses lists every outside witness of the policy. Signed means that the witness cosigned a checkpoint that
	// includes the file's seal. A witness checks only that the log's checkpoints are consistent with each other. It
	// sees no records and does not recompute the tree.
	Witnesses   []Cosigner
	Authorities []string // names of the policy's timestamp authorities
	// Timestamps maps the log index of an entry of the subject's history to its earliest timestamp, if it has one.
	Timestamps map[uint64]Timestamp
	// Seal is the earliest timestamp of the file's seal, or nil. It covers every entry in the file.
	Seal *Timestamp
}

// Timestamp is an RFC 3161 authority's statement that a leaf existed at a certain time. It does not depend on the
// honesty or the clocks of the nodes.
type Timestamp struct {
	Authority string // name that the policy gives to the authority
	Time      time.Time
}

// Witnessed returns the number of outside witnesses that signed.
func (o *Outside) Witnessed() (count int) {
	for _, w := range o.Witnesses {
		if w.Signed {
			count++
		}
	}
	return count
}

// IsNode reports whether a cosigner's key name belongs to a node of the policy's log, rather than to an outside
// witness.
func (p *Policy) IsNode(keyName string) bool {
	return strings.HasPrefix(keyName, record.NodeName(p.origin, ""))
}

// SigningNodes returns how many nodes count towards the quorum, and how many of those cosigned Head. Unlike Head.Of
// and Head.Signed, the numbers exclude outside witnesses.
func (r *Report) SigningNodes() (signed, of int) {
	signed, of = r.Head.Signed, r.Head.Of
	if r.Policy == nil {
		return signed, of
	}
	r.Policy.quorum.each(func(i int) {
		if cosigner := r.Head.Cosigners[i]; !r.Policy.IsNode(cosigner.KeyName) {
			of--
			if cosigner.Signed {
				signed--
			}
		}
	})
	return signed, of
}

// outside fills in Report.Outside for a genuine file. Invalid evidence is ignored with a warning, because earlier
// verifiers accept the same file.
func (c *check) outside() {
	policy, found := c.rep.Policy, &c.rep.Outside
	for _, cosigner := range c.rep.Head.Cosigners {
		if !policy.IsNode(cosigner.KeyName) {
			found.Witnesses = append(found.Witnesses, cosigner)
		}
	}
	proofs := [][]byte{c.file.TLogProof}
	if later := c.laterBridge(); later != nil {
		proofs = append(proofs, later.Bytes())
		if err := c.witnessedLater(later); err != nil {
			c.warn("the witnesses of the file's later checkpoint are ignored: " + err.Error())
		}
	}
	c.timestamps(proofs)
}

// warn adds a warning, unless the report already has it.
func (c *check) warn(warning string) {
	if !slices.Contains(c.rep.Warnings, warning) {
		c.rep.Warnings = append(c.rep.Warnings, warning)
	}
}

// laterBridge returns the file's bridge from its seal to a later checkpoint, or nil. The bridge is not yet verified.
func (c *check) laterBridge() *TLogProof {
	if len(c.file.Bridges) == 0 {
		return nil
	}
	last, err := ParseTLogProof(c.file.Bridges[len(c.file.Bridges)-1])
	if err != nil || last.Index != c.seal.Index {
		return nil
	}
	return last
}

// witnessedLater marks the outside witnesses that cosigned the checkpoint of the later bridge. That checkpoint needs no
// quorum, because the file's own checkpoint has one and the bridge proves the inclusion of the same seal.
func (c *check) witnessedLater(later *TLogProof) error {
	policy, found := c.rep.Policy, &c.rep.Outside
	if found.Witnessed() == len(found.Witnesses) {
		return nil
	}
	if err := c.include(later, "bridges"); err != nil {
		return err
	}
	checkpoint, note, err := ParseCheckpoint(later.Checkpoint)
	if err != nil {
		return err
	}
	if checkpoint.Origin != policy.origin {
		return fault.New("checkpoint_origin", "bridges", "the checkpoint belongs to another log")
	}
	sigs, _, err := policy.verified(note, certs.Verifier.Verify)
	if err != nil {
		return err
	}
	for _, w := range policy.witnesses {
		i := slices.IndexFunc(found.Witnesses, func(known Cosigner) bool { return known.Name == w.Name })
		if i >= 0 && !found.Witnesses[i].Signed {
			found.Witnesses[i] = cosignerOf(w, sigs[idOf(w.Key)], c.opt.Now)
		}
	}
	return nil
}

// requireOutside rejects a file that lacks the outside evidence that the caller requires.
func (c *check) requireOutside() error {
	const refresh = "run `milepost policy refresh` on the file, or ask for a new file"
	const unlisted = "check that the consortium lists them, and that your trust policy is current"
	found := &c.rep.Outside
	if signed, want := found.Witnessed(), c.opt.RequireWitnesses; signed < want {
		hint := refresh
		if len(found.Witnesses) < want {
			hint = unlisted
		}
		return fault.New("witness_missing", "", fmt.Sprintf(
			"outside witnesses: %d required, %d listed in the trust policy, %d cosigned", want, len(found.Witnesses), signed)).
			WithHint(hint)
	}
	dated := len(found.Timestamps)
	switch {
	case !c.opt.RequireTimestamps || found.Seal != nil || dated > 0 && dated == c.rep.Records:
		return nil
	case len(found.Authorities) == 0:
		return fault.New("timestamp_missing", "", "the trust policy lists no timestamp authorities").WithHint(unlisted)
	}
	what := fmt.Sprintf("only %d of %d records have a valid timestamp", dated, c.rep.Records)
	if c.rep.Records == 0 {
		what = "the history is empty, and the file's seal has no valid timestamp"
	}
	return fault.New("timestamp_missing", "", what).WithHint("wait until the log is next timestamped, then " + refresh)
}
