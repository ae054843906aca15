package consensus

import (
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/wire"
)

// termFence drops outgoing AppendEntries requests from a term that has ended.
//
// A deposed leader's replication goroutine can wake from its backoff after the new leader has overwritten the log. It
// would then send the new leader's entries under the old term, and the receiver would blame an honest node. Raft
// stores a new term before it changes the log, so a request that passes the fence was built from the right log.
type termFence struct {
	wire.RaftTransport
	term atomic.Uint64 // latest term that Raft has stored
}

func (f *termFence) AppendEntries(id raft.ServerID, at raft.ServerAddress,
	req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if req.Term < f.term.Load() {
		return raft.ErrNotLeader
	}
	return f.RaftTransport.AppendEntries(id, at, req, resp)
}
