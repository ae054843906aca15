package parties

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
)

const (
	maxWitnessResponse = 32 << 10  // bytes
	maxCheckpoint      = 256 << 10 // bytes
	maxWitnessLines    = 8
)

// Submission is a request for a cosignature.
type Submission struct {
	Old        uint64     // size that the witness last cosigned
	Proof      [][32]byte // consistency proof from Old to the checkpoint
	Checkpoint certs.Note
}

// FormatSubmission returns the body of the call add-checkpoint.
func FormatSubmission(old uint64, proof [][32]byte, checkpoint []byte) []byte {
	body := fmt.Appendf(nil, "old %d\n", old)
	for _, hash := range proof {
		body = append(base64.StdEncoding.AppendEncode(body, hash[:]), '\n')
	}
	return append(append(body, '\n'), checkpoint...)
}

// SizeError reports that a witness accepts the log's key, but last cosigned another size than the submission states.
type SizeError struct{ Size uint64 }

func (e SizeError) Error() string {
	return fmt.Sprintf("the witness last cosigned tree size %d", e.Size)
}

// Submit makes the call add-checkpoint, and returns the verified cosignature.
func (c *Client) Submit(ctx context.Context, prefix string, key certs.Verifier, s *Submission) (certs.Sig, error) {
	url := strings.TrimSuffix(prefix, "/") + "/add-checkpoint"
	r, err := c.call(ctx, url, "text/plain; charset=utf-8", FormatSubmission(s.Old, s.Proof, s.Checkpoint.Bytes()), maxWitnessResponse)
	if err != nil {
		return certs.Sig{}, err
	}
	size, notSize := strconv.ParseUint(strings.TrimSuffix(string(r.body), "\n"), 10, 63)
	switch {
	case r.status == http.StatusOK:
		signed := append([]byte(s.Checkpoint.Text+"\n"), r.body...)
		note, err := certs.ParseNote(signed, len(signed), maxWitnessLines)
		if err != nil {
			return certs.Sig{}, errCosignature
		}
		return Cosignature(note, key)
	case r.status == http.StatusConflict && notSize == nil && size != s.Old:
		return certs.Sig{}, r.withRetryAfter(SizeError{size})
	case r.status == http.StatusConflict, r.status == http.StatusUnprocessableEntity:
		return certs.Sig{}, r.withRetryAfter(
			fault.New("witness_conflict", "", "the witness reports that it signed a conflicting checkpoint"))
	case r.status == http.StatusNotFound:
		return certs.Sig{}, r.withRetryAfter(fault.New("witness_keys", "",
			"the response has HTTP status 404: check the URL, and that the witness knows this log"))
	case r.status == http.StatusForbidden:
		return certs.Sig{}, r.withRetryAfter(
			fault.New("witness_keys", "", "the witness does not know this log, or the key that signed the submission"))
	}
	return certs.Sig{}, r.unexpected()
}

var errCosignature = fault.New("cosignature", "", "the response has no valid cosignature by the key in the policy")

// Cosignature returns a witness's valid signature on a checkpoint. An invalid line must never reach a proof file,
// because verifiers would reject the whole file.
func Cosignature(note *certs.Note, key certs.Verifier) (certs.Sig, error) {
	i := slices.IndexFunc(note.Sigs, func(sig certs.Sig) bool {
		at := certs.CosignTime(sig.Bytes)
		return SignedBy(sig, key) && at > 0 && at <= math.MaxInt64 && key.Verify([]byte(note.Text), sig.Bytes)
	})
	if i < 0 {
		return certs.Sig{}, errCosignature
	}
	return note.Sigs[i], nil
}

// SignedBy reports whether a signature line names a key. It does not verify the signature.
func SignedBy(sig certs.Sig, key certs.Verifier) bool {
	return sig.Name == key.Name() && sig.ID == key.ID()
}

// LinesOf returns the signature lines of a note that name any of the keys.
func LinesOf(note *certs.Note, keys []certs.Verifier) []certs.Sig {
	return slices.DeleteFunc(slices.Clone(note.Sigs), func(sig certs.Sig) bool {
		return !slices.ContainsFunc(keys, func(key certs.Verifier) bool { return SignedBy(sig, key) })
	})
}

// Checkpoint returns the latest checkpoint of a log that a witness has cosigned, without verifying it. It returns nil
// if the witness publishes none.
func (c *Client) Checkpoint(ctx context.Context, prefix, origin string) ([]byte, error) {
	url := fmt.Sprintf("%s/%x/checkpoint", strings.TrimSuffix(prefix, "/"), sha256.Sum256([]byte(origin)))
	r, err := c.call(ctx, url, "", nil, maxCheckpoint)
	switch {
	case err != nil:
		return nil, err
	case r.status == http.StatusOK:
		return r.body, nil
	case r.status == http.StatusNotFound, r.status == http.StatusMethodNotAllowed:
		return nil, nil
	}
	return nil, r.unexpected()
}
