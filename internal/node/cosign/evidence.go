package cosign

import (
	"fmt"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/verify"
)

// ownCheckpoint is this node's tree head of a size as a note that stands as
// saveEvidence, with a log key's signature and a cosignature: the published one,
// or what this node cosigned then, signature for signature. At a size that it
// never cosigned it signs now, with a timestamp of 0: it has seen larger
// trees (C2SP tlog-cosignature).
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

// maxRejected bounds the refused heads that are kept; the first tell most.
const maxRejected = 64

// saveRejected keeps a head that was refused, for whoever looks into it.
func (w *Witness) saveRejected(msg []byte) {
	if len(w.RejectedFiles()) >= maxRejected {
		return
	}
	if _, err := saveEvidence(w.cfg.Dir, "refused", msg); err != nil {
		w.cfg.Log.Error("a refused head could not be kept", "err", err)
	}
}

// RejectedFiles are the files of those that are kept.
func (w *Witness) RejectedFiles() []string {
	kept, _ := filepath.Glob(filepath.Join(w.cfg.Dir, "evidence", "refused-*"))
	return kept
}

// saveEvidence writes heads, synced, where a person and a court can find them,
// and returns the directory.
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
