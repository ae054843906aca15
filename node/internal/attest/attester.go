package attest

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/metrics"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// tickEvery is how often the background loops check whether work is due.
const tickEvery = 500 * time.Millisecond

// Config holds the dependencies of an Attester.
type Config struct {
	Origin  string
	Policy  func() *verify.Policy // the current trust policy
	Leads   func() bool
	Heads   *heads.Store
	Peers   *peers.Tracker
	Life    *lifecycle.Group
	Metrics *metrics.Set
	Log     *slog.Logger
	Now     func() time.Time
}

// Attester manages a node's outside evidence. It is safe for concurrent use.
type Attester struct {
	cfg       Config
	listed    atomic.Pointer[parties]
	remote    *remote
	archive   *archive
	witnesses *witnesses
	stamper   *stamper
	copier    *copier
}

// New returns an Attester, which needs a goroutine for Run.
func New(cfg Config) *Attester {
	a := &Attester{cfg: cfg, remote: newRemote(cfg), archive: &archive{cfg: cfg}}
	a.witnesses = &witnesses{cfg: cfg, remote: a.remote, states: map[string]*witnessState{}}
	a.stamper = &stamper{cfg: cfg, remote: a.remote, archive: a.archive, schedules: map[string]*schedule{}}
	a.copier = &copier{cfg: cfg, archive: a.archive, cursors: map[cursorKey]uint64{}}
	return a
}

// Run contacts the outside parties and copies timestamps from peers until ctx ends.
func (a *Attester) Run(ctx context.Context) {
	defer a.remote.client.CloseIdleConnections()
	for lifecycle.Sleep(ctx, tickEvery) {
		listed := a.parties()
		a.witnesses.tick(listed)
		a.stamper.tick(listed)
		a.copier.tick(listed)
	}
}

// parties holds the outside parties of one policy. It is immutable.
type parties struct {
	policy      *verify.Policy
	witnesses   []verify.Witness  // only those with a URL
	authorities []stamp.Authority // including the retired ones
}

// parties returns the outside parties of the current policy.
func (a *Attester) parties() *parties {
	policy := a.cfg.Policy()
	if known := a.listed.Load(); known != nil && known.policy == policy {
		return known
	}
	listed := &parties{policy: policy}
	listed.witnesses = slices.DeleteFunc(governance.OutsideWitnesses(policy), func(w verify.Witness) bool { return w.URL == "" })
	// The API rejects invalid lines, and verifiers warn about any that reach the log regardless.
	listed.authorities, _ = stamp.Authorities(policy.Text())
	a.listed.Store(listed)
	return listed
}
