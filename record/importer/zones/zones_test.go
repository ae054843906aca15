package zones

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// Zones whose rules changed in 2026 have new offsets in 2027, but unchanged frozen offsets.
func TestNewestAndFrozen(t *testing.T) {
	t.Parallel()
	if Release() < "2026c" {
		t.Fatalf("the table is of %s", Release())
	}
	winter, summer := time.Date(2027, 1, 15, 12, 0, 0, 0, time.UTC), time.Date(2027, 7, 15, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name                       string
		winter, summer, was, wasIn int // hours from UTC
	}{
		{"America/Vancouver", -7, -7, -8, -7},
		{"America/Edmonton", -6, -6, -7, -6},
		{"Africa/Casablanca", 0, 0, 1, 1},
		{"Europe/Paris", 1, 2, 1, 2},
		{"UTC", 0, 0, 0, 0},
	} {
		now, err := load(c.name, "")
		if err != nil {
			t.Fatal(err)
		}
		hours := func(zone *time.Location, at time.Time) int {
			_, offset := at.In(zone).Zone()
			return offset / 3600
		}
		was := Frozen(now)
		if got := [4]int{hours(now, winter), hours(now, summer), hours(was, winter), hours(was, summer)}; got != [4]int{c.winter, c.summer, c.was, c.wasIn} {
			t.Errorf("%s: %v", c.name, got)
		}
	}
	for _, bad := range []string{"", "Local", "Mars/Olympus", "2025c/America/Vancouver", "version", "../zoneinfo/UTC"} {
		if zone, err := Load(bad); err == nil || fault.Code(err) != "import_zone" {
			t.Errorf("%q is the zone %v (%v)", bad, zone, err)
		}
	}
}

// The system's database is used if it is newer than the embedded one.
func TestSystemZoneDatabase(t *testing.T) {
	t.Parallel()
	old, next := t.TempDir(), t.TempDir()
	for dir, head := range map[string]string{old: "# version 2025b\n# rest", next: "# version 2099a\n# rest"} {
		if err := os.WriteFile(filepath.Join(dir, "tzdata.zi"), []byte(head), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got := newer([]string{t.TempDir(), old}); got != "" {
		t.Errorf("an older table is accepted: %s", got)
	}
	if got := newer([]string{old, next}); got != next {
		t.Errorf("the newer table is not used; got %q", got)
	}
	// Give Tokyo the rules of Paris to simulate a change.
	data, _ := read("Europe/Paris")
	if err := os.Mkdir(filepath.Join(next, "Asia"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(next, "Asia", "Tokyo"), data, 0o600); err != nil {
		t.Fatal(err)
	}
	zone, err := load("Asia/Tokyo", next)
	if err != nil {
		t.Fatal(err)
	}
	if _, offset := time.Date(2027, 1, 15, 0, 0, 0, 0, time.UTC).In(zone).Zone(); offset != 3600 {
		t.Errorf("Tokyo is %d s from UTC", offset)
	}
}
