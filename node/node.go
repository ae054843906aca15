package node

import (
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/internal/node/batch"
	"github.com/milepost-log/milepost/internal/node/consensus"
	"github.com/milepost-log/milepost/internal/node/cosign"
	"github.com/milepost-log/milepost/internal/node/disk"
	"github.com/milepost-log/milepost/internal/node/election"
	"github.com/milepost-log/milepost/internal/node/keyring"
	"github.com/milepost-log/milepost/internal/node/lifecycle"
	"github.com/milepost-log/milepost/internal/node/membership"
	"github.com/milepost-log/milepost/internal/node/metrics"
	"github.com/milepost-log/milepost/internal/node/peers"
	"github.com/milepost-log/milepost/internal/node/registry"
	"github.com/milepost-log/milepost/internal/node/scrub"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/node/wire"
	"github.com/milepost-log/milepost/verify"
)

// Config is how one node is run.
type Config struct {
	Cluster    *cluster.Cluster
	ID         string                 // which of the cluster's nodes
	Passphrase func() ([]byte, error) // for key files that have one; nil for none
	Log        *slog.Logger           // nil discards
	Now        func() time.Time       // nil is time.Now; tests set it
	Dial       client.DialFunc        // nil is the ordinary one; tests inject faults
	MaxSize    int                    // bytes that each database may take; 0 for no bound
	Scrub      time.Duration          // that one reading of everything on disk takes; 0 is DefaultScrub, less than 0 none
	MinFree    int64                  // bytes that must be free where the data is for records to be taken; 0 is DefaultMinFree, less than 0 none

	Backups BackupPlan // that the node makes by itself

	DocumentShare int64 // bytes of documents that are kept for one member; 0 is documents.DefaultShare

	Metrics string // address of loopback for programs on this machine; "" for none

	MaxRequests int // a second of one member; 0 is DefaultMaxRequests, less than 0 no bound

	rateClock  func() time.Time                                 // of rates; nil is time.Now
	wall       func() time.Time                                 // nil is the machine's, without the monotonic part
	lookEvery  time.Duration                                    // 0 is the constant of that name; tests shorten it
	readsEvery time.Duration                                    // 0 is the constant of that name; tests change it
	settle     time.Duration                                    // documents.Copies.Settle; tests shorten it
	stuckAfter time.Duration                                    // 0 is the constant of that name; tests shorten it
	hangTicks  <-chan time.Time                                 // when to look for calls that hang; nil for each half second
	roomEvery  time.Duration                                    // 0 is the constant of that name; tests shorten it
	measure    func(path string) (free, size uint64, err error) // nil is Room; tests fill disks with it
	hang       func(file string)                                // nil in every real node: keeps a call of a database
	hooks      *testHooks                                       // nil in every real node
}

// Node is a running node. It connects the components under internal/node and serves them through the API. It runs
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

	ledger   *store.Store
	tree     *log.Log
	state    *fsm.Machine
	heads    *heads.Store
	papers   *documents.Copies // photos, reports and other files that records refer to by digest
	disk     *disk.Monitor
	scrubber *scrub.Scrubber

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

	api    *api.Server
	port   *wire.Port
	server *http.Server

	backingUp atomic.Bool           // a backup is in progress
	noMetrics atomic.Pointer[error] // reason why the metrics port is not open, or nil
}

// Origin is the origin of the node's log.
func (n *Node) Origin() string { return n.origin }

// Founded reports whether all founding records are in this node's tree.
func (n *Node) Founded() bool {
	view := n.heads.Newest()
	if view == nil {
		return false
	}
	defer view.Release()
	for _, r := range n.founding.Records {
		if all, err := view.History(r.Subjects[0]); err != nil || len(all) == 0 {
			return false
		}
	}
	return true
}

// ID is the node's id.
func (n *Node) ID() string { return n.id }

// Contradiction is why a node stopped: it holds two heads of one size.
type Contradiction struct {
	Size     uint64
	SignedBy string // nodes that stand behind the head which is not this node's, with blanks between
	Evidence string // directory that holds both
}

func (e *Contradiction) Error() string {
	return fmt.Sprintf("two tree heads of size %d with different roots exist: a node has lied or lost data; both are in %s, the one that is not this node's is signed by %s", e.Size, e.Evidence, e.SignedBy)
}

// DefaultScrub is how long one pass of the scrub takes.
const DefaultScrub = 24 * time.Hour

// Measure adds to what GET /metrics tells: of what runs beside the node.
func (n *Node) Measure(c prometheus.Collector) error { return n.metrics.Registry.Register(c) }
