package attest

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/witnessing"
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
	Term    func() uint64
	Heads   *heads.Store
	Peers   *peers.Tracker
	Life    *lifecycle.Group
	Metrics *metrics.Set
	Log     *slog.Logger
	Now     func() time.Time

	KeyPath    string                 // file of the submission key, which need not exist
	Passphrase func() ([]byte, error) // unlocks that file without prompting
}

// Attester manages a node's outside evidence. It is safe for concurrent use.
type Attester struct {
	cfg    Config
	listed atomic.Pointer[roster]
	client *parties.Client
	health *health

	key       *submissionKey
	witnesses *witnesses
	snapshots *snapshots
	submitter *submitter
	follower  *follower

	archive *archive
	stamper *stamper
	copier  *copier
}

// New returns an Attester, which needs a goroutine for each of RunWitnesses and RunTimestamps.
func New(cfg Config) *Attester {
	a := &Attester{
		cfg: cfg, client: parties.NewClient(), health: &health{cfg: cfg, failures: map[party]error{}},
		key: &submissionKey{cfg: cfg}, witnesses: newWitnesses(), snapshots: &snapshots{cfg: cfg}, archive: &archive{cfg: cfg},
	}
	a.submitter = &submitter{
		cfg: cfg, client: a.client, health: a.health, key: a.key, witnesses: a.witnesses, snapshots: a.snapshots,
	}
	a.follower = &follower{cfg: cfg, witnesses: a.witnesses}
	a.stamper = &stamper{cfg: cfg, client: a.client, health: a.health, archive: a.archive, schedules: map[string]*schedule{}}
	a.copier = &copier{cfg: cfg, archive: a.archive, cursors: map[cursorKey]uint64{}}
	// This node may have sent a request just before it restarted.
	a.witnesses.postpone(a.roster(), time.Now().Add(a.roster().interval))
	return a
}

// RunTimestamps requests timestamps and copies them from peers until ctx ends.
func (a *Attester) RunTimestamps(ctx context.Context) {
	for lifecycle.Tick(ctx, tickEvery) {
		listed := a.roster()
		a.health.watchAnchors(listed)
		a.stamper.tick(listed)
		a.copier.tick(listed)
	}
}

// RunWitnesses submits checkpoints, or copies the leader's cosignatures, until ctx ends.
func (a *Attester) RunWitnesses(ctx context.Context) {
	defer a.client.Close()
	defer a.snapshots.clear()
	for ctx.Err() == nil {
		newest, _, moved := a.cfg.Heads.State()
		listed := a.roster()
		a.witnesses.adopt(listed, newest)
		a.snapshots.update(listed, a.witnesses.oldestSize())
		var pause time.Duration
		if a.cfg.Leads() {
			pause = a.submitter.step(ctx, listed)
		} else {
			a.health.retain(kindWitness, nil)
			a.health.retain(kindKey, nil)
			pause, moved = a.follower.step(ctx, listed), nil
		}
		select {
		case <-ctx.Done():
		case <-moved:
		case <-a.witnesses.wakeup:
		case <-time.After(pause):
		}
	}
}

// roster holds the outside parties of one policy. It is immutable.
type roster struct {
	policy      *verify.Policy
	witnesses   []verify.Witness // only those with a URL
	key         certs.Verifier   // the submission key, or nil
	trials      map[string]witnessing.Trial
	authorities []stamp.Authority // including the retired ones

	// interval is the longest of the witnesses' intervals. All witnesses must get the same checkpoints, because a proof
	// file cannot hold a separate checkpoint for each.
	interval time.Duration
}

// roster returns the outside parties of the current policy.
func (a *Attester) roster() *roster {
	policy := a.cfg.Policy()
	if known := a.listed.Load(); known != nil && known.policy == policy {
		return known
	}
	// The API rejects invalid lines, and verifiers warn about any invalid authority that reaches the log regardless.
	terms, _ := witnessing.Parse(policy.Text(), policy.Origin())
	listed := &roster{policy: policy, key: terms.Key, trials: terms.Trials}
	listed.authorities, _ = stamp.Authorities(policy.Text())
	listed.witnesses = slices.DeleteFunc(governance.OutsideWitnesses(policy), func(w verify.Witness) bool { return w.URL == "" })
	for _, witness := range listed.witnesses {
		listed.interval = max(listed.interval, terms.Interval(witness.Name))
	}
	a.listed.Store(listed)
	return listed
}
