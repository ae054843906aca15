package node

import (
	"context"
	"io"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Submit is the in-process equivalent of POST /v1/records for up to 2,000 notes. It fails with no_leader unless this
// node leads. The response has an outcome for each note.
func (n *Node) Submit(ctx context.Context, notes ...[]byte) (*client.SubmitAnswer, error) {
	switch {
	case len(notes) == 0 || len(notes) > client.MaxNotes:
		return nil, fault.New("request_form", "", "1 to 2,000 records are expected")
	case !n.Leads():
		return nil, api.ErrNoLeader
	}
	ctx, cancel := context.WithTimeout(ctx, api.AnswerTimeout)
	defer cancel()
	return n.api.Submit(ctx, "node "+n.id, notes)
}

// SigCheck returns the signature verifier that nodes use, with a new cache. It accepts exactly the same signatures
// as certs.VerifyEd25519.
func SigCheck() verify.SigCheck { return fsm.NewSigCache().Verify }

// SubmitEach is like Submit, but forwards the notes if this node is not the leader.
func (n *Node) SubmitEach(ctx context.Context, notes ...[]byte) (*client.SubmitAnswer, error) {
	if len(notes) == 0 || len(notes) > client.MaxNotes {
		return nil, fault.New("request_form", "", "1 to 2,000 records are expected")
	}
	ctx, cancel := context.WithTimeout(ctx, api.AnswerTimeout)
	defer cancel()
	return n.api.Accept(ctx, "node "+n.id, notes)
}

// PutDocument uploads a document in-process. The record's author must be this node's member.
func (n *Node) PutDocument(ctx context.Context, leaf, digest string, key record.CommitmentKey, _ int64, content io.Reader, size uint64) (*client.HandedInAnswer, error) {
	if err := n.WaitPublished(ctx, size, api.ErrLate); err != nil {
		return nil, err
	}
	member, _ := n.documentPeers()
	return n.api.HandIn(ctx, member, leaf, digest, key, content)
}

// Hashes returns the leaf hashes in this node's copy of a history, oldest first.
func (n *Node) Hashes(subject string) (hashes []string, err error) {
	err = n.heads.View(func(h *heads.Head) error {
		entries, err := h.View.History(subject)
		for _, e := range entries {
			hashes = append(hashes, verify.Hex(e.Hash))
		}
		return err
	})
	return hashes, err
}

// Receipt returns the C2SP tlog-proof of the record with a leaf hash.
func (n *Node) Receipt(_ context.Context, leafHash string) (text []byte, err error) {
	err = n.api.WithLeafOf(leafHash, func(h *heads.Head, index uint64) error {
		text, err = api.Receipt(h.View, index, h.Note)
		return err
	})
	return text, err
}
