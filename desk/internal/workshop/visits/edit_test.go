package visits

import "testing"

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
