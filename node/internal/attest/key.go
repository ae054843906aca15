package attest

import (
	"context"
	"fmt"
	"iter"
	"os"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// peerTimeout limits a request to a peer about witnesses.
const peerTimeout = 2 * time.Second

var errNoKey = fault.New("witness_submission_key", "", "no reachable node holds the submission key that the policy lists")

// submissionKey signs checkpoints with the log's submission key, here or on a peer.
type submissionKey struct {
	cfg Config

	mu     sync.Mutex
	read   os.FileInfo // the file when it was last read; nil if it does not exist
	readAt time.Time
	signer certs.Signer // nil if the file is missing or unusable
}

// local returns the policy's submission key if this node holds it. The operator can add or remove the file at any time.
func (k *submissionKey) local(listed *roster) certs.Signer {
	if listed.key == nil {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	info, err := os.Stat(k.cfg.KeyPath)
	if err != nil {
		k.read, k.signer = nil, nil
	} else if k.signer == nil && k.retryDue() || k.read == nil || !info.ModTime().Equal(k.read.ModTime()) {
		k.read, k.signer, k.readAt = info, nil, time.Now()
		key, err := keyfile.ReadKeyFile(k.cfg.KeyPath, k.cfg.Passphrase)
		if err == nil {
			k.signer, err = key.Signer()
		}
		if err != nil {
			k.cfg.Log.Warn("cannot read the submission key", "err", err)
		}
	}
	if k.signer == nil || k.signer.VKey() != listed.key.VKey() {
		return nil
	}
	return k.signer
}

// retryDue allows for an operator who corrects the file's owner or mode.
func (k *submissionKey) retryDue() bool { return time.Since(k.readAt) > 10*time.Second }

// signHere signs this node's own checkpoint of a published size, so that no peer can have another tree signed.
func (k *submissionKey) signHere(ctx context.Context, listed *roster, size uint64) ([]byte, error) {
	signer := k.local(listed)
	if signer == nil {
		return nil, errNoKey
	}
	for {
		_, published, moved := k.cfg.Heads.State()
		if published >= size {
			break
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return nil, fault.New("behind", "", fmt.Sprintf("this node has not published tree size %d", size))
		}
	}
	checkpoint := verify.Checkpoint{Origin: k.cfg.Origin, Size: size}
	err := k.cfg.Heads.View(func(h *heads.Head) (err error) {
		if size == 0 || !h.View.IsSeal(size) {
			return fault.New("request_form", "size", "the log has no checkpoint of this size")
		}
		checkpoint.Root, err = h.View.RootAt(size)
		return err
	})
	if err != nil {
		return nil, err
	}
	sig, err := signer.Sign([]byte(checkpoint.Text()))
	return heads.Assemble(checkpoint.Text(), sig), err
}

// sign returns the checkpoint of a published size, with only a valid signature by the submission key.
func (k *submissionKey) sign(ctx context.Context, listed *roster, size uint64) (*certs.Note, error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	if k.local(listed) != nil {
		signed, err := k.signHere(ctx, listed, size)
		if err != nil {
			return nil, err
		}
		return verifiedSubmission(listed, signed, size)
	}
	for signed := range askPeers(k.cfg, fmt.Sprintf("/v1/submission?size=%d", size)) {
		if note, err := verifiedSubmission(listed, signed, size); err == nil {
			return note, nil
		}
	}
	return nil, errNoKey
}

func verifiedSubmission(listed *roster, signed []byte, size uint64) (*certs.Note, error) {
	checkpoint, note, err := verify.ParseCheckpoint(signed)
	if err != nil || listed.key == nil || checkpoint.Size != size || len(note.Sigs) != 1 ||
		!parties.SignedBy(note.Sigs[0], listed.key) || !listed.key.Verify([]byte(note.Text), note.Sigs[0].Bytes) {
		return nil, errNoKey
	}
	return note, nil
}

// askPeers requests a path from every peer concurrently, and yields the responses as they arrive. It yields nil for a
// failure.
func askPeers(cfg Config, path string) iter.Seq[[]byte] {
	links := cfg.Peers.Links()
	responses := make(chan []byte, len(links))
	for _, link := range links {
		go func() {
			// The request outlives the caller, because cancelling it would close the connection.
			ctx, cancel := context.WithTimeout(cfg.Life.Context(), peerTimeout)
			defer cancel()
			data, err := link.Client.Get(ctx, path)
			if err != nil {
				data = nil
			}
			responses <- data
		}()
	}
	return func(yield func([]byte) bool) {
		for range links {
			if !yield(<-responses) {
				return
			}
		}
	}
}

// HoldsKey reports whether this node holds the submission key that the policy lists.
func (a *Attester) HoldsKey() bool { return a.key.local(a.roster()) != nil }

// Submission returns the checkpoint of a published size, signed with the submission key. With relay, this node asks
// its peers if it does not hold the key.
func (a *Attester) Submission(ctx context.Context, size uint64, relay bool) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	if !relay {
		return a.key.signHere(ctx, a.roster(), size)
	}
	note, err := a.key.sign(ctx, a.roster(), size)
	if err != nil {
		return nil, err
	}
	return note.Bytes(), nil
}
