package node_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// askCosign requests a cosignature as another node, using the old size that the witness reports.
func askCosign(c *nodetest.Harness, from, to string, checkpoint []byte, proof func(old uint64) [][32]byte) ([]byte, error) {
	return node.AskCosign(c.T.Context(), c.NodeClient(from, to), checkpoint, proof)
}

func TestInvalidPeerDataIsRefused(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nil).RunSubtests(t,
		nodetest.Subtest{Name: "a foreign root", Run: followerRefusesForeignRoot}, nodetest.Subtest{Name: "one dishonest node stops no other", Run: oneDishonestNodeStopsNobody},
		nodetest.Subtest{Name: "invalid records", Run: invalidRecordsAreSkippedByAll}, nodetest.Subtest{Name: "an undecodable entry", Run: undecodableEntryIsNotStored})
}

// Every node skips the invalid records of a dishonest leader, with a reason, and applies the valid ones in the same
// batch.
func invalidRecordsAreSkippedByAll(t *testing.T, c *nodetest.Harness) {
	leader := c.WaitLeader()
	before, _ := c.WaitAgreed()
	good := c.Reading(nodetest.NewVIN(), 50_000)
	otherOrigin := c.Draft(nodetest.NewVIN())
	otherOrigin.Origin = "milepost.example/demo/0123456789abcdef0123456789abcdef01234567"
	nobody, err := keyfile.NewKey(keyfile.UseRecord, "nobody.example/anywhere", rand.Reader)
	nodetest.Must(t, err)
	nobodySigner, err := nobody.Signer()
	nodetest.Must(t, err)
	unknown := c.Draft(nodetest.NewVIN())
	unknown.Author = nobody.Name
	stranger, err := keyfile.NewKey(keyfile.UseRecord, nodetest.Dealer, rand.Reader)
	nodetest.Must(t, err)
	strangerSigner, err := stranger.Signer()
	nodetest.Must(t, err)
	insurer, err := c.Signer("insurer.example/mutual")
	nodetest.Must(t, err)
	visit := c.Draft(nodetest.NewVIN())
	visit.Author, visit.Type, visit.Body = "insurer.example/mutual", "vehicle.created/1", nodetest.CreatedBody()
	late := c.Draft(nodetest.NewVIN())
	late.ID = idOf(t, good)
	genesis, err := cluster.ReadFounding(c.Cluster.Cluster.FoundingPath())
	nodetest.Must(t, err)

	batch := []struct {
		note []byte
		code string // "" if the record is accepted
	}{
		{nodetest.ForgeSignature(c.Reading(nodetest.NewVIN(), 1000)), "signature"},
		{c.Sign(unknown, nobodySigner), "author_unknown"},
		{c.Sign(otherOrigin), "origin"},
		{good, ""},
		{c.Sign(c.Draft(nodetest.NewVIN()), strangerSigner), "key_unknown"},
		{c.Sign(visit, insurer), "not_allowed"},
		{[]byte("not a record"), "note_form"},
		{c.Sign(late), "id_reused"},
		{good, ""}, // a duplicate is not an error
		{bytes.Replace(c.Reading(nodetest.NewVIN(), 70_000), []byte("70000"), []byte("10000"), 1), "signature"},
		{genesis.Notes[1], ""}, // already on the log
	}
	var notes [][]byte
	refusals := 0
	for _, b := range batch {
		notes = append(notes, b.note)
		if b.code != "" {
			refusals++
		}
	}
	reasons, err := c.Nodes[leader].Force(time.Now(), notes...)
	nodetest.Must(t, err)
	for i, b := range batch {
		if got := reasons[i]; b.code == "" && got != nil || b.code != "" && fault.Code(got) != b.code {
			t.Errorf("record %d: %v (%s), want %q", i, got, fault.Code(got), b.code)
		}
	}
	size, _ := c.WaitAgreed()
	// Only the valid record and its seal may have been added.
	if size != before+2 {
		t.Errorf("the tree has grown from %d to %d leaves", before, size)
	}
	for _, id := range c.IDs() {
		if got := metric(c, id, "milepost_skipped_records_total"); got != float64(refusals) {
			t.Errorf("%s has skipped %v records, want %d", id, got, refusals)
		}
		for _, b := range batch {
			if b.code != "" && !c.Logged(id, "code="+b.code) {
				t.Errorf("%s did not log %s", id, b.code)
			}
		}
	}
	// Replaying the ledger gives the same result.
	c.Ack(c.Followers()[0], c.Reading(nodetest.NewVIN(), 60_000))
}

