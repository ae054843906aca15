package attest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/verify"
)

const (
	maxWitnessResponse = 32 << 10 // bytes
	maxWitnessLines    = 8
	// maxSubmissions allows for a node that does not know the witness's size yet, and for other nodes that submit
	// checkpoints concurrently.
	maxSubmissions = 4
)

// errOvertaken means that another node has already submitted a later checkpoint. It is not a failure of the witness.
var errOvertaken = errors.New("the witness has signed a later checkpoint")

// submit makes the call add-checkpoint of C2SP tlog-witness, and returns the verified cosignature.
func (w *witnesses) submit(ctx context.Context, r *round, witness verify.Witness, state *witnessState) (certs.Sig, error) {
	url := strings.TrimSuffix(witness.URL, "/") + "/add-checkpoint"
	for range maxSubmissions {
		request, err := w.request(r, state.size)
		if err != nil {
			return certs.Sig{}, err
		}
		status, body, err := w.remote.post(ctx, url, client.Plain, request, maxWitnessResponse)
		if err != nil {
			return certs.Sig{}, err
		}
		if status == http.StatusOK {
			state.size = r.Size
			return cosignature(witness.Key, r.Text(), body)
		}
		size, err := strconv.ParseUint(strings.TrimSuffix(string(body), "\n"), 10, 63)
		if status != http.StatusConflict || err != nil {
			return certs.Sig{}, refusal(status)
		}
		if size > r.Size {
			return certs.Sig{}, w.catchUp(ctx, size)
		}
		state.size = size
	}
	return certs.Sig{}, refusal(http.StatusConflict)
}

// request encodes a submission for a witness that last signed the given size. It omits the nodes' cosignatures, which
// would exceed the request limit of common witnesses.
func (w *witnesses) request(r *round, old uint64) ([]byte, error) {
	view := w.cfg.Heads.Newest()
	if view == nil {
		return nil, heads.ErrNone
	}
	defer view.Release()
	proof, err := view.ConsistencyAt(old, r.Size)
	if err != nil {
		return nil, err
	}
	var logSigs []certs.Sig
	for _, key := range r.policy.Logs() {
		for _, sig := range r.note.Sigs {
			if signedBy(sig, key) {
				logSigs = append(logSigs, sig)
			}
		}
	}
	checkpoint := heads.Assemble(r.Text(), logSigs...)
	return peers.FormatCosignRequest(&peers.CosignRequest{Old: old, Proof: proof, Checkpoint: checkpoint}), nil
}

// catchUp waits until this node has published the size that a witness reports, and then returns errOvertaken.
func (w *witnesses) catchUp(ctx context.Context, size uint64) error {
	for {
		_, published, moved := w.cfg.Heads.State()
		if published >= size {
			return errOvertaken
		}
		select {
		case <-moved:
		case <-ctx.Done():
			what := fmt.Sprintf("the witness reports tree size %d, but this node has published only %d", size, published)
			if !w.cfg.Leads() {
				return fault.New("behind", "", what) // a follower may simply be catching up
			}
			return fault.New("witness_conflict", "", what)
		}
	}
}

func refusal(status int) error {
	switch status {
	case http.StatusForbidden, http.StatusNotFound:
		return fault.New("witness_keys", "", "the witness does not know this log, or the key of its current leader")
	case http.StatusConflict, http.StatusUnprocessableEntity:
		return fault.New("witness_conflict", "", "the witness reports that it signed a conflicting checkpoint")
	}
	return unexpectedStatus(status)
}

// cosignature returns the witness's signature from a response. An invalid line must never reach a proof file, because
// verifiers would reject the whole file.
func cosignature(key certs.Verifier, text string, response []byte) (certs.Sig, error) {
	note, err := certs.ParseNote(append([]byte(text+"\n"), response...), len(text)+1+maxWitnessResponse, maxWitnessLines)
	if err == nil {
		for _, sig := range note.Sigs {
			at := certs.CosignTime(sig.Bytes)
			if signedBy(sig, key) && at > 0 && at <= verify.MaxIndex && key.Verify([]byte(text), sig.Bytes) {
				return sig, nil
			}
		}
	}
	return certs.Sig{}, fault.New("cosignature", "", "the response has no valid cosignature by the key in the policy")
}

func signedBy(sig certs.Sig, key certs.Verifier) bool {
	return sig.Name == key.Name() && sig.ID == key.ID()
}
