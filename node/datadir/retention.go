package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// backupTimeLayout formats the time in the name of an automatic backup.
const backupTimeLayout = "20060102T150405Z"

// Kept is an automatic backup.
type Kept struct {
	Dir  string
	Made time.Time
}

// KeptDir returns the directory for an automatic backup.
func KeptDir(dir, id string, made time.Time) string {
	return filepath.Join(dir, id+"-"+made.UTC().Format(backupTimeLayout))
}

// KeptBackups lists a node's automatic backups, newest first. It ignores directories with other names or without a
// manifest.
func KeptBackups(dir, id string) (all []Kept, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fault.New("file", dir, "cannot list the backups").Because(err)
	}
	for _, e := range entries {
		text, ok := strings.CutPrefix(e.Name(), id+"-")
		made, err := time.Parse(backupTimeLayout, text)
		if _, merr := os.Stat(filepath.Join(dir, e.Name(), manifestFile)); ok && err == nil && merr == nil {
			all = append(all, Kept{filepath.Join(dir, e.Name()), made})
		}
	}
	slices.SortFunc(all, func(a, b Kept) int { return b.Made.Compare(a.Made) })
	return all, nil
}

// NextKept returns the delay until the next backup. The delay never exceeds one interval, even if the newest backup
// is dated in the future.
func NextKept(kept []Kept, every time.Duration, now time.Time) time.Duration {
	if len(kept) == 0 {
		return 0
	}
	return min(max(kept[0].Made.Add(every).Sub(now), 0), every)
}

// Remove deletes a backup. It renames the backup first, so that DropPartial cleans up after an interrupted deletion.
func (k Kept) Remove() error {
	gone := filepath.Join(filepath.Dir(k.Dir), "."+filepath.Base(k.Dir)+".partial-old")
	if err := os.Rename(k.Dir, gone); err != nil {
		return fault.New("file", k.Dir, "the old backup cannot be deleted").Because(err)
	}
	return os.RemoveAll(gone)
}

// DropPartial deletes incomplete automatic backups left by a crash.
func DropPartial(dir, id string) {
	left, _ := filepath.Glob(filepath.Join(dir, "."+id+"-*Z.partial-*"))
	for _, path := range left {
		os.RemoveAll(path)
	}
}
