package api_test

import (
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/internal/nodetest"
)

// hasPendingReads reports whether a node has reads that are not on the log yet.
func hasPendingReads(c *nodetest.Harness, id string) bool {
	_, err := os.Stat(filepath.Join(c.Cluster.Cluster.DataPath(id), "reads.json"))
	return err == nil
}
