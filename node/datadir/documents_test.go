package datadir_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
)

func TestRestoreBringsBackDocumentsExceptErasedOnes(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	config, dir := c.Cluster.Cluster, filepath.Join(t.TempDir(), "backup")
	kept, erasedBefore, erasedAfter, missing := c.Uploaded("turin"), c.Uploaded("turin"), c.Uploaded("turin"), c.Uploaded("turin")
	c.Erase(erasedBefore)
	m, err := datadir.Backup(t.Context(), datadir.BackupOptions{Cluster: config, ID: "turin", Dir: dir, Documents: true})
	if nodetest.Must(t, err); m.Documents.Copied != 3 {
		t.Errorf("backup: %+v", m.Documents)
	}
	c.Erase(erasedAfter)
	paths, err := filepath.Glob(filepath.Join(dir, "documents", "*", missing.Leaf+"-*"))
	nodetest.Must(t, err)
	nodetest.Must(t, os.Remove(paths[0]))

	nodetest.NewBoard(c).Join("ghent")
	wrongKey := datadir.DocumentKeys{Source: config.KeyPath("node/leeds", keyfile.UseDocuments)}
	_, err = datadir.Restore(t.Context(), datadir.RestoreOptions{Cluster: config, ID: "ghent", Backup: dir, Now: time.Now(), Keys: wrongKey})
	nodetest.WantCode(t, err, "no_document_key")
	report, err := c.Restore("ghent", dir)
	if nodetest.Must(t, err); *report.Documents != (datadir.DocumentReport{Copied: 2, Unreadable: 1}) {
		t.Errorf("restore: %+v", report.Documents)
	}
	c.StartNode("ghent")
	for _, p := range []*nodetest.Document{erasedAfter, erasedBefore} {
		_, err = c.Download("ghent", nodetest.Dealer, p)
		if nodetest.WantCode(t, err, "document_erased"); c.DocumentPath("ghent", p) != "" {
			t.Error("the restored node still stores an erased document")
		}
	}
	c.MustServe("ghent", kept)

	c.StopNode("ghent")
	again, err := datadir.ImportDocuments(t.Context(), config, "ghent", dir, datadir.DocumentKeys{})
	if nodetest.Must(t, err); again.Erased != 1 || c.DocumentPath("ghent", erasedAfter) != "" {
		t.Errorf("importing the old backup brought an erased document back: %+v", again)
	}
}

func TestRecoveryCarriesOverDocumentsAndPendingReads(t *testing.T) {
	t.Parallel()
	recovered := func(id string, cfg *node.Config) {
		if id == "turin2" {
			cfg.ReadLogInterval = 20 * time.Millisecond
		}
	}
	old := nodetest.Start(t, recovered)
	onSurvivor, elsewhere := old.Uploaded("turin"), old.Uploaded("leeds")
	old.WaitAgreed()
	_, err := old.Proof(old.As("turin", nodetest.Auditor), "vehicle/"+onSurvivor.VIN)
	nodetest.Must(t, err)
	old.Stop()

	c := old.Successor(t, "second", "turin2")
	c.SignSuccessor(old.Survivor("turin"), "turin2")
	nodetest.Must(t, c.Recover("turin2", old.Cluster.Cluster.DataPath("turin")))
	_, err = datadir.ImportDocuments(t.Context(), c.Cluster.Cluster, "turin2", old.Cluster.Cluster.DataPath("leeds"), datadir.DocumentKeys{})
	nodetest.Must(t, err)
	c.StartNode("turin2")
	c.WaitReady()
	c.MustServe("turin2", onSurvivor, elsewhere)
	c.Eventually("the read record", func() bool { return slices.Contains(c.Readers("turin2", onSurvivor.VIN), nodetest.Auditor+" audit") })
}

func TestAutomaticBackupsIncludeDocuments(t *testing.T) {
	t.Parallel()
	var plan node.BackupPlan
	dir := t.TempDir()
	c := nodetest.Start(t, func(_ string, cfg *node.Config) { cfg.Backups = plan })
	document := c.Uploaded("mutual")
	c.StopNode("mutual")
	plan = node.BackupPlan{Dir: dir, Every: time.Hour, Keep: 1, Documents: true}
	c.StartNode("mutual")
	c.Eventually("a backup with the document", func() bool {
		paths, _ := filepath.Glob(filepath.Join(dir, "mutual-*", "documents", "*", document.Leaf+"-*"))
		return len(paths) == 1
	})
}
