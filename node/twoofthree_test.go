package node_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/wire/wiretest"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Under a two-of-three policy, a dishonest leader can fork the log while the honest nodes are partitioned. The proof
// files from both sides of the fork verify, and each report states that no dishonest node is tolerated. Once
// reconnected, the honest nodes stop with evidence that only the leader signed both checkpoints. The default policy
// for three nodes is three of three.
func TestTwoOfThreeForks(t *testing.T) {
	t.Parallel()
	lines := wiretest.New()
	var lies atomic.Pointer[fork]
	c := nodetest.NewWith(t, embed.Config{Voters: true}, func(id string, cfg *node.Config) {
		cfg.Dial = lines.Dialer(id)
		if id == "lyon" {
			cfg.Lie(node.Lies{Shameless: true, Rounds: func() bool { return lies.Load() == nil }, Transport: func(tr raft.Transport) raft.Transport {
				return &forkTransport{tr.(*raft.NetworkTransport), &lies}
			}})
		}
	})
	for _, n := range c.Cluster.Cluster.Nodes {
		lines.Name(n.Address, n.ID)
		c.StartNode(n.ID)
	}
	c.WaitReady()
	b := nodetest.NewBoard(c)
	b.Quorum = 2
	b.Decide("node.changed/1", b.Registered["lyon"])
	c.Eventually("two of three in force everywhere", func() bool {
		for _, n := range c.Nodes {
			if n.Status().Quorum != 2 {
				return false
			}
		}
		return true
	})
	text, err := c.As("turin", "").Get(t.Context(), "/v1/policy")
	nodetest.Must(t, err)
	policy, err := verify.ParsePolicy(text)
	nodetest.Must(t, err)
	if policy.Tolerates() != 0 {
		t.Fatalf("two of three tolerates %d dishonest nodes", policy.Tolerates())
	}
	lead(c, "lyon")
	before, _ := c.WaitAgreed()

	lines.Cut("turin", "leeds")
	car := nodetest.NewVIN()
	truth, other := c.Reading(car, 180_000), c.Reading(car, 80_000)
	now := time.Now()
	lies.Store(&fork{marker: truth, other: node.EncodeBatch(now, other), to: map[raft.ServerID]bool{"leeds": true}})
	_, err = c.Nodes["lyon"].Force(now, truth)
	nodetest.Must(t, err)
	c.Eventually("the batch at both nodes", func() bool {
		a, _ := c.Nodes["turin"].TreeHead()
		b, _ := c.Nodes["leeds"].TreeHead()
		return a == before+2 && b == before+2
	})
	heads := map[string][]byte{}
	for _, id := range []string{"turin", "leeds"} {
		size, root := c.Nodes[id].TreeHead()
		head := c.Checkpoint(size, root, "lyon", "lyon")
		sig, err := askCosign(c, "lyon", id, head, c.Nodes[id].Consistency)
		nodetest.Must(t, err)
		heads[id] = append(head, sig...)
		nodetest.Must(t, node.PushHead(t.Context(), c.NodeClient("lyon", id), heads[id]))
	}
	if bytes.Equal(heads["turin"], heads["leeds"]) {
		t.Fatal("both sides have the same checkpoint")
	}
	readings := map[string]int64{}
	for id, head := range heads {
		file, err := c.Nodes[id].ForgeProof(record.VehicleSubject(car), func(uint64, [32]byte) []byte { return head })
		nodetest.Must(t, err)
		rep := verify.Verify(file, verify.Options{Policy: policy, Now: time.Now()})
		if !rep.Verified || rep.Tolerates != 0 || rep.Records != 1 || !strings.Contains(rep.Scope(), "tolerates 0 liars") {
			t.Fatalf("the file of %s: %s: %v", id, rep.Scope(), rep.Failure)
		}
		readings[id] = rep.Results[0].Record.Body.Get("value").Int
	}
	if readings["turin"] == readings["leeds"] {
		t.Error("both files contain the same record")
	}

	lines.Heal("turin", "leeds")
	for _, id := range []string{"turin", "leeds"} {
		var found *node.Contradiction
		if err := c.WaitStopped(id); !errors.As(err, &found) {
			t.Fatalf("%s stopped with %v", id, err)
		}
		checkEvidence(c, found)
		if both := signedBoth(b, found); len(both) != 1 || !both["lyon"] {
			t.Errorf("the evidence of %s is against %v", id, both)
		}
	}
}

// signedBoth returns the nodes whose log or cosigner key signed both conflicting checkpoints.
func signedBoth(b *nodetest.Board, e *node.Contradiction) map[string]bool {
	b.T.Helper()
	files, err := filepath.Glob(filepath.Join(e.Evidence, "size-*"))
	nodetest.Must(b.T, err)
	signed := map[string]int{} // number of checkpoints signed by each key
	both := map[string]bool{}
	for _, f := range files {
		data, err := os.ReadFile(f)
		nodetest.Must(b.T, err)
		_, n, err := verify.ParseCheckpoint(data)
		nodetest.Must(b.T, err)
		for id, v := range b.Registered {
			for _, field := range []string{"log_key", "cosigner_key"} {
				key, err := certs.ParseVKey(v.Get(field).Str)
				nodetest.Must(b.T, err)
				for _, s := range n.Sigs {
					if key.Name() == s.Name && key.ID() == s.ID && key.Verify([]byte(n.Text), s.Bytes) {
						if signed[key.VKey()]++; signed[key.VKey()] == 2 {
							both[id] = true
						}
					}
				}
			}
		}
	}
	return both
}
