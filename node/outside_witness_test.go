package node_test

import (
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// withNotary returns the body of a node.changed record whose quorum is "any" or "all" of the nodes' group and an
// outside witness.
func (b *board) withNotary(threshold string) jcs.Value {
	key, err := keyfile.NewKey(keyfile.UseCosigner, "notary.example/w", rand.Reader)
	must(b.t, err)
	public, err := key.Public()
	must(b.t, err)
	lines := slices.DeleteFunc(b.policyText(), func(line string) bool { return strings.HasPrefix(line, "quorum") })
	lines = append(lines, "witness notary "+public, "group both "+threshold+" nodes notary", "quorum both")
	return b.nodes["lyon"].With("policy", jcs.Texts(lines))
}

func TestPolicyWithAnOutsideWitness(t *testing.T) {
	t.Parallel()
	b := newBoard(startCluster(t, nil))
	for _, id := range b.IDs() {
		refused(t, try(func() error {
			_, err := b.as(id, dealer).Submit(t.Context(), b.ballot("node.changed/1", b.withNotary("all")))
			return err
		}), "policy_unsatisfiable")
	}

	// An optional witness is accepted, and the election guard does not wait for it after a restart.
	b.pass("node.changed/1", b.withNotary("any"))
	b.agree()
	ids := b.IDs()
	for _, id := range ids {
		b.StopNode(id)
	}
	for _, id := range ids {
		b.run(id)
	}
	b.ack("lyon", b.readings(1)...)
}

// A previous version accepted an unsatisfiable policy. Recovery continues the log with all of its records.
func TestRecoveryFromAnUnsatisfiablePolicy(t *testing.T) {
	t.Parallel()
	old := newBoard(startCluster(t, nil))
	car := newVIN()
	old.ack("lyon", old.reading(car, 10_000))
	leader := old.Nodes[old.leader()]
	outcomes, err := leader.Force(time.Now(), old.cast("node.changed/1", old.withNotary("all")), old.reading(car, 20_000))
	must(t, errors.Join(append(outcomes, err)...))
	old.agree()
	if !slices.ContainsFunc(leader.Status().NotReady, func(e client.ErrorBody) bool {
		return e.Code == "no_quorum" && strings.Contains(e.Hint, "docs/recovery.md")
	}) {
		t.Errorf("the status does not point to recovery: %+v", leader.Status().NotReady)
	}
	old.Stop()

	c := old.next(t, "second", "lyon2")
	c.goOn(old.survivor("lyon"), "lyon2")
	must(t, c.recover("lyon2", old.Cluster.Cluster.DataPath("lyon")))
	c.run("lyon2")
	c.ready()
	c.ack("lyon2", c.reading(car, 30_000))
	file, err := c.proof(c.as("lyon2", dealer), record.VehicleSubject(car))
	must(t, err)
	c.verifies(file, car, 3)
}
