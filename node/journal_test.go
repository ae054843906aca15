package node_test

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/store/powertest"
)

// Previous versions cannot read the journal in tree.db, so stopped nodes and backups must not contain one.
func TestNoJournalForOlderVersions(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	data := c.Cluster.Cluster.DataPath("mutual")
	var size uint64
	grow := func() {
		c.Ack("lyon", c.Readings(3)...)
		size, _ = c.WaitAgreed()
	}
	holds := func(what, dir string, flushed bool) {
		t.Helper()
		tree, err := log.Open(filepath.Join(dir, datadir.TreeFile), log.Config{ReadOnly: true})
		nodetest.Must(t, err)
		defer tree.Close()
		v := tree.View()
		defer v.Release()
		if tree.Flushed() != flushed || v.Size != size {
			t.Errorf("%s: %d of %d leaves, flushed: %v", what, v.Size, size, tree.Flushed())
		}
	}

	grow()
	streamed := t.TempDir()
	nodetest.Must(t, c.Cluster.Cluster.ToSelf("mutual", nil, func(self *client.Client) error {
		return self.Stream(t.Context(), "/v1/backup", func(r io.Reader) error {
			_, err := (&datadir.BackupOptions{ID: "mutual"}).Take(streamed, r)
			return err
		})
	}))
	holds("the backup stream of a running node", streamed, true)

	grow()
	crashed := filepath.Join(t.TempDir(), datadir.TreeFile)
	nodetest.Must(t, powertest.DB(c.Nodes["mutual"].Stores()[datadir.TreeFile]).View(func(tx *bolt.Tx) error { return tx.CopyFile(crashed, 0o600) }))
	c.StopNode("mutual")
	holds("a node that was stopped", data, true)

	nodetest.Must(t, os.Rename(crashed, filepath.Join(data, datadir.TreeFile)))
	backup := filepath.Join(t.TempDir(), "backup")
	_, err := c.Backup("mutual", backup)
	nodetest.Must(t, err)
	holds("a node that has crashed", data, false)
	holds("the backup of a crashed node", backup, true)
	c.StartNode("mutual")
	c.WaitReady()
	nodetest.NewBoard(c).Join("ghent")
	_, err = c.Restore("ghent", backup)
	nodetest.Must(t, err)
}
