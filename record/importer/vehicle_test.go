package importer

import (
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// A label matches despite differences in notation, but never matches another vehicle.
func TestLabels(t *testing.T) {
	t.Parallel()
	l := newLabels(map[string]record.VIN{"1": scenic, "10": tundra, "15": tundra, "AB-123": scenic, "1234567": tundra, "Mégane": scenic})
	for cell, want := range map[string]record.VIN{
		"1": scenic, "1.0": scenic, "10": tundra, "10.0": tundra, "ab 123": scenic, "AB.123": scenic, "12-345-67": tundra, "MÉGANE": scenic, "Me\u0301gane": scenic,
		"1-5": "", "1.5": "", "": "", "AB-124": "", "Grand Break d'Été": "", "VF1SAMPLE9E00000": "", "vf1sample9e000001": scenic,
	} {
		v, _, err := l.vehicle(cell)
		if v != want || (err == nil) != (want != "") {
			t.Errorf("%q is %q, %v; want %q", cell, v, err, want)
		}
	}
	if _, _, err := l.vehicle("Grand Break d'Été"); !strings.Contains(err.Error(), `"Grand Break d'Été"`) || !strings.Contains(fault.Hint(err), `--vehicle "Grand Break d'Été=VIN"`) {
		t.Errorf("%v, %s", err, fault.Hint(err))
	}
}
