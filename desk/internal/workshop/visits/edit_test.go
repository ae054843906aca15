package visits

import (
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
)

func TestHiddenPriceOfAClearedLine(t *testing.T) {
	for name, test := range map[string]struct {
		explicit bool
		next     Line
		want     string
	}{
		"retyped after an autosave": {false, Line{Work: "Front brakes"}, "89.50"},
		"retyped after a save":      {true, Line{Work: "Front brakes"}, ""},
		"replaced by a recall":      {false, Line{Work: "Recall", Campaign: "R1"}, ""},
	} {
		v := &Visit{Input: Input{Lines: []Line{{Work: "Brakes", Price: "89.50"}}}}
		for _, line := range []Line{{}, test.next} {
			edit := Edit{Input: Input{Lines: []Line{line}}, explicit: test.explicit}
			edit.complete(authz.Principal{Account: 1, Role: authz.Workshop}, v)
			v.Lines = edit.Lines
		}
		if got := v.Lines[0].Price; got != test.want {
			t.Errorf("%s: the price is %q, want %q", name, got, test.want)
		}
	}
}

func TestUnitChangeRequiresAnotherUnit(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{"84210", "52300", "repair.error.unit"},
		{"84210", "52300 km", "repair.error.unit"},
		{"52300 mi", "84210", "repair.error.unit"},
		{"84210", "52300 mi", ""},
		{"52300 mi", "84210 km", ""},
	} {
		in := Input{Mileage: test.before, Unit: "KMT"}
		in.OdometerWork, in.OdometerAfter = "unit_changed", test.after
		if got := in.validate(nil)["km_after"].ID; got != test.want {
			t.Errorf("%s to %s gives %q, want %q", test.before, test.after, got, test.want)
		}
	}
}

func TestSplitDraftHasCorrectedMileageAndOnlyNewWork(t *testing.T) {
	original := &Visit{
		Input: Input{
			VIN: "VF1AAAA0000000009", Mileage: "842100", Unit: "KMT", Lines: []Line{{Work: "Cluster"}},
			Operations: []string{"A"}, Details: Details{OdometerWork: "replaced", OdometerAfter: "0"},
		},
		Corrected: new(int64(84210)), WorkID: 1,
		Outcome: submit.Outcome{Records: []submit.Record{{ID: 1, State: submit.Accepted}}},
	}
	for _, mileage := range []string{"842,100", "84210"} {
		edit := Edit{Input: original.Input}
		edit.Mileage, edit.Operations = mileage, []string{"A", "B"}
		edit.Lines = []Line{{Work: "Cluster"}, {Work: "Wipers"}}
		edit.reconcile(original, "EUR")
		if edit.Mileage != "84210" || edit.Details != (Details{}) || !slices.Equal(edit.Operations, []string{"B"}) ||
			!slices.Equal(edit.Lines, []Line{{Work: "Wipers"}}) {
			t.Errorf("with mileage %s the draft is %+v", mileage, edit.Input)
		}
	}
}
