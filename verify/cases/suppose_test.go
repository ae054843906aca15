package cases_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

func TestSupposeChangesACopyOrRefuses(t *testing.T) {
	const vehicle = "vehicle/VF1AAAA0000000001"
	facts := &cases.Facts{Index: 9, Find: func(_, _ string) cases.Found {
		return cases.Found{Record: &record.Record{Type: "odometer.reading/1"}}
	}}
	decision := func(id, target string) *record.Record {
		body, err := jcs.Read(fmt.Appendf(nil, `{"case":%q,"findings":[{"finding":"not_actual","target":%q}]}`, id, target))
		if err != nil {
			t.Fatal(err)
		}
		return &record.Record{Type: "dispute.decided/1", Body: body}
	}
	status := func(id, kind, state, target string, decisions int) cases.Status {
		return cases.Status{
			Case: id, Kind: kind, State: state, Open: kind == "dispute", Subject: vehicle, Targets: []string{target},
			Decisions: make([]cases.Decision, decisions),
		}
	}
	before := cases.Casework{
		Cases: []cases.Status{
			status("c", "correction", "in_force", "r1", 1), status("d1", "dispute", "answered", "r1", 0),
			status("d2", "dispute", "opened", "r2", 0), status("d3", "dispute", "appealed", "r3", 1),
		},
		Effects: []cases.Effect{{Target: "r1", Case: "c", Kind: cases.Replaced}},
	}
	after, ok := before.Suppose(decision("d1", "r1"), facts)
	if !ok || len(after.Effects) != 1 || after.Effects[0].Kind != cases.Excluded || after.Cases[1].State != "decided" ||
		!slices.Equal(after.Disputed, []string{"r2", "r3"}) {
		t.Errorf("got %+v, %t", after, ok)
	}
	if before.Cases[1].State != "answered" || before.Effects[0].Kind != cases.Replaced {
		t.Errorf("the original has changed: %+v", before)
	}

	// The exclusion has superseded the correction, which a successful appeal would revive.
	after.Cases[1].State = "appealed"
	for name, r := range map[string]*record.Record{
		"an appeal": decision("d1", "r1"), "another target": decision("d2", "r1"), "no dispute": decision("c", "r1"),
	} {
		if _, ok := after.Suppose(r, facts); ok {
			t.Errorf("%s: the decision was applied", name)
		}
	}
}
