package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
)

func TestRestoreBringsBackDocumentsExceptErasedOnes(t *testing.T) {
	t.Parallel()
	c := startCluster(t, nil)
	config, dir := c.Cluster.Cluster, filepath.Join(t.TempDir(), "backup")
	kept, erasedBefore, erasedAfter, missing := c.uploaded("turin"), c.uploaded("turin"), c.uploaded("turin"), c.uploaded("turin")
	c.erase(erasedBefore)
	m, err := datadir.Backup(t.Context(), datadir.BackupOptions{Cluster: config, ID: "turin", Dir: dir, Documents: true})
	if must(t, err); m.Documents.Copied != 3 {
		t.Errorf("backup: %+v", m.Documents)
	}
	c.erase(erasedAfter)
	paths, err := filepath.Glob(filepath.Join(dir, "documents", "*", missing.leaf+"-*"))
	must(t, err)
	must(t, os.Remove(paths[0]))

	newBoard(c).join("ghent")
	wrongKey := datadir.DocumentKeys{Source: config.KeyPath("node/leeds", keyfile.UseDocuments)}
	_, err = datadir.Restore(t.Context(), datadir.RestoreOptions{Cluster: config, ID: "ghent", Backup: dir, Now: time.Now(), Keys: wrongKey})
	refused(t, err, "no_document_key")
	report, err := c.restore("ghent", dir)
	if must(t, err); *report.Documents != (datadir.DocumentReport{Copied: 2, Unreadable: 1}) {
		t.Errorf("restore: %+v", report.Documents)
	}
	c.run("ghent")
	for _, p := range []*paper{erasedAfter, erasedBefore} {
		_, err = c.fetch("ghent", dealer, p)
		if refused(t, err, "document_erased"); c.stored("ghent", p) != "" {
			t.Error("the restored node still stores an erased document")
		}
	}
	c.mustServe("ghent", kept)

	c.StopNode("ghent")
	again, err := datadir.ImportDocuments(t.Context(), config, "ghent", dir, datadir.DocumentKeys{})
	if must(t, err); again.Erased != 1 || c.stored("ghent", erasedAfter) != "" {
		t.Errorf("importing the old backup brought an erased document back: %+v", again)
	}
}

func TestRecoveryCarriesOverDocumentsAndPendingReads(t *testing.T) {
	t.Parallel()
	recovered := func(id string, cfg *node.Config) {
		if id == "turin2" {
			cfg.ReadsEvery(20 * time.Millisecond)
		}
	}
	old := startCluster(t, recovered)
	onSurvivor, elsewhere := old.uploaded("turin"), old.uploaded("leeds")
	old.agree()
	_, err := old.proof(old.as("turin", auditor), "vehicle/"+onSurvivor.vin)
	must(t, err)
	old.Stop()

	c := old.next(t, "second", "turin2")
	c.goOn(old.survivor("turin"), "turin2")
	must(t, c.recover("turin2", old.Cluster.Cluster.DataPath("turin")))
	_, err = datadir.ImportDocuments(t.Context(), c.Cluster.Cluster, "turin2", old.Cluster.Cluster.DataPath("leeds"), datadir.DocumentKeys{})
	must(t, err)
	c.run("turin2")
	c.ready()
	c.mustServe("turin2", onSurvivor, elsewhere)
	c.eventually("the read record", func() bool { return slices.Contains(c.readers("turin2", onSurvivor.vin), auditor+" audit") })
}
