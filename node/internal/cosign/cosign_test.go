package cosign_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/cosign"
	"github.com/milepost-log/milepost/node/internal/fixture"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/verify"
)

type cosigner struct {
	*fixture.Node
	witness    *cosign.Witness
	exchange   *cosign.Exchange
	rounds     *cosign.Rounds
	corruption error
}

func newCosigner(t *testing.T, c *cluster.Cluster, id string, sealed time.Time) *cosigner {
	n := &cosigner{Node: fixture.Open(t, c, id)}
	n.Bootstrap(t, sealed)
	n.witness, n.exchange, n.rounds = cosign.New(cosign.Config{
		ID: id, Origin: n.Origin, Dir: n.Dir, Heads: n.Heads, Seen: heads.NewSeen(n.State.Sigs.Verify),
		Registry: n.Registry, Keys: n.Keys, Peers: n.Peers, Raft: fixture.Raft{ID: id},
		Life: n.Life, Metrics: n.Metrics, Log: n.Log, Now: time.Now,
		Unconfirmed: func() error { return nil },
		Corruption:  func() error { return n.corruption },
		ForkError:   func(_ uint64, signedBy, _ string) error { return errors.New("fork by " + signedBy) },
	})
	return n
}

// checkpoint returns the node's tree head, signed with its log key.
func (n *cosigner) checkpoint(t *testing.T) *certs.Note {
	view := n.Heads.Newest()
	defer view.Release()
	head := verify.Checkpoint{Origin: n.Origin, Size: view.Size, Root: view.Root}
	sig, err := n.Keys.FirstLogSigner().Sign([]byte(head.Text()))
	fixture.Must(t, err)
	return &certs.Note{Text: head.Text(), Sigs: []certs.Sig{sig}}
}

func (n *cosigner) sign(t *testing.T, note *certs.Note) error {
	sigs, err := n.witness.Cosign(t.Context(), "lyon", &peers.CosignRequest{Checkpoint: note.Bytes()})
	note.Sigs = append(note.Sigs, sigs...)
	return err
}

func TestCheckpointIsPublishedOnlyWithAQuorum(t *testing.T) {
	c, now := fixture.Cluster(t, 4), time.Now()
	lyon := newCosigner(t, c, "lyon", now)
	note := lyon.checkpoint(t)
	for i, id := range []string{"turin", "leeds", "mutual"} {
		fixture.Must(t, newCosigner(t, c, id, now).sign(t, note))
		fixture.Must(t, lyon.exchange.Receive(id, note.Bytes()))
		if size, published, _ := lyon.Heads.State(); (published == size) != (i == 2) {
			t.Errorf("with %d of 3 cosignatures, %d of %d leaves are published", i+1, published, size)
		}
	}
}

func TestWitnessSignsOnlyItsOwnIntactTree(t *testing.T) {
	c, now := fixture.Cluster(t, 2), time.Now()
	lyon, turin := newCosigner(t, c, "lyon", now), newCosigner(t, c, "turin", now.Add(time.Second))
	if err := turin.sign(t, lyon.checkpoint(t)); fault.Code(err) != "root_mismatch" {
		t.Errorf("different root: %v", err)
	}
	if saved := turin.witness.RejectedFiles(); len(saved) != 1 {
		t.Errorf("saved evidence: %q", saved)
	}
	turin.corruption = errors.New("corrupt")
	if err := turin.sign(t, turin.checkpoint(t)); err != turin.corruption {
		t.Errorf("corrupt data: %v", err)
	}
	if size := turin.Heads.LastCosigned(); size != 0 {
		t.Errorf("cosigned size %d", size)
	}
}

func TestAForkNeedsTwoSigners(t *testing.T) {
	c, now := fixture.Cluster(t, 4), time.Now()
	lyon := newCosigner(t, c, "lyon", now)
	for _, step := range []struct{ signer, code string }{
		{"turin", "root_mismatch"}, {"turin", "root_mismatch"}, {"leeds", "contradiction"},
	} {
		fixture.Must(t, lyon.Life.Err())
		forked := newCosigner(t, c, step.signer, now.Add(time.Second)).checkpoint(t)
		if err := lyon.exchange.Receive(step.signer, forked.Bytes()); fault.Code(err) != step.code {
			t.Errorf("checkpoint of %s: got %v, want %s", step.signer, err, step.code)
		}
	}
	if err := lyon.Life.Err(); err == nil || err.Error() != "fork by turin leeds" {
		t.Errorf("the node stopped with %v", err)
	}
}

func TestRoundPublishesAVerifiableCheckpoint(t *testing.T) {
	lyon := newCosigner(t, fixture.Cluster(t, 1), "lyon", time.Now())
	lyon.Life.Run(lyon.rounds.Run)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	size, _, _ := lyon.Heads.State()
	fixture.Must(t, lyon.rounds.Acknowledged(ctx, size))
	fixture.Must(t, lyon.Heads.View(func(h *heads.Head) error {
		_, err := lyon.Registry.Policy().Check(h.Note, time.Now())
		return err
	}))
}
