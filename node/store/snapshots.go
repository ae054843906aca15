package store

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

// ErrNoSnapshots is returned by any attempt to create or open a Raft snapshot. The ledger is never compacted, so
// snapshots are never needed.
var ErrNoSnapshots = errors.New("there are no snapshots: the ledger holds everything")

// Applied describes the tree's position in the form of Raft snapshot metadata.
type Applied struct {
	Index, Term        uint64 // last applied ledger entry; Index is 0 for an empty tree
	Configuration      raft.Configuration
	ConfigurationIndex uint64
}

// Snapshots reports the tree's position to Raft at startup, so that no entry is applied twice. Raft must be
// configured with NoSnapshotRestoreOnStart, and with SnapshotThreshold and TrailingLogs set to math.MaxUint64.
type Snapshots struct {
	Applied func() (Applied, error)
}

var _ raft.SnapshotStore = Snapshots{}

// List returns one synthetic snapshot, or none for an empty tree.
func (s Snapshots) List() ([]*raft.SnapshotMeta, error) {
	at, err := s.Applied()
	if err != nil || at.Index == 0 {
		return nil, err
	}
	return []*raft.SnapshotMeta{{
		Version:            raft.SnapshotVersionMax,
		ID:                 "tree",
		Index:              at.Index,
		Term:               at.Term,
		Configuration:      at.Configuration,
		ConfigurationIndex: at.ConfigurationIndex,
	}}, nil
}

// Create returns ErrNoSnapshots.
func (s Snapshots) Create(raft.SnapshotVersion, uint64, uint64, raft.Configuration, uint64, raft.Transport) (raft.SnapshotSink, error) {
	return nil, ErrNoSnapshots
}

// Open returns ErrNoSnapshots.
func (s Snapshots) Open(string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	return nil, nil, ErrNoSnapshots
}
