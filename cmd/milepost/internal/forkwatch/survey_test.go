package forkwatch

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// configFor returns a monitor's configuration that names only one node of a real cluster.
func configFor(t *testing.T, c *nodetest.Harness) Config {
	lyon := c.As("lyon", "")
	return Config{
		Policy: c.TrustPolicy(), Dir: t.TempDir(), Timeout: time.Minute, MaxLag: time.Hour,
		Seeds: []Node{{ID: "seed", Address: lyon.Address, Pin: lyon.Pin()}},
	}
}

// awaitStatuses waits for the nodes' statuses, in the order of their IDs. No round may find a fork meanwhile.
func awaitStatuses(t *testing.T, cfg Config, want string) (report *Report) {
	t.Helper()
	nodetest.Eventually(t, "the statuses "+want, func() bool {
		if report = checkOnce(t, cfg); report.HasFork() {
			t.Fatalf("false alarm: %+v", report)
		}
		return statuses(report) == want
	})
	return report
}

func TestFollowsChangesOfNodesAndPolicy(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	cfg, board := configFor(t, c), nodetest.NewBoard(c)
	nodetest.Must(t, awaitStatuses(t, cfg, "ok ok ok ok").Err())

	board.Join("ghent")
	awaitStatuses(t, cfg, "unreachable ok ok ok ok")
	c.StartNode("ghent")
	awaitStatuses(t, cfg, "ok ok ok ok ok")
	board.Quorum = 2
	board.Remove("mutual")
	c.StopNode("mutual")
	awaitStatuses(t, cfg, "ok ok ok ok")

	// A new address changes no policy.
	address, err := embed.FreeAddress()
	nodetest.Must(t, err)
	c.StopNode("turin")
	board.Pass("node.changed/1", board.Registered["turin"].With("address", jcs.Text(address)))
	nodes := c.Cluster.Cluster.Nodes
	nodes[slices.IndexFunc(nodes, func(n cluster.NodeConfig) bool { return n.ID == "turin" })].Address = address
	answer := c.Ack("leeds", c.Readings(1)...)
	c.WaitPublished(answer)
	c.Eventually("the moved node", func() bool {
		report := checkOnce(t, cfg)
		return report.Size >= answer.Size && report.Nodes[3].Address == address
	})
	if _, err := cfg.Policy.Check(c.Published("leeds"), time.Now()); err == nil {
		t.Error("the latest checkpoint still satisfies the first policy, so following was not needed")
	}

	c.StopNode("lyon") // the seed is no longer needed
	awaitStatuses(t, cfg, "ok ok unreachable unreachable")
}

// The cluster is restored to its genesis and then takes other decisions, so that neither side accepts the other's policy.
func TestForkWithConflictingPolicies(t *testing.T) {
	t.Parallel()
	c := nodetest.New(t, nil)
	dir, atGenesis := c.Cluster.Cluster.Path(), t.TempDir()
	nodetest.Must(t, os.CopyFS(atGenesis, os.DirFS(dir)))
	start := func() *nodetest.Board {
		for _, id := range []string{"leeds", "lyon", "mutual", "turin"} {
			c.StartNode(id)
		}
		c.WaitReady()
		return nodetest.NewBoard(c)
	}
	board := start()
	cfg := configFor(t, c)
	board.Remove("mutual")
	c.StopNode("mutual")
	size := awaitStatuses(t, cfg, "ok ok ok").Size

	c.Stop()
	nodetest.Must(t, os.RemoveAll(dir))
	nodetest.Must(t, os.CopyFS(dir, os.DirFS(atGenesis)))
	keys, err := filepath.Glob(filepath.Join(dir, "keys", "*"))
	nodetest.Must(t, err)
	for _, key := range keys {
		nodetest.Must(t, os.Chmod(key, 0o600))
	}
	board = start()
	board.Quorum = 2
	board.Remove("mutual")
	c.StopNode("mutual")
	c.StopNode("turin")
	c.WaitReady()
	answer := c.Ack("leeds", c.Readings(int(size))...)
	c.WaitPublished(answer)

	report := checkOnce(t, cfg)
	if statuses(report) != "forked forked unreachable" {
		t.Fatalf("got %+v", report)
	}
	c.Stop()
	if fork := provedFork(t, report.Evidence[0], cfg.Policy); fork.Smaller.Size != size || len(fork.SignedBoth) != 2 {
		t.Errorf("proved %+v", fork)
	}
	evidence := readEvidence(t, report.Evidence[0])
	evidence.Governance = nil
	_, err = evidence.Verify(cfg.Policy, time.Now())
	nodetest.WantCode(t, err, "fork_evidence")
}

func TestRetiredKeysRevealAForkButCannotAdvanceTheLog(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	w, err := Open(f.cfg)
	nodetest.Must(t, err)
	defer w.Close()
	// The later policy needs all four cosigners, so the fixture's usual quorum satisfies only the first.
	stricter, err := verify.ParsePolicy([]byte(strings.Replace(f.cfg.Policy.Text(), "group nodes 3", "group nodes 4", 1)))
	nodetest.Must(t, err)
	w.trust.policies = append(w.trust.policies, stricter)
	current := serving(f.Checkpoint(300, honest.root(300), "lyon", "lyon", "turin", "leeds", "mutual"), honest)
	f.handle("leeds", current)
	f.handle("lyon", current)
	for _, step := range []struct {
		tree tree
		size int64
		want string
	}{{honest, 200, "ok ok ok"}, {honest, 400, "ok ok unverified"}, {forged, 400, "ok ok forked"}} {
		f.show(step.tree, step.size, "turin")
		if report, err := w.Check(t.Context()); err != nil || statuses(report) != step.want || report.Size != 300 {
			t.Errorf("got %+v and %v, want %s", report, err, step.want)
		}
	}
}
