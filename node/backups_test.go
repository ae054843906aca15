package node_test

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
)

// Automatic backups are complete, replace the oldest backup and leave other files alone. Without enough disk space
// the node retains the existing backups and reports the failure.
func TestAutomaticBackupRetention(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "backups")
	others := []string{"notes", "turin-20260504T120000Z", "lyon-2026-05-04"}
	for _, name := range append([]string{".lyon-20260504T120000Z.partial-1"}, others...) {
		nodetest.Must(t, os.MkdirAll(filepath.Join(dir, name), 0o700))
	}
	var full atomic.Bool
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "lyon" {
			cfg.Backups = node.BackupPlan{Dir: dir, Every: time.Second, Keep: 2}
			cfg.Disk(10*time.Millisecond, func(path string) (free, size uint64, err error) {
				if path == dir && full.Load() {
					return 1 << 20, 1 << 40, nil
				}
				return 1 << 39, 1 << 40, nil
			})
		}
	})
	c.Ack("turin", c.Readings(3)...)
	seen := map[string]bool{}
	c.Eventually("four backups, of which two are retained", func() bool {
		kept, err := datadir.KeptBackups(dir, "lyon")
		nodetest.Must(t, err)
		for _, k := range kept {
			seen[k.Dir] = true
		}
		return len(seen) > 3 && len(kept) == 2
	})
	full.Store(true)
	c.Eventually("a backup to fail for lack of disk space", func() bool { return metric(c, "lyon", "milepost_backup_failed") == 1 })
	kept, err := datadir.KeptBackups(dir, "lyon")
	nodetest.Must(t, err)
	if len(kept) != 2 || metric(c, "lyon", "milepost_backup_timestamp_seconds") != float64(kept[0].Made.Unix()) {
		t.Errorf("%d backups are retained, and the metric is %v", len(kept), metric(c, "lyon", "milepost_backup_timestamp_seconds"))
	}
	for _, k := range kept {
		rep, err := datadir.Audit(t.Context(), k.Dir, datadir.AuditOptions{Now: time.Now()})
		nodetest.Must(t, err)
		if len(rep.Wrong) > 0 || rep.Records == 0 {
			t.Errorf("the audit of %s: %+v", k.Dir, rep)
		}
	}
	entries, err := os.ReadDir(dir)
	nodetest.Must(t, err)
	var left []string
	for _, e := range entries {
		if !slices.ContainsFunc(kept, func(k datadir.Kept) bool { return filepath.Base(k.Dir) == e.Name() }) {
			left = append(left, e.Name())
		}
	}
	if slices.Sort(others); !slices.Equal(left, others) {
		t.Errorf("the other files in the directory are %v, want %v", left, others)
	}
	if !c.Logged("lyon", "a backup needs") {
		t.Error("the diagnostic log does not explain why the backup failed")
	}
}

// A hung backup disk blocks neither writes nor shutdown.
func TestBackupDiskHangs(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("turin", c.Readings(3)...)
	hangs, goOn, ended := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	go func() {
		ended <- c.Nodes["lyon"].StreamBackup(func(r io.Reader) error {
			io.ReadFull(r, make([]byte, 512))
			close(hangs)
			<-goOn
			_, err := io.Copy(io.Discard, r)
			return err
		})
	}()
	<-hangs
	c.Ack("lyon", c.Readings(3)...)
	c.StopNode("lyon") // waits until its files are closed
	close(goOn)
	nodetest.WantCode(t, <-ended, "stopping")
}
