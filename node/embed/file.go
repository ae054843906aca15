package embed

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/milepost-log/milepost/node/cluster"
)

// WriteFile returns a hook for Config.LastWord. The hook replaces the node addresses in text with the allocated
// addresses, and saves the result as dir/cluster.toml.
func WriteFile(dir, text string) func(*cluster.Cluster) {
	return func(c *cluster.Cluster) {
		own := strings.Replace(text, `dir = "cluster"`, `dir = "."`, 1)
		given, err := cluster.ParseCluster([]byte(text))
		if err != nil {
			return // the function New reports the parse error
		}
		for i, n := range given.Nodes {
			own = strings.Replace(own, n.Address, c.Nodes[i].Address, 1)
		}
		os.WriteFile(filepath.Join(dir, "cluster.toml"), []byte(own), 0o644)
	}
}
