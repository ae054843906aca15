package cosign

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

// handleConflict handles a checkpoint that a log key signed but whose root differs from the local tree's.
//
// If at least two nodes have signed that root, in one note or several, the log has forked: this node saves both
// checkpoints and stops. With a single signer the checkpoint is only saved and rejected, so that one dishonest node
// cannot stop the others.
func (x *Exchange) handleConflict(from string, c *verify.Checkpoint, note *certs.Note, msg []byte) error {
	x.cfg.Metrics.RefusedHeads.Inc()
	signers := x.addSigners(c, x.signers(note))
	signed := strings.Join(signers, " ")
	refused := fault.New("root_mismatch", "", fmt.Sprintf("this node's tree has a different root at size %d", c.Size))
	if x.cfg.Peers.RecordRejection(from, c.Size, refused, "head") || len(signers) > 1 {
		x.cfg.Log.Error("checkpoint conflicts with the local tree", "peer", from, "size", c.Size, "theirs",
			verify.Hex(c.Root), "signed_by", signed, "err", refused)
	}
	if len(signers) < 2 || x.cfg.IgnoreForks {
		x.witness.saveRejected(msg)
		return refused
	}
	// Handle the fork only once, even if several conflicting checkpoints arrive concurrently.
	if x.contradicted.CompareAndSwap(false, true) {
		x.cfg.Life.BeginStop() // prevents further cosigning
		own, err := x.witness.ownCheckpoint(c.Size)
		if err != nil {
			err = fmt.Errorf("sign this node's checkpoint of size %d: %w", c.Size, err)
			x.cfg.Life.Fail(err)
			return err
		}
		dir, err := saveEvidence(x.cfg.Dir, "size", own, msg)
		if err != nil {
			x.cfg.Log.Error("cannot write evidence", "err", err)
		}
		x.broadcast(own)
		x.cfg.Life.Fail(x.cfg.ForkError(c.Size, signed, dir))
	}
	return fault.New("contradiction", "", "two checkpoints of the same size conflict; this node has stopped")
}

// broadcast sends this node's own checkpoint to all peers after a fork, because they may not have detected the fork
// yet.
func (x *Exchange) broadcast(head []byte) {
	ctx, cancel := context.WithTimeout(x.cfg.Life.Context(), 2*time.Second)
	defer cancel()
	var wg sync.WaitGroup
	for _, p := range x.cfg.Peers.Links() {
		wg.Go(func() { p.Client.Do(ctx, http.MethodPost, "/v1/heads", nil, head) })
	}
	wg.Wait()
}

// addSigners records the signers of a conflicting checkpoint and returns all its known signers.
func (x *Exchange) addSigners(c *verify.Checkpoint, signers []string) []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	at := c.Text()
	known := x.foreign[at]
	for _, s := range signers {
		if !slices.Contains(known, s) {
			known = append(known, s)
		}
	}
	if len(x.foreign) < maxRejected || x.foreign[at] != nil {
		x.foreign[at] = known
	}
	return known
}

// signers lists who signed a note with a key from the policy. It identifies nodes by ID and external witnesses by
// name.
func (x *Exchange) signers(note *certs.Note) (names []string) {
	owner := map[string]string{}
	for id, v := range x.cfg.Registry.Nodes() {
		owner[v.Log.VKey], owner[v.Cosigner.VKey] = id, id
	}
	policy := x.cfg.Registry.Policy()
	known := policy.Logs()
	for _, w := range policy.Witnesses() {
		known = append(known, w.Key)
	}
	seen := map[string]bool{}
	for _, v := range known {
		for _, s := range note.Sigs {
			if s.Name != v.Name() || s.ID != v.ID() || !v.Verify([]byte(note.Text), s.Bytes) {
				continue
			}
			name := owner[v.VKey()]
			if name == "" {
				name = v.Name()
			}
			if !seen[name] {
				seen[name] = true
				names = append(names, name)
			}
		}
	}
	return names
}
