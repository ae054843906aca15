package datadir

import (
	"errors"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/rejoin"
)

// Rejoin prepares the empty data directory of a node that has lost its data but not its keys, and returns the log's
// origin. When the node starts, it copies the log from its peers. It neither votes nor cosigns until they have
// confirmed its tree. Codes: restore_same_node, dir_not_empty, data_dir.
func Rejoin(c *cluster.Cluster, id string) (origin string, err error) {
	if _, err := c.Node(id); err != nil {
		return "", err
	}
	founding, err := cluster.ReadFounding(c.FoundingPath())
	if err != nil {
		return "", err
	}
	if len(founding.Nodes()) == 1 {
		if err := requirePeers(c, id); err != nil {
			return "", err
		}
	}
	if err := mustHaveNoData(c, id); err != nil {
		return "", err
	}
	return founding.Origin, rejoin.Mark(c.DataPath(id))
}

// mustHaveNoData fails unless a node's data directory is new or empty.
func mustHaveNoData(c *cluster.Cluster, id string) error {
	err := mustBeEmpty(c.DataPath(id))
	var occupied *fault.Error
	if !errors.As(err, &occupied) || occupied.Code != "dir_not_empty" {
		return err
	}
	start := "`milepost node run --node " + id + "`"
	if rejoining, err := rejoin.Marked(c.DataPath(id)); err == nil && rejoining {
		return occupied.WithHint("the node is already rejoining, and resumes when you start it: " + start)
	}
	return occupied.WithHint("if this is the node's data, start the node: " + start +
		"; if the data is damaged, see docs/guides/operator/operations.md, Discard damaged data")
}

// requirePeers fails unless the cluster file lists another node. It is called for a log that once had a single node.
func requirePeers(c *cluster.Cluster, id string) error {
	if len(c.Nodes) > 1 {
		return nil
	}
	return fault.New("restore_same_node", "node "+id,
		"this is the log's only node, so no peer can confirm which checkpoints it has signed").
		WithHint("continue the log from a backup with `milepost node recover`: docs/guides/operator/recovery.md; " +
			"if the log has other nodes, add them to the cluster file")
}

// Rejoining reports whether a node has lost its data and its peers have yet to confirm its tree.
func Rejoining(c *cluster.Cluster, id string) (bool, error) { return rejoin.Marked(c.DataPath(id)) }
