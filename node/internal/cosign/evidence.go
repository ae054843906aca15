package cosign

import (
	"fmt"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/verify"
)

// ownCheckpoint returns this node's signed checkpoint for the given tree size, for use as evidence. It returns the
// published checkpoint if that has the right size. Failing that, it reproduces the checkpoint that this node cosigned
// at that size. If there is neither, it signs a new checkpoint with timestamp 0, which makes no claim that the size is
// the latest (C2SP tlog-cosignature).
func (w *Witness) ownCheckpoint(size uint64) ([]byte, error) {
	if h := w.cfg.Heads.Current(); h != nil {
		defer h.View.Release()
		if h.Size == size {
			return h.Note, nil
		}
	}
	c := verify.Checkpoint{Origin: w.cfg.Origin, Size: size}
	root, stamp, line, ok := w.cfg.Heads.CosignedAt(size)
	c.Root = root
	if !ok {
		view := w.cfg.Heads.Newest()
		if view == nil {
			return nil, api.ErrStopping
		}
		defer view.Release()
		var err error
		if c.Root, err = view.RootAt(size); err != nil {
			return nil, err
		}
		sig, err := w.cfg.Keys.FirstLogSigner().Sign([]byte(c.Text()))
		if err != nil {
			return nil, err
		}
		stamp, line = 0, sig.Line()
	}
	policies, _ := w.cfg.Registry.RequiredPolicies(size)
	text := c.Text() + "\n" + line
	for _, k := range w.cfg.Keys.Cosigners(policies) {
		sig, err := k.SignAt([]byte(c.Text()), stamp)
		if err != nil {
			return nil, err
		}
		text += sig.Line()
	}
	return []byte(text), nil
}

// maxRejected limits how many rejected checkpoints are saved. Once the limit is reached, new checkpoints are
// dropped, because the earliest rejections are the most informative.
const maxRejected = 64

// saveRejected saves a rejected checkpoint for investigation.
func (w *Witness) saveRejected(msg []byte) {
	if len(w.RejectedFiles()) >= maxRejected {
		return
	}
	if _, err := saveEvidence(w.cfg.Dir, "refused", msg); err != nil {
		w.cfg.Log.Error("cannot save rejected checkpoint", "err", err)
	}
}

// RejectedFiles returns the paths of the saved rejected checkpoints.
func (w *Witness) RejectedFiles() []string {
	kept, _ := filepath.Glob(filepath.Join(w.cfg.Dir, "evidence", "refused-*"))
	return kept
}

// saveEvidence writes checkpoints durably to the evidence directory and returns its path.
func saveEvidence(dir, kind string, heads ...[]byte) (string, error) {
	dir = filepath.Join(dir, "evidence")
	if err := durable.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	for i, h := range heads {
		c, _, err := verify.ParseCheckpoint(h)
		if err != nil {
			return "", err
		}
		path := filepath.Join(dir, fmt.Sprintf("%s-%d-%d-%s", kind, c.Size, i+1, verify.Hex(c.Root)[:16]))
		if err := durable.WriteFile(path, h, 0o600); err != nil {
			return "", fmt.Errorf("write %s: %w", path, err)
		}
	}
	return dir, nil
}
