package node

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/internal/node/lifecycle"
)

// DefaultMinFree is the low-water mark of a node's disk, in bytes, unless
// Config says otherwise.
const DefaultMinFree = 256 << 20

// What stands between a node and a full disk. Below the mark it takes no
// records itself and hands leadership over. It still stores what the leader
// sends, for records that others need, and the leader, which hears of it, takes
// none either where too few have room: so the mark must be room for what comes
// until it does. With a quarter more than the mark the node goes on by itself.
//
// A disk that fills up all the same, by other programs, ends the node
// (disk_full), and nothing that it has stored is lost.
const roomEvery = time.Second // between two looks at the disk

// watchDisk looks at the disk until ctx ends, and has another node lead while
// there is too little room.
func (n *Node) watchDisk(ctx context.Context, interval time.Duration) {
	for lifecycle.Sleep(ctx, interval) {
		n.disk.Check()
		if n.disk.Usage().Short && n.Leads() {
			n.membership.YieldForDiskSpace(ctx)
		}
	}
}
