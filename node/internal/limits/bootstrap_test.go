package limits_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

var must = nodetest.Must

func newCluster(t *testing.T, nodes int) *cluster.Cluster {
	c, err := cluster.ParseCluster([]byte(nodetest.ClusterText(nodes, 3)))
	must(t, err)
	c.SetDir(t.TempDir())
	return c
}

// writeAndProve adds a reading through a node, and returns that node's verified proof of the vehicle's history.
func writeAndProve(c *nodetest.Harness, id, vin string, records int) []byte {
	c.WaitPublished(c.Ack(id, c.Reading(vin, int64(1000*records))))
	file, err := c.Proof(c.As(id, nodetest.Dealer), record.VehicleSubject(vin))
	must(c.T, err)
	c.MustVerify(file, vin, records)
	return file
}

func TestTwentyNodesBootstrapALog_Long(t *testing.T) {
	if testing.Short() {
		t.Skip("twenty nodes are too slow for a short run")
	}
	c := nodetest.NewWith(t, embed.Config{Text: nodetest.ClusterText(20, 7), Timeout: "3s"}, nil)
	c.StartAll()
	if p := c.TrustPolicy(); p.Quorum() != 11 || p.Of() != 20 {
		t.Fatalf("the published quorum is %d of %d, want 11 of 20", p.Quorum(), p.Of())
	}
	vin := nodetest.VIN(1)
	writeAndProve(c, "site10", vin, 1)

	// The genesis record has no space for this voter.
	direct, err := c.Cluster.Cluster.Client("site20", nodetest.Dealer, nil)
	must(t, err)
	defer direct.Close()
	if voters := c.ChangeVotes("demote", "site10"); len(voters) != 7 {
		t.Errorf("the voters are %v, want the seven of the cluster file", voters)
	}
	c.StopNode("site20")
	c.StartNode("site20")
	data := writeAndProve(c, "site20", vin, 2)
	_, err = direct.Status(t.Context())
	must(t, err)

	founding, err := cluster.ReadFounding(c.Cluster.Cluster.FoundingPath())
	must(t, err)
	first, err := verify.ParsePolicy([]byte(verify.PolicyText(founding.Genesis)))
	must(t, err)
	report := verify.Verify(data, verify.Options{Policy: first, Now: time.Now(), Subject: record.VehicleSubject(vin)})
	if !report.Verified || len(report.PolicySteps) != 1 || report.Policy.Of() != 20 {
		t.Errorf("following the genesis policy took %d steps, want 1: %v", len(report.PolicySteps), report.Failure)
	}
	t.Logf("the proof file has %d bytes", len(data))
	path := filepath.Join(t.TempDir(), "vehicle.mileproof")
	must(t, os.WriteFile(path, data, 0o600))
	for binary := range strings.FieldsSeq(os.Getenv("MILEPOST_TEST_VERIFIERS")) {
		verifier := exec.Command(binary, "verify", path, "--policy", c.Cluster.Cluster.PolicyPath(), "--vin", vin)
		if out, err := verifier.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", binary, err, out)
		}
	}
	c.Stop()
	if report := nodetest.CheckDataDir(t, c.Cluster.Cluster.DataPath("site10")); len(report.Damage) > 0 {
		t.Errorf("the data directory is reported as damaged: %v", report.Damage)
	}
}

