package cosign

import (
	"context"
	"log/slog"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/keyring"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/metrics"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/node/internal/registry"
	"github.com/milepost-log/milepost/verify"
)

const (
	waitForTree  = 2 * time.Second  // how long a cosigning request waits for the local tree to catch up
	freshEvery   = time.Hour        // age at which an idle log's checkpoint is cosigned again
	freshForFile = 10 * time.Second // preferred maximum age of the checkpoint in a proof file
)

// Raft is the part of the consensus engine that cosigning uses.
type Raft interface {
	Leads() bool
	HandOver(context.Context)
	Servers() []raft.Server
}

// Config holds the dependencies of Witness, Exchange and Rounds.
type Config struct {
	ID          string // this node's ID
	Origin      string
	Dir         string              // data directory, where evidence is saved
	MarkerPath  string              // cosignature marker; see MarkerPath
	Predecessor *verify.Predecessor // the log from which the current log was recovered, or nil
	Heads       *heads.Store
	Seen        *heads.Seen
	Registry    *registry.Registry
	Keys        *keyring.Ring
	Peers       *peers.Tracker
	Raft        Raft
	Life        *lifecycle.Group
	Metrics     *metrics.Set
	Log         *slog.Logger
	Now         func() time.Time

	// Corruption returns an error while local data is known to be corrupt.
	Corruption func() error
	// Unconfirmed returns an error while the node has lost its data and its peers have not confirmed its tree.
	Unconfirmed func() error
	// ForkError builds the error with which the node stops after it has detected a fork.
	ForkError func(size uint64, signedBy, evidenceDir string) error

	// The remaining fields let tests simulate a dishonest node.
	RoundsEnabled func() bool
	IgnoreForks   bool
}

// New returns the three cosigning components of a node. Witness.Remember, Exchange.Run and Rounds.Run each need a
// goroutine.
func New(cfg Config) (*Witness, *Exchange, *Rounds) {
	w := &Witness{cfg: cfg}
	x := &Exchange{cfg: cfg, witness: w, pending: map[string][]byte{}, foreign: map[string][]string{}}
	return w, x, &Rounds{cfg: cfg, witness: w, exchange: x, wake: make(chan struct{}, 1)}
}
