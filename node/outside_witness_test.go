package node_test

import (
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// withNotary returns the body of a node.changed record whose quorum is "any" or "all" of the nodes' group and an
// outside witness.
func withNotary(b *nodetest.Board, threshold string) jcs.Value {
	key, err := keyfile.NewKey(keyfile.UseCosigner, "notary.example/w", rand.Reader)
	nodetest.Must(b.T, err)
	public, err := key.Public()
	nodetest.Must(b.T, err)
	lines := slices.DeleteFunc(b.PolicyText(), func(line string) bool { return strings.HasPrefix(line, "quorum") })
	lines = append(lines, "witness notary "+public, "group both "+threshold+" nodes notary", "quorum both")
	return b.Registered["lyon"].With("policy", jcs.Texts(lines))
}

func TestPolicyWithAnOutsideWitness(t *testing.T) {
	t.Parallel()
	b := nodetest.NewBoard(nodetest.Start(t, nil))
	for _, id := range b.IDs() {
		nodetest.WantCode(t, nodetest.Retry(func() error {
			_, err := b.As(id, nodetest.Dealer).Submit(t.Context(), b.Ballot("node.changed/1", withNotary(b, "all")))
			return err
		}), "policy_unsatisfiable")
	}

	// An optional witness is accepted, and the election guard does not wait for it after a restart.
	b.Pass("node.changed/1", withNotary(b, "any"))
	b.WaitAgreed()
	ids := b.IDs()
	for _, id := range ids {
		b.StopNode(id)
	}
	for _, id := range ids {
		b.StartNode(id)
	}
	b.Ack("lyon", b.Readings(1)...)
}

// A previous version accepted an unsatisfiable policy. Recovery continues the log with all of its records.
func TestRecoveryFromAnUnsatisfiablePolicy(t *testing.T) {
	t.Parallel()
	old := nodetest.NewBoard(nodetest.Start(t, nil))
	car := nodetest.NewVIN()
	old.Ack("lyon", old.Reading(car, 10_000))
	leader := old.Nodes[old.WaitLeader()]
	outcomes, err := leader.Force(time.Now(), old.Cast("node.changed/1", withNotary(old, "all")), old.Reading(car, 20_000))
	nodetest.Must(t, errors.Join(append(outcomes, err)...))
	old.WaitAgreed()
	if !slices.ContainsFunc(leader.Status().NotReady, func(e client.ErrorBody) bool {
		return e.Code == "no_quorum" && strings.Contains(e.Hint, "docs/guides/operator/recovery.md")
	}) {
		t.Errorf("the status does not point to recovery: %+v", leader.Status().NotReady)
	}
	old.Stop()

	c := old.Successor(t, "second", "lyon2")
	c.SignSuccessor(old.Survivor("lyon"), "lyon2")
	nodetest.Must(t, c.Recover("lyon2", old.Cluster.Cluster.DataPath("lyon")))
	c.StartNode("lyon2")
	c.WaitReady()
	c.Ack("lyon2", c.Reading(car, 30_000))
	file, err := c.Proof(c.As("lyon2", nodetest.Dealer), record.VehicleSubject(car))
	nodetest.Must(t, err)
	c.MustVerify(file, car, 3)
}
