package importrun

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/record"
)

// labels records which vehicles each label referred to in a member's imports. This prevents old rows from being
// logged for the wrong vehicle after a registration plate is transferred. The file has one LABEL=VIN per line.
type labels struct {
	path    string
	earlier map[string][]record.VIN // vehicles from earlier imports, keyed by labelKey
	current map[string]record.VIN   // labels of this import
}

// loadLabels reads the labels of earlier imports. An import continues without them if the file is unreadable.
func loadLabels(path string, current map[string]record.VIN) *labels {
	l := &labels{path: path, current: current, earlier: map[string][]record.VIN{}}
	data, _ := os.ReadFile(path)
	for line := range strings.Lines(string(data)) {
		if at := strings.LastIndexByte(line, '='); at > 0 {
			key := labelKey(line[:at])
			l.earlier[key] = append(l.earlier[key], record.VIN(strings.TrimSpace(line[at+1:])))
		}
	}
	return l
}

var punctuation = strings.NewReplacer(" ", "", "-", "", ".", "")

func labelKey(label string) string { return punctuation.Replace(strings.ToUpper(label)) }

func (l *labels) predecessors() map[record.VIN][]importplan.Predecessor {
	all := map[record.VIN][]importplan.Predecessor{}
	for _, label := range slices.Sorted(maps.Keys(l.current)) {
		for _, other := range l.earlier[labelKey(label)] {
			if vin := l.current[label]; other != vin {
				all[vin] = append(all[vin], importplan.Predecessor{VIN: other, Label: label})
			}
		}
	}
	return all
}

// save appends the labels that are new.
func (l *labels) save() error {
	var lines []byte
	for _, label := range slices.Sorted(maps.Keys(l.current)) {
		vin := l.current[label]
		if label != "" && !strings.ContainsAny(label, "#\n") && !slices.Contains(l.earlier[labelKey(label)], vin) {
			lines = fmt.Appendf(lines, "%s=%s\n", label, vin)
		}
	}
	if l.path == "" || len(lines) == 0 {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(l.path), 0o700); err != nil {
		return err
	}
	stored, err := os.ReadFile(l.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return files.Write(l.path, append(stored, lines...), 0o600)
}
