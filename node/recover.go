package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/datadir"
)

// mayRun refuses to start on a data directory that has been recovered into a successor log. It also refuses to start
// the seed node of a successor log if that node has no data.
func (n *Node) mayRun() error {
	if err := datadir.RefuseRecovered(n.dir, ""); err != nil || n.predecessor == nil || n.id != n.founding.Genesis.Body.Get("seed").Str {
		return err
	}
	if n.rejoining.Load() {
		return nil
	}
	_, err := os.Stat(filepath.Join(n.dir, datadir.LedgerFile))
	if errors.Is(err, fs.ErrNotExist) {
		return fault.New("seed_empty", n.dir, "this node is the seed of the recovered log, but it has no data").
			WithHint("import the previous log with `milepost node recover`; if the new log has already started, run `milepost node restore --rejoin`")
	}
	return err
}
