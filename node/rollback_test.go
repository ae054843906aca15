package node_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// A node forgets recent cosignatures because heads.db or the whole disk is rolled back, or a meta page is corrupt.
// It continues, and signs only the same roots again at those sizes.
func TestDiskRollback(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	dir := c.Cluster.Cluster.DataPath("lyon")
	all := []string{"raft.db", "tree.db", "heads.db"}
	for _, s := range []struct {
		name string
		back func(kept string)
		says string
	}{
		{"heads.db", func(kept string) {
			nodetest.CopyFile(t, filepath.Join(kept, "heads.db"), filepath.Join(dir, "heads.db"))
		}, ""},
		{"the whole disk", func(kept string) {
			for _, db := range all {
				nodetest.CopyFile(t, filepath.Join(kept, db), filepath.Join(dir, db))
			}
		}, ""},
		{"a corrupt meta page", func(string) {
			nodetest.FlipBit(t, filepath.Join(dir, "heads.db"), int64(os.Getpagesize())*int64(node.NewerMeta(filepath.Join(dir, "heads.db")))+40, 1)
		}, "database has a corrupt meta page"},
	} {
		t.Run(s.name, func(t *testing.T) {
			defer func(t testing.TB) { c.T = t }(c.T)
			c.T = t
			c.StopNode("lyon")
			kept := t.TempDir()
			for _, db := range all {
				nodetest.CopyFile(t, filepath.Join(dir, db), filepath.Join(kept, db))
			}
			c.StartNode("lyon")
			c.WaitReady()
			before := c.Nodes["lyon"].LastCosigned()
			c.Eventually("lyon cosigning", func() bool { // may come after the quorum was reached
				c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
				return c.Nodes["lyon"].LastCosigned() > before
			})
			c.WaitAgreed()
			size := c.Nodes["lyon"].LastCosigned()
			root, err := c.Nodes["turin"].RootAt(size)
			nodetest.Must(t, err)
			c.StopNode("lyon")
			s.back(kept)
			c.StartNode("lyon")
			c.WaitReady()
			if s.says != "" && !c.Logged("lyon", s.says) {
				t.Error("the node logged no warning")
			}
			lead(c, "turin")
			c.Eventually("lyon to catch up", func() bool { at, _ := c.Nodes["lyon"].TreeHead(); return at >= size })
			// If the log has grown meanwhile, lyon refuses the checkpoint for its size before it compares the root. The
			// request is then repeated for the newer size.
			c.Eventually("lyon to compare the root", func() bool {
				wrong := root
				wrong[3] ^= 1
				_, err = askCosign(c, "turin", "lyon", c.Checkpoint(size, wrong, "turin", "turin"), c.Nodes["turin"].Consistency)
				newer := c.Nodes["lyon"].LastCosigned()
				if fault.Code(err) != "old_size" || newer <= size {
					return true
				}
				size = newer
				root, err = c.Nodes["turin"].RootAt(size)
				nodetest.Must(t, err)
				return false
			})
			nodetest.WantCode(t, err, "root_mismatch")
			c.Ack("leeds", c.Reading(nodetest.NewVIN(), 60_000))
			c.WaitAgreed()
		})
	}
}