// No node stores a malformed entry or one of an unknown kind.
func undecodableEntryIsNotStored(t *testing.T, c *nodetest.Harness) {
	good := node.EncodeBatch(time.Now(), c.Reading(nodetest.NewVIN(), 50_000))
	for _, data := range [][]byte{{}, []byte("garbage"), append([]byte{2}, good[1:]...), append(good, 0)} {
		leader := c.WaitLeader()
		last, _ := c.Nodes[leader].Ledger()
		if _, err := c.Nodes[leader].ProposeEntry(data); err == nil {
			t.Fatalf("the entry %q was accepted", data)
		}
		// Allow for the first entries of a newly elected leader.
		if now, _ := c.Nodes[leader].Ledger(); now > last+2 {
			t.Errorf("the ledger has grown from %d to %d", last, now)
		}
	}
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
}

// A node rejects, logs, counts and saves a checkpoint that differs from its tree. Only nodes may request
// cosignatures.
func followerRefusesForeignRoot(t *testing.T, c *nodetest.Harness) {
	leader := c.WaitLeader()
	follower := c.Followers()[0]
	c.Ack(leader, c.Readings(3)...)
	size, root := c.WaitAgreed()
	wrong := root
	wrong[7] ^= 1
	none := func(uint64) [][32]byte { return nil }

	counted := metric(c, follower, "milepost_refused_heads_total")
	_, err := askCosign(c, leader, follower, c.Checkpoint(size, wrong, leader), none)
	nodetest.WantCode(t, err, "root_mismatch")
	if !c.Logged(follower, "refused to cosign: root differs from the local tree") {
		t.Error("the follower did not log the refusal")
	}
	seen := metric(c, follower, "milepost_refused_heads_total")
	if seen <= counted {
		t.Error("the follower did not count the refusal")
	}
	kept, _ := filepath.Glob(filepath.Join(c.Cluster.Cluster.DataPath(follower), "evidence", "refused-*"))
	if len(kept) != 1 {
		t.Fatalf("unexpected evidence files: %v", kept)
	}
	head, err := os.ReadFile(kept[0])
	nodetest.Must(t, err)
	if !bytes.Contains(head, []byte(c.CheckpointText(size, wrong))) {
		t.Error("the saved checkpoint differs from the refused checkpoint")
	}
	if w := c.Nodes[follower].Status().Warnings; len(w) != 1 || w[0].Code != "evidence" {
		t.Errorf("the status has the warnings %v, want a warning about the saved evidence", w)
	}

	// If the checkpoint is smaller than the last size that the node cosigned, the node responds with that last size.
	// It still detects the conflict.
	_, err = askCosign(c, leader, follower, c.Checkpoint(size-1, wrong, leader), none)
	nodetest.WantCode(t, err, "old_size")
	if metric(c, follower, "milepost_refused_heads_total") <= seen {
		t.Error("the follower did not count a false checkpoint of a smaller tree")
	}
	// For a size beyond its tree, the node waits briefly and then reports that it is behind.
	_, err = askCosign(c, leader, follower, c.Checkpoint(size+5, root, leader), none)
	nodetest.WantCode(t, err, "behind")
	// A checkpoint of another log, or without a log signature.
	foreign := bytes.Replace(c.Checkpoint(size, root, leader), []byte("milepost.example/demo"), []byte("milepost.example/dema"), 1)
	_, err = askCosign(c, leader, follower, foreign, none)
	nodetest.WantCode(t, err, "log_unknown")
	unsigned := append([]byte(c.CheckpointText(size, root)+"\n"), "— nobody.example AAAAAAAA\n"...)
	_, err = askCosign(c, leader, follower, unsigned, none)
	nodetest.WantCode(t, err, "log_key_missing")
	// An invalid consistency proof.
	c.Ack(leader, c.Reading(nodetest.NewVIN(), 70_000))
	size, root = c.WaitAgreed()
	_, err = askCosign(c, leader, follower, c.Checkpoint(size, root, leader), func(old uint64) [][32]byte {
		if old == size { // already cosigned in a round, so no proof is needed
			return [][32]byte{root}
		}
		return nil
	})
	nodetest.WantCode(t, err, "consistency")
	// The endpoint is restricted to nodes.
	for _, member := range []string{"", nodetest.Dealer} {
		if _, err := node.AskCosign(t.Context(), c.As(follower, member), c.Checkpoint(size, root, leader), none); fault.Code(err) != "forbidden" && fault.Code(err) != "unauthenticated" {
			t.Errorf("as %q: %v", member, err)
		}
	}
	// The node still works.
	c.Ack(follower, c.Reading(nodetest.NewVIN(), 80_000))
	c.WaitAgreed()
}

