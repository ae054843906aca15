// Package zones provides IANA time zones. Governments change clock rules at short notice, so the package uses the
// newer of the embedded database and the system database.
//
// Record IDs always use one fixed release of the database, so that every machine derives the same ID for a row. The
// validity of records does not depend on this package; see verify/cases.
package zones

import (
	"archive/zip"
	"bytes"
	_ "embed"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// table is made by update.sh from the IANA time zone data (public domain).
//
//go:embed zones.zip
var table []byte

// frozen is the tzdata release from which record IDs are derived. It is the release that the first version of
// milepost included.
const frozen = "2025c"

var files = sync.OnceValue(func() map[string]*zip.File {
	r, err := zip.NewReader(bytes.NewReader(table), int64(len(table)))
	if err != nil {
		panic("zones.zip: " + err.Error())
	}
	all := map[string]*zip.File{}
	for _, f := range r.File {
		all[f.Name] = f
	}
	return all
})

func read(name string) ([]byte, bool) {
	f := files()[name]
	if f == nil {
		return nil, false
	}
	r, err := f.Open()
	if err != nil {
		return nil, false
	}
	defer r.Close()
	data, err := io.ReadAll(r)
	return data, err == nil
}

// Release returns the release of the embedded database, such as 2026c.
var Release = sync.OnceValue(func() string {
	v, _ := read("version")
	return strings.TrimSpace(string(v))
})

// machineDirs are the usual locations of the system's database.
var machineDirs = []string{"/usr/share/zoneinfo", "/usr/lib/zoneinfo", "/usr/share/lib/zoneinfo", "/etc/zoneinfo"}

var releaseForm = regexp.MustCompile(`^(?:# version )?(20[0-9]{2}[a-z])\n`)

// newer returns the first directory whose database is newer than the embedded one, or "".
func newer(dirs []string) string {
	for _, dir := range dirs {
		for _, name := range []string{"tzdata.zi", "+VERSION"} {
			f, err := os.Open(filepath.Join(dir, name))
			if err != nil {
				continue
			}
			head := make([]byte, 32)
			n, _ := io.ReadFull(f, head)
			f.Close()
			if m := releaseForm.FindSubmatch(head[:n]); m != nil && string(m[1]) > Release() {
				return dir
			}
		}
	}
	return ""
}

var machine = sync.OnceValue(func() string { return newer(machineDirs) })

// Load returns a zone such as Europe/London from the newest database. Errors have the code import_zone.
func Load(name string) (*time.Location, error) { return load(name, machine()) }

func load(name, dir string) (*time.Location, error) {
	own, known := read(name)
	if name == "" || name == "version" || strings.HasPrefix(name, frozen) || !known && dir == "" {
		return nil, unknown(name)
	}
	if dir != "" && filepath.IsLocal(name) {
		if data, err := os.ReadFile(filepath.Join(dir, name)); err == nil {
			if zone, err := time.LoadLocationFromTZData(name, data); err == nil {
				return zone, nil
			}
		}
	}
	if !known {
		return nil, unknown(name)
	}
	return time.LoadLocationFromTZData(name, own)
}

func unknown(name string) error {
	return fault.New("import_zone", "", "there is no time zone "+quote(name)+" in the IANA list").
		WithHint("use a name such as Europe/London or America/Chicago")
}

func quote(s string) string {
	if len(s) > 60 {
		s = s[:60]
	}
	return `"` + s + `"`
}

// Frozen returns the zone as defined in tzdata 2025c. A zone that is missing from that release is returned
// unchanged.
func Frozen(zone *time.Location) *time.Location {
	if was, ok := frozenZones.Load(zone.String()); ok {
		return was.(*time.Location)
	}
	was := freeze(zone)
	frozenZones.Store(zone.String(), was)
	return was
}

var frozenZones sync.Map // caches Frozen by zone name, because an import calls it for every row

func freeze(zone *time.Location) *time.Location {
	for _, name := range []string{frozen + "/" + zone.String(), zone.String()} {
		if data, ok := read(name); ok {
			if was, err := time.LoadLocationFromTZData(zone.String(), data); err == nil {
				return was
			}
		}
	}
	return zone
}
