package peers

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
)

// CosignRequest is the body of a C2SP tlog-witness add-checkpoint request.
type CosignRequest struct {
	Old        uint64     // size that the witness last cosigned
	Proof      [][32]byte // consistency proof from Old to the checkpoint
	Checkpoint []byte
}

// ProofFunc returns the consistency proof from an earlier tree size to the checkpoint being cosigned.
type ProofFunc func(ctx context.Context, from uint64) [][32]byte

// Cosign requests the peer's cosignature (C2SP tlog-witness add-checkpoint), and retries once if the peer reports a
// different old size. Cosign first waits for any earlier request to this peer, and gives up waiting when the context
// "decided" ends. Once the request has been sent, only ctx can cancel it.
func (p *Link) Cosign(ctx, decided context.Context, size uint64, checkpoint []byte, prove ProofFunc) ([]certs.Sig, error) {
	select {
	case p.busy <- struct{}{}:
		defer func() { <-p.busy }()
	case <-decided.Done():
		return nil, decided.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, heads.RoundTimeout)
	defer cancel()
	for try := 0; ; try++ {
		proof := prove(ctx, p.old)
		if len(proof) == 0 && 0 < p.old && p.old < size {
			// The round is over and its view of the tree has been released. The peer would blame this node for a
			// request without a proof.
			return nil, context.Canceled
		}
		body := FormatCosignRequest(&CosignRequest{p.old, proof, checkpoint})
		data, err := p.addCheckpoint(ctx, body)
		var old client.ErrOldSize
		if errors.As(err, &old) && try == 0 {
			p.old = old.Size
			continue
		}
		if err != nil {
			return nil, err
		}
		// The response holds only signature lines. Prepend the checkpoint text to parse them as a note.
		text, _, _ := strings.Cut(string(checkpoint), "\n\n")
		note, err := certs.ParseNote([]byte(text+"\n\n"+string(data)), maxCosignResponse, 4)
		if err != nil {
			return nil, fault.New("cosignature", "", "the response does not consist of signature lines").Because(err)
		}
		p.old = size
		return note.Sigs, nil
	}
}

// addCheckpoint sends the request, and repeats it once if the connection broke. A pooled connection may have been closed
// by a peer that has since stopped or restarted; only a new connection shows which.
func (p *Link) addCheckpoint(ctx context.Context, body []byte) ([]byte, error) {
	data, err := p.Client.Do(ctx, http.MethodPost, "/add-checkpoint", nil, body)
	if fault.Code(err) == "unknown" && ctx.Err() == nil {
		p.Client.Http.CloseIdleConnections()
		return p.Client.Do(ctx, http.MethodPost, "/add-checkpoint", nil, body)
	}
	return data, err
}

const maxCosignResponse = 64 << 10

// FormatCosignRequest encodes the body of an add-checkpoint request.
func FormatCosignRequest(r *CosignRequest) []byte {
	return parties.FormatSubmission(r.Old, r.Proof, r.Checkpoint)
}

// ParseCosignRequest parses the body of an add-checkpoint request. It accepts only the canonical encoding.
func ParseCosignRequest(body []byte) (*CosignRequest, error) {
	bad := func(why string) (*CosignRequest, error) {
		return nil, fault.New("request_form", "", "not an add-checkpoint request: "+why)
	}
	head, checkpoint, ok := strings.Cut(string(body), "\n\n")
	if !ok {
		return bad("no blank line")
	}
	lines := strings.Split(head, "\n")
	if len(lines) > 1+63 {
		return bad("over 63 proof lines")
	}
	r := &CosignRequest{Checkpoint: []byte(checkpoint)}
	if _, err := fmt.Sscanf(lines[0], "old %d", &r.Old); err != nil {
		return bad("no old size")
	}
	for _, l := range lines[1:] {
		h, err := base64.StdEncoding.Strict().DecodeString(l)
		if err != nil || len(h) != 32 {
			return bad("a proof line is not a hash")
		}
		r.Proof = append(r.Proof, [32]byte(h))
	}
	if string(FormatCosignRequest(r)) != string(body) {
		return bad("the encoding is not canonical")
	}
	return r, nil
}