// collect plays all the founders of a bootstrap on separate machines. The governors sign separate copies.
func collect(t *testing.T, g proposal.Gathering) *cluster.Founding {
	var out bytes.Buffer
	c := g.Cluster
	g.Dir, g.Out, g.Now = t.TempDir(), &out, time.Now()
	next := func() {
		run := g
		out.Reset()
		must(t, run.Next())
	}
	key := func(holder, use, name string) (*keyfile.Key, error) {
		k, _, err := cluster.KeyAt(c.KeyPath(holder, use), use, name, nil)
		return k, err
	}
	save := func(name string, data []byte) {
		must(t, os.WriteFile(filepath.Join(g.Dir, strings.ReplaceAll(name, "/", "_")), data, 0o600))
	}
	request := func(kind, name, origin string, details jcs.Value, admins []string) {
		if g.After == nil || kind == cluster.AskNode {
			q, err := cluster.NewRequest(kind, name, origin, details, admins, key)
			must(t, err)
			save(name+".request", q.Bytes())
		}
	}
	wordAfter := func(prefix string) string {
		_, rest, found := strings.Cut(out.String(), prefix)
		if !found {
			t.Fatalf("the output lacks %q:\n%s", prefix, &out)
		}
		return strings.Fields(rest)[0]
	}
	for _, name := range c.Governs.Names {
		request(cluster.AskGovernor, name, "", jcs.Value{}, nil)
	}
	next()
	for _, m := range c.Members {
		request(cluster.AskMember, m.Name, wordAfter("--origin"), m.Details(), m.Admins)
	}
	for _, n := range c.Nodes {
		request(cluster.AskNode, n.ID, wordAfter("--origin"), n.Details(), nil)
	}
	for range c.Nodes {
		if next(); c.Unfounded() != nil {
			break
		}
		name := wordAfter("Each signer runs milepost member sign")
		for _, governor := range c.Governs.Names {
			p, err := proposal.Read(filepath.Join(g.Dir, name))
			must(t, err)
			k, err := key(governor, keyfile.UseGovernor, governor)
			must(t, err)
			signer, err := k.Signer()
			must(t, err)
			if _, err := p.Sign(signer); fault.Code(err) != "proposal_signer" {
				must(t, err)
				save(governor+"-"+name, p.Bytes())
			}
		}
	}
	founding, err := cluster.ReadFounding(c.FoundingPath())
	must(t, err)
	policy, err := cluster.ReadPolicy(c.PolicyPath())
	must(t, err)
	if len(founding.Nodes()) != len(c.Nodes) || policy.Of() != len(c.Nodes) {
		t.Fatalf("%d nodes are registered and %d are in the policy, want %d", len(founding.Nodes()), policy.Of(), len(c.Nodes))
	}
	return founding
}

func TestTwentyFoundersOnSeparateMachines_Long(t *testing.T) {
	if testing.Short() {
		t.Skip("twenty nodes are too slow for a short run")
	}
	collect(t, proposal.Gathering{Cluster: newCluster(t, 20)})
}

func TestRecoveryIntoMoreNodesThanAGenesisHolds_Long(t *testing.T) {
	previous, vin := nodetest.Start(t, nil), nodetest.VIN(1)
	writeAndProve(previous, "lyon", vin, 1)
	previous.Stop()
	survivor := previous.Survivor("lyon")

	_, err := previous.Successor(t, "reused", strings.Fields("a b c d e f g turin")...).DraftSuccessor(survivor, "a")
	nodetest.WantCode(t, err, "node_exists")

	c := previous.Successor(t, "successor", strings.Fields("n1 n2 n3 n4 n5 n6 n7 n8")...)
	c.Origin = collect(t, proposal.Gathering{Cluster: c.Cluster.Cluster, After: survivor, Seed: "n8"}).Origin
	must(t, c.Recover("n8", previous.Cluster.Cluster.DataPath("lyon")))
	c.StartAll()
	writeAndProve(c, "n7", vin, 2)
}

func TestOversizedClusterIsRefusedBeforeKeysAreGenerated(t *testing.T) {
	nodes, members, governors := newCluster(t, limits.MaxInitialNodes+1), newCluster(t, 4), newCluster(t, 4)
	members.Members = make([]cluster.MemberConfig, 2000)
	governors.Governs.Names = make([]string, 33)
	for want, c := range map[string]*cluster.Cluster{"26 nodes": nodes, "2000 members": members, "33 governors": governors} {
		_, local := cluster.Found(c, time.Now())
		for _, err := range []error{local, (&proposal.Gathering{Cluster: c, Dir: c.Path()}).Next()} {
			if fault.Code(err) != "too_large" || !strings.Contains(err.Error(), want) || fault.Hint(err) == "" {
				t.Errorf("%s: got %v with the hint %q", want, err, fault.Hint(err))
			}
		}
		if written, _ := os.ReadDir(c.Path()); len(written) > 0 {
			t.Errorf("%s: the refused bootstrap wrote %v", want, written)
		}
	}
}
