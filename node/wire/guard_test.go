package wire

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// A follower may have a former leader's entries beyond the range that a message verifies. The message must not
// commit them.
func TestAMessageCommitsOnlyWhatItCompares(t *testing.T) {
	t.Parallel()
	g := &Guard{Now: time.Now, Answers: func(any) (any, error, bool) { return nil, nil, false }}
	for _, c := range []struct {
		entries      []*raft.Log
		commit, want uint64
	}{{nil, 9, 5}, {[]*raft.Log{{Index: 6}}, 9, 6}, {[]*raft.Log{{Index: 6}}, 4, 4}} {
		m := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ID: []byte("lyon")}, Term: 2, PrevLogEntry: 5, Entries: c.entries, LeaderCommitIndex: c.commit}
		if !g.passes("lyon", raft.RPC{Command: m}) || m.LeaderCommitIndex != c.want {
			t.Errorf("%d entries after entry 5 commit %d, want %d", len(c.entries), m.LeaderCommitIndex, c.want)
		}
	}
}
