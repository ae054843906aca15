package clusters

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// rulesOf returns the types and write rights in the body of a rules.published record.
func rulesOf(body jcs.Value) *verify.Rules {
	rules := &verify.Rules{Types: body.Get("types").Strings(), Write: map[string][]string{}}
	for _, right := range body.Get("rights").List {
		rules.Write[right.Get("type").Str] = right.Get("write").Strings()
	}
	return rules
}

func TestDraftEnablesNewTypesAndPreservesOtherRules(t *testing.T) {
	// Readings are restricted, vehicle.created is disabled, and access.read lacks the rights that it must have.
	rules, err := jcs.Read([]byte(`{"cases":{"appeal":9},
		"rights":[{"read":["H"],"type":"odometer.reading/1","write":["PTI"]}],
		"types":["access.read/1","odometer.reading/1","vehicle.created/1"]}`))
	if err != nil {
		t.Fatal(err)
	}
	typ, body, err := newUpgradePlan(proposal.EnabledTypes(rulesOf(rules)), 1, nil).Next(rules)
	if err != nil || typ.Name != "rules.published/1" || body.Get("cases").Get("appeal").Int != 9 {
		t.Fatalf("drafted %v with %s: %v", typ, body.Bytes(), err)
	}
	drafted := rulesOf(body)
	for name, want := range map[string]string{
		"odometer.reading/1": "PTI", "vehicle.created/1": "", "access.read/1": "NODE", "service.progress/1": "DLR",
	} {
		if got := strings.Join(drafted.Write[name], " "); got != want {
			t.Errorf("the writers of %s are %q, want %q", name, got, want)
		}
	}
	if steps := newUpgradePlan(proposal.EnabledTypes(drafted), 1, nil).Steps(); !slices.Equal(steps,
		[]string{"Raise the feature level to 2."}) {
		t.Errorf("after the new rules, the steps are %q", steps)
	}
	if steps := newUpgradePlan(proposal.EnabledTypes(drafted), verify.FeatureLevel, nil).Steps(); len(steps) > 0 {
		t.Errorf("after the upgrade, the steps are %q", steps)
	}
}

func TestNothingIsDraftedWhileANodeMightStop(t *testing.T) {
	for want, status := range map[string]*client.Status{
		"unreachable nodes: turin": nil,
		"older version: turin":     {Supports: verify.FeatureLevel},
	} {
		nodes := []health.NodeView{{Node: "ghent", State: "removed"}, {Node: "turin", Status: status}}
		_, _, err := newUpgradePlan(nil, 1, nodes).Next(jcs.Make())
		if fault.Code(err) != "newer_needed" || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("got %v, want newer_needed with %q", err, want)
		}
	}
}