// A dealer replaces a reading in its own ledger and rebuilds its tree. No peer cosigns that tree, whether the node
// leads or follows, and the node detects the conflict.
func TestDoctoredNodeGetsNoQuorum(t *testing.T) {
	t.Parallel()
	var muted atomic.Bool // stops the honest voters from campaigning
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "lyon" {
			return
		}
		cfg.Lie(node.Lies{Transport: func(tr raft.Transport) raft.Transport {
			return &mutedTransport{tr.(*raft.NetworkTransport), &muted}
		}})
	})
	car := nodetest.NewVIN()
	d := c.Draft(car)
	d.Body = nodetest.Odometer(180_000)
	truth := c.Sign(d)
	d.Body = nodetest.Odometer(80_000)
	lie := c.Sign(d)
	c.Ack("lyon", truth)
	c.Ack("turin", c.Readings(5)...)
	c.WaitAgreed()
	dir := c.Cluster.Cluster.DataPath("lyon")

	for _, id := range c.IDs() {
		c.StopNode(id)
	}
	nodetest.Must(t, nodetest.TamperLedger(dir, truth, lie))

	// First the altered node leads, as the only candidate.
	muted.Store(true)
	for _, id := range []string{"turin", "leeds", "mutual", "lyon"} {
		c.StartNode(id)
	}
	nodetest.WantCode(t, c.WaitStopped("lyon"), "root_mismatch")
	muted.Store(false)
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 20_000))
	c.WaitAgreed()

	// Then it follows.
	c.StartNode("lyon")
	var found *node.Contradiction
	if err := c.WaitStopped("lyon"); !errors.As(err, &found) {
		t.Fatalf("the altered node stopped with %v", err)
	}
	checkEvidence(c, found)
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 10_000)) // the others form a quorum
	c.WaitAgreed()
	policy := c.TrustPolicy()
	for _, id := range c.IDs() {
		head, err := c.As(id, "").Get(t.Context(), "/checkpoint")
		nodetest.Must(t, err)
		h, err := policy.Check(head, time.Now())
		nodetest.Must(t, err)
		if got, err := c.Nodes[id].RootAt(h.Size); err != nil || got != h.Root {
			t.Errorf("%s published a checkpoint that does not match its tree", id)
		}
	}
}

// mutedTransport asks for no votes while muted.
type mutedTransport struct {
	*raft.NetworkTransport
	muted *atomic.Bool
}

var errMuted = errors.New("muted")

func (m *mutedTransport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if m.muted.Load() {
		return errMuted
	}
	return m.NetworkTransport.RequestVote(id, target, args, resp)
}

func (m *mutedTransport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if m.muted.Load() {
		return errMuted
	}
	return m.NetworkTransport.RequestPreVote(id, target, args, resp)
}

// checkEvidence verifies that the saved evidence proves a fork to anyone with the policy: two signed and cosigned
// checkpoints of one size with different roots.
func checkEvidence(c *nodetest.Harness, e *node.Contradiction) {
	c.T.Helper()
	files, err := filepath.Glob(filepath.Join(e.Evidence, "size-*"))
	nodetest.Must(c.T, err)
	if len(files) != 2 {
		c.T.Fatalf("the evidence is %v", files)
	}
	policy := c.TrustPolicy()
	roots := map[[32]byte]bool{}
	for _, f := range files {
		data, err := os.ReadFile(f)
		nodetest.Must(c.T, err)
		head, n, err := verify.ParseCheckpoint(data)
		nodetest.Must(c.T, err)
		if head.Size != e.Size || head.Origin != c.Origin {
			c.T.Errorf("%s has size %d and origin %s", f, head.Size, head.Origin)
		}
		roots[head.Root] = true
		logs, cosigners := 0, 0
		for _, s := range n.Sigs {
			for _, v := range policy.Logs() {
				if v.ID() == s.ID && v.Verify([]byte(n.Text), s.Bytes) {
					logs++
				}
			}
			for _, w := range policy.Witnesses() {
				if w.Key.ID() == s.ID && w.Key.Verify([]byte(n.Text), s.Bytes) {
					cosigners++
				}
			}
		}
		if logs == 0 || cosigners == 0 {
			c.T.Errorf("%s has %d log signatures and %d cosignatures", f, logs, cosigners)
		}
	}
	if len(roots) != 2 {
		c.T.Error("both checkpoints have the same root")
	}
}

// A single node cannot stop the others by signing a false checkpoint.
func oneDishonestNodeStopsNobody(t *testing.T, c *nodetest.Harness) {
	c.Ack("turin", c.Readings(2)...)
	size, root := c.WaitAgreed()
	root[0] ^= 1
	for _, to := range []string{"turin", "leeds", "mutual"} {
		err := node.PushHead(t.Context(), c.NodeClient("lyon", to), c.Checkpoint(size, root, "lyon", "lyon"))
		nodetest.WantCode(t, err, "root_mismatch")
		if !c.Logged(to, "conflicts with the local tree") {
			t.Errorf("%s did not log the conflict", to)
		}
		kept, _ := filepath.Glob(filepath.Join(c.Cluster.Cluster.DataPath(to), "evidence", fmt.Sprintf("refused-%d-*", size)))
		if len(kept) != 1 {
			t.Errorf("%s saved the evidence %v", to, kept)
		}
	}
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
	for id, n := range c.Nodes {
		if n.Err() != nil {
			t.Errorf("%s has stopped: %v", id, n.Err())
		}
	}
}

func idOf(t testing.TB, note []byte) string {
	t.Helper()
	r, err := record.Open(note)
	nodetest.Must(t, err)
	return r.ID
}
