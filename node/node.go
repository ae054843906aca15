package node

import (
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/attest"
	"github.com/milepost-log/milepost/node/internal/batch"
	"github.com/milepost-log/milepost/node/internal/consensus"
	"github.com/milepost-log/milepost/node/internal/cosign"
	"github.com/milepost-log/milepost/node/internal/disk"
	"github.com/milepost-log/milepost/node/internal/election"
	"github.com/milepost-log/milepost/node/internal/keyring"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/membership"
	"github.com/milepost-log/milepost/node/internal/metrics"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/node/internal/registry"
	"github.com/milepost-log/milepost/node/internal/rejoin"
	"github.com/milepost-log/milepost/node/internal/scrub"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/node/wire"
	"github.com/milepost-log/milepost/verify"
)

// Config configures one node.
type Config struct {
	Cluster    *cluster.Cluster
	ID         string                 // ID of this node in Cluster
	Passphrase func() ([]byte, error) // unlocks encrypted key files; may be nil
	Log        *slog.Logger           // nil discards the diagnostic log
	Now        func() time.Time       // nil selects time.Now
	Dial       client.DialFunc        // nil selects the default dialer
	MaxSize    int                    // size limit of each database in bytes; 0 for no limit
	// Scrub is the duration of one background check of all stored data. Zero selects DefaultScrub, and a negative
	// value disables the check.
	Scrub time.Duration
	// MinFree is the free disk space, in bytes, that the node needs in order to accept records. Zero selects
	// DefaultMinFree, and a negative value disables the limit.
	MinFree int64

	Backups BackupPlan // automatic backups

	DocumentShare int64 // document quota per member in bytes; 0 selects documents.DefaultShare

	// DocumentRepairDelay is how long the node waits, after a peer goes down or comes back, before it replaces
	// missing copies of documents. Zero selects 20 seconds.
	DocumentRepairDelay time.Duration

	// ReadLogInterval is how often the node submits records of the reads that needed no grant. Zero selects two
	// seconds.
	ReadLogInterval time.Duration

	// IdleInterval is how often a leader without new entries repeats its commit index to each follower. A longer
	// interval saves processor time, but delays a follower that has missed a commit. It is limited to the range from
	// 50 to 250 milliseconds, and zero selects the minimum.
	IdleInterval time.Duration

	Metrics string // loopback address for unauthenticated metrics; "" disables them

	// MaxRequests limits each member's requests per second. Zero selects api.DefaultMaxRequests, and a negative
	// value disables the limit.
	MaxRequests int

	// The remaining fields are set only by tests. Zero values select the defaults.
	rateClock      func() time.Time                                 // clock for rate limits
	wall           func() time.Time                                 // clock for detecting a suspended machine
	lookEvery      time.Duration                                    // interval between polls of peers
	stuckAfter     time.Duration                                    // see consensus.Config.StuckAfter
	submissionKey  string                                           // path of the submission key's file
	hangTicks      <-chan time.Time                                 // drives the disk watchdog
	diskCheckEvery time.Duration                                    // interval between disk space checks
	measure        func(path string) (free, size uint64, err error) // replaces Room for measuring disk space
	hang           func(file string)                                // simulates a hung disk by blocking a database call
	hooks          *testHooks                                       // simulated faults
}

// Node is a running node. It connects the components under node/internal and serves them through the API. It runs
// until Stop is called or it cannot continue safely; Done is then closed and Err returns the reason.
type Node struct {
	id, origin, dir string
	cluster         *cluster.Cluster
	founding        *cluster.Founding
	predecessor     *verify.Predecessor // log from which this one was recovered, or nil
	log             *slog.Logger
	now             func() time.Time
	metrics         *metrics.Set
	hooks           *testHooks
	life            *lifecycle.Group

	ledger    *store.Store
	tree      *log.Log
	state     *fsm.Machine
	heads     *heads.Store
	documents *documents.Copies // photos, reports and other files that records refer to by digest
	disk      *disk.Monitor
	scrubber  *scrub.Scrubber

	registry   *registry.Registry
	keys       *keyring.Ring
	peers      *peers.Tracker
	election   *election.Guard
	raft       *consensus.Engine
	membership *membership.Manager
	batcher    *batch.Batcher
	witness    *cosign.Witness
	exchange   *cosign.Exchange
	rounds     *cosign.Rounds
	attester   *attest.Attester
	rejoiner   *rejoin.Rejoiner // nil unless the node started after losing its data

	api    *api.Server
	port   *wire.Port
	server *http.Server

	rejoining atomic.Bool           // the data directory has the rejoin marker
	confirmed atomic.Uint64         // size of the tree that the peers confirmed; MaxUint64 until then, 0 without a rejoiner
	backingUp atomic.Bool           // a backup is in progress
	noMetrics atomic.Pointer[error] // reason why the metrics port is not open, or nil
}

// Origin returns the origin of the node's log.
func (n *Node) Origin() string { return n.origin }

// Founded reports whether all bootstrap records are in this node's tree.
func (n *Node) Founded() bool {
	view := n.heads.Newest()
	if view == nil {
		return false
	}
	defer view.Release()
	expected := map[string]int{} // number of bootstrap records in each history
	for _, r := range n.founding.Records {
		expected[r.Subjects[0]]++
	}
	for subject, count := range expected {
		if all, err := view.History(subject); err != nil || len(all) < count {
			return false
		}
	}
	return true
}

// ID returns the node's ID.
func (n *Node) ID() string { return n.id }

// Contradiction is the error that stops a node when it finds two checkpoints with the same size but different roots.
type Contradiction struct {
	Size     uint64
	SignedBy string // space-separated signers of the conflicting checkpoint
	Evidence string // directory that holds both checkpoints
}

func (e *Contradiction) Error() string {
	return fmt.Sprintf("two checkpoints of size %d have different roots: a node is dishonest or has lost data; both are saved in %s, and the conflicting one is signed by %s", e.Size, e.Evidence, e.SignedBy)
}

// DefaultScrub is the default duration of one scrub pass.
const DefaultScrub = 24 * time.Hour

// Measure registers an additional collector for GET /metrics.
func (n *Node) Measure(c prometheus.Collector) error { return n.metrics.Registry.Register(c) }
