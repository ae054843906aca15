package verify

import (
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// bridge is an additional tlog-proof for a verifier whose trust policy differs from the policy under which the file
// was signed. It proves either a change to a newer policy, or that the file's seal is included in a later checkpoint
// that satisfies the verifier's policy.
type bridge struct {
	*TLogProof
	where string
}

// head checks that the seal is the last leaf of a checkpoint that satisfies the policy, following bridges if
// necessary.
func (c *check) head() error {
	held := c.opt.Policy
	if held == nil {
		return fault.New("policy_missing", "", "a trust policy is needed")
	}
	seal, err := ParseSeal(c.file.Seal)
	if err != nil {
		return err
	}
	if seal.Origin != held.Origin() {
		err := fault.New("seal_origin", "seal", "the seal belongs to another log: "+seal.Origin).
			WithHint("use the policy that the consortium publishes, and compare its fingerprint")
		for _, s := range c.all {
			if p := PredecessorOf(s.rec); p != nil && p.Origin == held.Origin() {
				err = err.WithHint("the file claims that the policy's log has a successor: ask the consortium for the new policy, and compare its fingerprint")
			}
		}
		return err
	}
	c.seal, c.rep.SealTime = seal, seal.Time
	own, err := ParseTLogProof(c.file.TLogProof)
	if err != nil {
		return fault.New(fault.Code(err), "tlog_proof", err.Error())
	}
	policies, later, err := c.bridges()
	if err != nil {
		return err
	}
	if held, err = c.follow(held, policies); err != nil {
		return err
	}
	c.rep.Policy, c.rep.Tolerates = held, held.Tolerates()

	h, err := held.Check(own.Checkpoint, c.opt.Now)
	switch fault.Code(err) {
	case "log_key_missing", "quorum_missing", "cosigner_time":
		// The verifier's policy may be newer than the file, and may require signatures that the file's checkpoint
		// lacks. A later checkpoint can supply the missing signatures, but it cannot excuse an invalid signature.
		if later == nil {
			return err
		}
		if h, err = held.Check(later.Checkpoint, c.opt.Now); err != nil {
			return fault.New("bridge", later.where, "neither the bridge's checkpoint nor the file's satisfies the policy").Because(err)
		}
		if err := c.include(later.TLogProof, later.where); err != nil {
			return err
		}
		c.rep.Later = true
	}
	if err != nil {
		return err
	}
	if err := c.include(own, "tlog_proof"); err != nil {
		return err
	}
	c.rep.Head, c.rep.Size, c.rep.AsOf = h, seal.Index+1, h.CompleteAsOf
	if c.rep.Later {
		// The later checkpoint proves only that the seal is in the log. The file is therefore known to be complete
		// only up to the time of the seal.
		c.rep.AsOf = seal.Time / 1000
	}
	return nil
}

// include checks that the seal is at its stated index. If p is the file's main proof rather than a bridge, the seal
// must also be the last leaf. The caller has already checked the origins of the seal and the checkpoint against the
// policy.
func (c *check) include(p *TLogProof, where string) error {
	head, err := p.CheckInclusion(LeafHash(c.file.Seal))
	switch {
	case err != nil:
		return fault.New(fault.Code(err), where, "the seal is not in the tree").Because(err).
			WithHint("seal and tree head do not belong together")
	case p.Index != c.seal.Index:
		return fault.New("seal_index", where, fmt.Sprintf("the seal claims to be leaf %d, but the proof is for leaf %d", c.seal.Index, p.Index))
	case where == "tlog_proof" && head.Size != c.seal.Index+1:
		return fault.New("seal_last", where, fmt.Sprintf("the seal is leaf %d of a tree of %d: a later seal would cover more records", c.seal.Index, head.Size))
	}
	return nil
}

// bridges parses the file's bridges. It returns those that prove a policy change and, separately, the optional
// bridge to a later checkpoint.
func (c *check) bridges() (policies []bridge, later *bridge, err error) {
	for i, raw := range c.file.Bridges {
		b := bridge{where: fmt.Sprintf("bridges[%d]", i)}
		if b.TLogProof, err = ParseTLogProof(raw); err != nil {
			return nil, nil, fault.New(fault.Code(err), b.where, err.Error())
		}
		if later != nil || len(policies) > 0 && b.Index <= policies[len(policies)-1].Index {
			return nil, nil, badFile(b.where, "bridges must be sorted by ascending leaf index, and the seal's bridge must come last")
		}
		if b.Index == c.seal.Index {
			later = &b
			continue
		}
		if s := c.all[b.Index]; s == nil || s.subject != record.Governance || PolicyText(s.rec) == "" {
			return nil, nil, fault.New("bridge", b.where, "the bridge does not lead to a policy record in this file")
		}
		policies = append(policies, b)
	}
	return policies, later, nil
}

// follow advances from the verifier's policy to the policy of the last bridge.
//
// It starts at the record that contains the verifier's exact policy and skips earlier bridges. Skipping them is
// necessary because a current checkpoint also proves every old policy record. An attacker could otherwise move the
// verifier back to an old policy whose keys have been stolen. If the log never published the verifier's policy, that
// policy is returned unchanged.
func (c *check) follow(held *Policy, bridges []bridge) (*Policy, error) {
	place, found := c.place(held)
	if !found {
		return held, nil
	}
	for _, b := range bridges {
		if b.Index <= place {
			continue
		}
		s := c.all[b.Index]
		h, err := held.Check(b.Checkpoint, c.opt.Now)
		if err != nil {
			return nil, fault.New("bridge", b.where, "the bridge's checkpoint does not satisfy the preceding policy").Because(err)
		}
		if _, err := b.CheckInclusion(s.entry.Hash); err != nil {
			return nil, fault.New("bridge", b.where, "the bridge does not include the policy record").Because(err)
		}
		next, err := ParsePolicy([]byte(PolicyText(s.rec)))
		if err != nil {
			return nil, fault.New("bridge", b.where, "the record's policy is malformed").Because(err)
		}
		if next.Origin() != held.Origin() {
			return nil, fault.New("bridge", b.where, "the new policy belongs to another log: "+next.Origin())
		}
		c.rep.PolicySteps = append(c.rep.PolicySteps, policyStep(s, held, next, h))
		held, place = next, b.Index
	}
	return held, nil
}

// place returns the log index of the record that contains exactly this policy. There is at most one such record,
// because the log rejects a policy text that was published before.
func (c *check) place(p *Policy) (index uint64, found bool) {
	for i, s := range c.all {
		if s.subject == record.Governance && PolicyText(s.rec) == p.Text() {
			if !found || i > index {
				index, found = i, true
			}
		}
	}
	return index, found
}
