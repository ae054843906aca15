package quorum_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/fixture"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func TestPoliciesWithAnOutsideWitness(t *testing.T) {
	n := fixture.Open(t, fixture.Cluster(t, 3), "lyon")
	n.Bootstrap(t, time.Now())
	// The outside witness has a name in the format of a node's name, but must not be counted as a node.
	key, _, err := cluster.KeyAt(filepath.Join(n.Dir, "key"), keyfile.UseCosigner, record.NodeName(n.Origin, "oslo"), nil)
	fixture.Must(t, err)
	public, err := key.Public()
	fixture.Must(t, err)
	keys := "witness notary " + public + "\n"
	for id, v := range n.Registry.Nodes() {
		keys += fmt.Sprintf("log %s\nwitness %s %s\n", v.Log.VKey, id, v.Cosigner.VKey)
	}
	for groups, want := range map[string]string{ // "" if the nodes cannot satisfy the policy
		"group q 2 lyon turin leeds":                       "2 of [lyon turin leeds]",
		"group q 3 lyon turin leeds notary":                "3 of [lyon turin leeds]",
		"group g all lyon turin\ngroup q any g notary":     "2 of [lyon turin]",
		"group q all lyon turin leeds notary":              "",
		"group q any notary":                               "",
		"group g all lyon notary\ngroup q 3 g turin leeds": "",
	} {
		body := jcs.Make(jcs.Field{Name: "policy", Value: jcs.Texts(strings.Split(keys+groups+"\nquorum q", "\n"))})
		r := &record.Record{Type: "node.changed/1", Body: body}
		policy, err := verify.ParsePolicy([]byte(verify.PolicyText(r)))
		fixture.Must(t, err)
		err = quorum.Check(r, n.State.Auth.Governance)
		ids, needed := quorum.Nodes(policy, n.Registry.IsCosignerKey)
		if want == "" && fault.Code(err) != "policy_unsatisfiable" {
			t.Errorf("%q: got %v, want policy_unsatisfiable", groups, err)
		}
		if got := fmt.Sprintf("%d of %v", needed, ids); want != "" && (err != nil || got != want) {
			t.Errorf("%q: got %s, %v; want %s", groups, got, err, want)
		}
		// The same key counts once the record registers it for a new node.
		r.Type, r.Body = "node.added/1", body.With("cosigner_key", jcs.Text(public))
		fixture.Must(t, quorum.Check(r, n.State.Auth.Governance))
	}
}

func TestPolicyWithAnInvalidAuthority(t *testing.T) {
	n := fixture.Open(t, fixture.Cluster(t, 1), "lyon")
	n.Bootstrap(t, time.Now())
	lines := strings.Split(n.Registry.Policy().Text()+"# timestamp-authority tsa.example", "\n")
	r := &record.Record{Type: "node.changed/1", Body: jcs.Make().With("policy", jcs.Texts(lines))}
	if err := quorum.Check(r, n.State.Auth.Governance); fault.Code(err) != "policy_outside" {
		t.Errorf("got %v, want policy_outside", err)
	}
}
