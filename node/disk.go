package node

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// DefaultMinFree is the default for Config.MinFree, in bytes.
const DefaultMinFree = 256 << 20

// diskCheckEvery is the default interval between checks of free disk space.
const diskCheckEvery = time.Second

// watchDisk checks free space until ctx ends, and gives up leadership while the disk is nearly full.
func (n *Node) watchDisk(ctx context.Context, interval time.Duration) {
	for lifecycle.Tick(ctx, interval) {
		n.disk.Check()
		if n.disk.Usage().Short && n.Leads() {
			n.membership.YieldForDiskSpace(ctx)
		}
	}
}
