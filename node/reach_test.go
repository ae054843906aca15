package node_test

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// A wildcard listening address cannot be registered as a node's address.
func TestWildcardAddressesAreRejected(t *testing.T) {
	t.Parallel()
	for _, bad := range []string{"0.0.0.0:7401", "[::]:7401", "[::ffff:0.0.0.0]:7401"} {
		nodetest.WantCode(t, cluster.CheckReachable(bad), "field")

		dir := t.TempDir()
		c, err := cluster.ParseCluster([]byte(strings.Replace(embed.Example, "127.0.0.1:7401", bad, 1)))
		nodetest.Must(t, err)
		c.SetDir(dir)
		_, err = cluster.Found(c, time.Now())
		nodetest.WantCode(t, err, "config")
		if _, err := os.Stat(c.Path("keys")); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: keys are left behind", bad)
		}

		r := &record.Record{Type: "node.changed/1", Body: jcs.Make(jcs.Field{Name: "address", Value: jcs.Text(bad)}, jcs.Field{Name: "id", Value: jcs.Text("lyon")})}
		nodetest.WantCode(t, cluster.CheckRegistered(r, map[string]*verify.Node{"lyon": {ID: "lyon", Address: "lyon.example:7401"}}), "field")
		// A node that already has such an address can still rotate its keys.
		nodetest.Must(t, cluster.CheckRegistered(r, map[string]*verify.Node{"lyon": {ID: "lyon", Address: bad}}))
	}
	for _, good := range []string{"127.0.0.1:7401", "node.example:7401", "[2001:db8::1]:7401"} {
		nodetest.Must(t, cluster.CheckReachable(good))
	}
}
