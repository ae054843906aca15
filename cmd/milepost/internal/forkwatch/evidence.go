package forkwatch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

const (
	evidenceFormat = "milepost/fork-evidence@v1"

	// MaxEvidence limits an evidence file, in bytes. Two governance proofs fit, with their JSON escapes.
	MaxEvidence = 2*maxGovernanceProofs*verify.MaxFile + 2<<20

	maxGovernanceProofs = 2 // one for each side of the fork
	maxProofHashes      = 2 * verify.MaxProofHashes
)

// Evidence proves a fork to anyone who has the trust policy. docs/reference/format.md specifies its encoding.
type Evidence struct {
	Format  string `json:"format"`
	Smaller string `json:"smaller"` // signed checkpoint
	Larger  string `json:"larger"`  // signed checkpoint of the same size or a larger one

	// Prefix is the root of the larger tree at the smaller checkpoint's size. Proof is the RFC 6962 consistency proof
	// from that root to the larger checkpoint, and is empty if the sizes are equal.
	Prefix tlog.Hash      `json:"prefix"`
	Proof  tlog.TreeProof `json:"proof,omitempty"`

	Governance []string `json:"governance,omitempty"` // proof files that lead from an older policy to the signers' keys
}

// Fork describes verified evidence.
type Fork struct {
	Smaller, Larger verify.Checkpoint
	SignedBoth      []string // key names of the cosigners of both checkpoints
}

// Bytes encodes the evidence.
func (e *Evidence) Bytes() []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false) // other escapes at most double the size of a note or proof file
	encoder.Encode(e)            // strings and hashes always encode
	return out.Bytes()
}

// ParseEvidence decodes an evidence file without verifying it. Error code: fork_evidence.
func ParseEvidence(data []byte) (*Evidence, error) {
	if len(data) > MaxEvidence {
		return nil, badEvidence("the file is too large")
	}
	// The arrays have fixed lengths, so that a long list in the file cannot allocate memory. One spare item reveals it.
	var file struct {
		Evidence
		Proof      [maxProofHashes + 1]*tlog.Hash   `json:"proof"`
		Governance [maxGovernanceProofs + 1]*string `json:"governance"`
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	switch err := decoder.Decode(&file); {
	case err != nil:
		return nil, badEvidence("the file is malformed").Because(err)
	case file.Format != evidenceFormat || len(bytes.TrimSpace(data[decoder.InputOffset():])) > 0:
		return nil, badEvidence("the file does not have the format " + evidenceFormat)
	case file.Proof[maxProofHashes] != nil || file.Governance[maxGovernanceProofs] != nil:
		return nil, badEvidence("the file has too many hashes or governance proofs")
	}
	e := file.Evidence
	e.Proof, e.Governance = values(file.Proof[:]), values(file.Governance[:])
	return &e, nil
}

func values[T any](pointers []*T) (list []T) {
	for _, pointer := range pointers {
		if pointer != nil {
			list = append(list, *pointer)
		}
	}
	return list
}

func badEvidence(why string) *fault.Error {
	return fault.New("fork_evidence", "", "no proof of a fork: "+why)
}

// Verify checks the evidence offline. Error code: fork_evidence.
func (e *Evidence) Verify(policy *verify.Policy, now time.Time) (*Fork, error) {
	trusts := []*trust{trustOnly(policy)}
	for _, proof := range e.Governance {
		// A proof that does not follow from this policy adds no keys, but the policy itself may be sufficient.
		if derived, err := deriveTrust(policy, []byte(proof), now); err == nil {
			trusts = append(trusts, derived)
		}
	}
	smaller, err := checkUnderAny(trusts, e.Smaller, now)
	var witness string // set if only an outside witness vouches for the smaller checkpoint
	if err != nil {
		if smaller, witness = witnessedUnderAny(trusts, e.Smaller); smaller == nil {
			return nil, err
		}
	}
	larger, err := checkUnderAny(trusts, e.Larger, now)
	if err != nil {
		return nil, err
	}
	if err := tlog.CheckTree(e.Proof, int64(larger.Size), larger.Root, int64(smaller.Size), e.Prefix); err != nil {
		return nil, badEvidence("the consistency proof does not lead to the larger checkpoint")
	}
	if e.Prefix == smaller.Root {
		return nil, badEvidence("the checkpoints are consistent")
	}
	if witness != "" {
		return nil, badEvidence("the witness " + witness + " cosigned a checkpoint that conflicts with the log, but it has no quorum").
			WithHint("send the file to the governors and the witness's operator; the witness or a holder of the submission key may be at fault")
	}
	fork := &Fork{Smaller: smaller.Checkpoint, Larger: larger.Checkpoint}
	for _, cosigner := range smaller.Cosigners {
		signedLarger := func(other verify.Cosigner) bool { return other.Signed && other.KeyName == cosigner.KeyName }
		if cosigner.Signed && slices.ContainsFunc(larger.Cosigners, signedLarger) {
			fork.SignedBoth = append(fork.SignedBoth, cosigner.KeyName)
		}
	}
	return fork, nil
}

func checkUnderAny(trusts []*trust, note string, now time.Time) (head *verify.Head, err error) {
	for _, t := range trusts {
		if head, _, err = t.check([]byte(note), now); err == nil {
			return head, nil
		}
	}
	return nil, badEvidence("a checkpoint does not satisfy the policy").Because(err).
		WithHint("use a policy that was in force at or before the smaller checkpoint")
}

// witnessedUnderAny returns a checkpoint and the name of an outside witness that cosigned it, or nil if none did.
func witnessedUnderAny(trusts []*trust, signed string) (*verify.Head, string) {
	parsed, note, err := verify.ParseCheckpoint([]byte(signed))
	if err != nil || parsed.Size > maxTreeSize {
		return nil, ""
	}
	for _, t := range trusts {
		for _, policy := range t.policies {
			for _, witness := range governance.OutsideWitnesses(policy) {
				if _, err := parties.Cosignature(note, witness.Key); err == nil && parsed.Origin == policy.Origin() {
					return &verify.Head{Checkpoint: *parsed}, witness.Name
				}
			}
		}
	}
	return nil, ""
}

// conflict describes the evidence in a report.
func conflict(smaller, larger *checkpoint) string {
	return fmt.Sprintf("the signed checkpoints of sizes %d and %d describe different trees", smaller.Size, larger.Size)
}
