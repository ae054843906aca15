package bulk

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Errors in a vehicle list give the line number.
func TestVehiclesAreListed(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "cars.txt")
	read := func(text string) ([]fleet.Vehicle, error) {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		listed, err := ReadVehicles(path)
		if err != nil {
			return nil, err
		}
		return ParseVehicles(listed)
	}
	got, err := read("\ufeffvan 1 = VF1AAAA0000000001\r\n# sold\n\nVF1AAAA0000000002 # new\nold=timer=short/1234-A")
	var names []string
	for _, v := range got {
		names = append(names, v.Label+"|"+v.VIN)
	}
	if want := []string{"van 1|VF1AAAA0000000001", "|VF1AAAA0000000002", "old=timer|short/1234-A"}; err != nil || !slices.Equal(names, want) {
		t.Errorf("%q, %v", names, err)
	}
	for text, want := range map[string]string{
		"# nobody\n": "usage cars.txt",
		"a=VF1AAAA0000000001\nb=VF1AAAA0000000001\n": "usage cars.txt, line 2",
		"\nVF1AAAA000000000I\n":                      "vin_form cars.txt, line 2",
	} {
		_, err := read(text)
		if got := fault.Code(err) + " " + strings.TrimPrefix(form.Where(err), filepath.Dir(path)+"/"); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
