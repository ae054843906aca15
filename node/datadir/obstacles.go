package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/rejoin"
	"github.com/milepost-log/milepost/node/store"
)

// Obstacles lists the reasons why an operator must inspect a stopped node before starting it. It opens no database.
// Codes: data_missing, damaged, recovered, contradiction.
func Obstacles(c *cluster.Cluster, id, origin string) (all []error) {
	dir := c.DataPath(id)
	for _, err := range []error{RefuseForgotten(c, id, origin), RefuseDamaged(dir), RefuseRecovered(dir, ""), refuseContradicted(dir)} {
		if err != nil {
			all = append(all, err)
		}
	}
	return all
}

// refuseContradicted fails if the node stopped because of conflicting checkpoints.
func refuseContradicted(dir string) error {
	heads, _ := filepath.Glob(filepath.Join(dir, "evidence", "size-*"))
	if len(heads) == 0 {
		return nil
	}
	return fault.New("contradiction", filepath.Join(dir, "evidence"), fmt.Sprintf("the log has stopped because %d checkpoints contradict each other", len(heads))).
		WithHint("find out which tree is wrong before starting any node (docs/design/threat-model.md, Using evidence), then move the checkpoints to a safe place")
}

// ClearUnfinished removes empty databases whose creation was interrupted by a full disk.
func ClearUnfinished(dir string) error {
	for _, name := range Databases {
		path := filepath.Join(dir, name)
		unfinished, err := store.Unfinished(path)
		if err == nil && unfinished {
			err = os.Remove(path)
		}
		if err != nil {
			return fault.New("data_dir", path, "cannot inspect the file").Because(err)
		}
	}
	return nil
}

// RefuseForgotten fails if the ledger is missing although the node has run before, unless the node is rejoining. A node
// with an unmounted data disk would otherwise start as a new node. It could then vote twice in one term, allowing two
// leaders.
func RefuseForgotten(c *cluster.Cluster, id, origin string) error {
	if _, err := os.Stat(filepath.Join(c.DataPath(id), LedgerFile)); !errors.Is(err, fs.ErrNotExist) {
		return nil // the ledger exists, or opening it will report the problem
	}
	if rejoining, err := rejoin.Marked(c.DataPath(id)); err != nil || rejoining {
		return err
	}
	if begun, err := c.Begun(id, origin); err != nil || !begun {
		return err
	}
	return fault.New("data_missing", c.DataPath(id), fmt.Sprintf("node %s has run before, but its ledger is missing", id)).
		WithHint("check that the data disk is mounted; if the data is lost, run `milepost node restore --rejoin`: docs/guides/operator/operations.md, A lost disk")
}
