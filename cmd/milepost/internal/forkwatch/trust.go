package forkwatch

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// maxTreeSize keeps the index arithmetic of package tlog from overflowing.
const maxTreeSize = 1 << 56

// trust holds the operator's policy, and everything that a governance proof derives from it. It is immutable.
type trust struct {
	policies []*verify.Policy // the operator's policy and its successors, oldest first

	// The following fields are empty without a governance proof.
	proof      []byte
	governance *verify.Governance
	records    [][32]byte // leaf hashes of the governance history
}

func trustOnly(policy *verify.Policy) *trust { return &trust{policies: []*verify.Policy{policy}} }

// deriveTrust verifies a governance proof under the operator's policy. If the log never published that policy, it has
// no successors.
func deriveTrust(policy *verify.Policy, proof []byte, now time.Time) (*trust, error) {
	report := verify.Verify(proof, verify.Options{Policy: policy, Now: now, Subject: record.Governance})
	if report.Failure != nil {
		return nil, report.Failure
	}
	t := trustOnly(policy)
	t.proof, t.governance = proof, report.Governance
	reached := false
	for _, result := range report.Results {
		if result.Subject != record.Governance {
			continue
		}
		t.records = append(t.records, result.Hash)
		if text := verify.PolicyText(result.Record); !reached {
			reached = text == policy.Text()
		} else if t.lists(text) {
			next, err := verify.ParsePolicy([]byte(text))
			if err != nil {
				return nil, err
			}
			t.policies = append(t.policies, next)
		}
	}
	return t, nil
}

// lists reports whether the governance history contains a policy.
func (t *trust) lists(policyText string) bool {
	hash := sha256.Sum256([]byte(policyText))
	return t.governance != nil && slices.Contains(t.governance.Policies, hex.EncodeToString(hash[:]))
}

// includes reports whether t's governance history equals or extends the other one.
func (t *trust) includes(other *trust) bool {
	return len(t.records) >= len(other.records) && slices.Equal(t.records[:len(other.records)], other.records)
}

// check verifies a checkpoint under any of the policies, and reports whether it satisfies the current one. A fork may
// continue under a policy that the monitor's side of the fork has replaced.
func (t *trust) check(note []byte, now time.Time) (head *verify.Head, current bool, err error) {
	c, parsed, err := verify.ParseCheckpoint(note)
	if err != nil {
		return nil, false, err
	}
	if c.Size == 0 || c.Size > maxTreeSize {
		return nil, false, fault.New("checkpoint_form", "", "the checkpoint's tree size is out of range")
	}
	// Successive policies share most keys, so verify each signature only once.
	verified := map[[2]string]bool{}
	verifies := func(key certs.Verifier, text, signature []byte) bool {
		id := [2]string{string(key.Public()), string(signature)}
		if _, known := verified[id]; !known {
			verified[id] = key.Verify(text, signature)
		}
		return verified[id]
	}
	for i, policy := range slices.Backward(t.policies) {
		current = i == len(t.policies)-1
		head, refusal := policy.CheckParsed(c, parsed, now, verifies)
		if refusal == nil {
			return head, current, nil
		} else if current {
			err = refusal
		}
	}
	return nil, false, err
}
