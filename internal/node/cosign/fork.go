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

// contradiction: a head that a log key signed has another root than this
// node's tree at that size. If two nodes stand behind that root, on one note
// or on several, the tree has forked and this node stops with both heads
// kept. One node alone, which signs as log and cosigner what no one else has,
// is a liar or has lost data: its head is kept and refused, and it does not
// stop the others by it.
func (x *Exchange) handleConflict(from string, c *verify.Checkpoint, note *certs.Note, msg []byte) error {
	x.cfg.Metrics.RefusedHeads.Inc()
	signers := x.addSigners(c, x.signers(note))
	signed := strings.Join(signers, " ")
	refused := fault.New("root_mismatch", "", fmt.Sprintf("this node's own tree has another root at size %d", c.Size))
	if x.cfg.Peers.RecordRejection(from, c.Size, refused, "head") || len(signers) > 1 {
		x.cfg.Log.Error("a tree head contradicts this node's tree", "peer", from, "size", c.Size, "theirs", verify.Hex(c.Root), "signed_by", signed, "err", refused)
	}
	if len(signers) < 2 || x.cfg.IgnoreForks {
		x.witness.saveRejected(msg)
		return refused
	}
	// Another such head may come in while this one is being dealt with.
	if x.contradicted.CompareAndSwap(false, true) {
		x.cfg.Life.BeginStop() // it signs nothing more
		own, err := x.witness.ownCheckpoint(c.Size)
		if err != nil {
			err = fmt.Errorf("this node's own head of size %d: %w", c.Size, err)
			x.cfg.Life.Fail(err)
			return err
		}
		dir, err := saveEvidence(x.cfg.Dir, "size", own, msg)
		if err != nil {
			x.cfg.Log.Error("evidence could not be written", "err", err)
		}
		x.broadcast(own)
		x.cfg.Life.Fail(x.cfg.ForkError(c.Size, signed, dir))
	}
	return fault.New("contradiction", "", "two tree heads of one size exist; this node has stopped")
}

// broadcast sends the other nodes this node's side of a contradiction before it
// stops: some may not have heard of it yet.
func (x *Exchange) broadcast(head []byte) {
	ctx, cancel := context.WithTimeout(x.cfg.Life.Context(), 2*time.Second)
	defer cancel()
	var wg sync.WaitGroup
	for _, p := range x.cfg.Peers.Links() {
		wg.Go(func() { p.Client.Do(ctx, http.MethodPost, "/v1/heads", nil, head) })
	}
	wg.Wait()
}

// addSigners adds those who stand behind a foreign head to those who are known
// to stand behind its root, and returns all.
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

// signers lists who signed a head, with any of their keys that the
// policy knows: nodes by id, outside witnesses by name.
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
