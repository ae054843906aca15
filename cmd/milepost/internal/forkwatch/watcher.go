package forkwatch

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

// The defaults of Config.
const (
	DefaultTimeout = 10 * time.Second
	DefaultMaxLag  = 30 * time.Second
	DefaultMaxAge  = 2 * time.Hour // an idle log is cosigned every hour
)

// Config specifies the log to follow. The first three fields are required.
type Config struct {
	Policy *verify.Policy // the root of trust; later policies are derived from it
	Seeds  []Node         // nodes from which to learn the current list of nodes
	Dir    string         // state directory

	Timeout time.Duration // for each request, and for all tiles from one node in a round
	MaxLag  time.Duration // time that a node may take to reach the log's size
	MaxAge  time.Duration // of a checkpoint's cosignatures

	Now  func() time.Time
	Dial client.DialFunc
}

// Watcher follows one log. Only its metrics may be used concurrently with a round.
type Watcher struct {
	cfg   Config
	dir   *directory
	state *state
	trust *trust

	outside   *parties.Client
	witnesses map[string]*witnessView // by verifier key and URL

	searchedAt time.Time // when nodes were last asked whether an unreachable node has moved
	last       atomic.Pointer[outcome]
}

// outcome is the result of the latest round.
type outcome struct {
	report *Report
	failed bool // the state directory could not be updated
}

// Open locks the state directory and loads it. Error codes: file, monitor_state.
func Open(cfg Config) (*Watcher, error) {
	cfg.Timeout = cmp.Or(cfg.Timeout, DefaultTimeout)
	cfg.MaxLag, cfg.MaxAge = cmp.Or(cfg.MaxLag, DefaultMaxLag), cmp.Or(cfg.MaxAge, DefaultMaxAge)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	dir, err := openDirectory(cfg.Dir)
	if err != nil {
		return nil, err
	}
	w := &Watcher{cfg: cfg, dir: dir, trust: trustOnly(cfg.Policy), outside: parties.NewClient()}
	if err := w.load(); err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

func (w *Watcher) load() (err error) {
	if w.state, err = w.dir.loadState(w.cfg.Policy.Origin()); err != nil {
		return err
	}
	proof, err := w.dir.read(governanceFile, verify.MaxFile)
	if err != nil || proof == nil {
		return err
	}
	// The stored proof fails if the operator has supplied a newer policy. The nodes then supply a new proof.
	if stored, err := deriveTrust(w.cfg.Policy, proof, w.cfg.Now()); err == nil {
		w.trust = stored
	}
	return nil
}

// Close releases the state directory.
func (w *Watcher) Close() error {
	w.outside.Close()
	return w.dir.lock.Unlock()
}

// Check runs one round. If it cannot update the state directory, it returns both the report and an error. If ctx ends
// first, the report is nil.
func (w *Watcher) Check(ctx context.Context) (*Report, error) {
	r := &round{Watcher: w}
	defer r.disconnect()
	r.survey(ctx)
	if r.fetchWitnesses(ctx) {
		r.survey(ctx) // the log may have grown meanwhile
	}
	r.compareAll(ctx)
	witnesses := r.compareWitnesses(ctx)
	if ctx.Err() != nil {
		return nil, errors.Join(ctx.Err(), r.storageErr)
	}
	report := r.assess()
	report.Witnesses = r.addEarlierConflicts(witnesses)
	var err error
	report.Evidence, err = w.dir.evidence(forkPrefix)
	err = errors.Join(r.storageErr, err, w.dir.saveState(w.state))
	w.last.Store(&outcome{report: report, failed: err != nil})
	return report, err
}

// Run starts a round after each interval until ctx ends, and logs the changes. It continues after a fork.
func (w *Watcher) Run(ctx context.Context, interval time.Duration, logger *slog.Logger) {
	previous := &Report{}
	for ctx.Err() == nil {
		report, err := w.Check(ctx)
		if report == nil {
			return
		}
		if err != nil {
			logger.Error("cannot update the state directory", "err", err)
		}
		logChanges(logger, previous, report)
		previous = report
		select {
		case <-ctx.Done():
		case <-time.After(interval):
		}
	}
}

func logChanges(logger *slog.Logger, previous, report *Report) {
	statuses := map[string]Status{}
	for _, node := range previous.Nodes {
		statuses[node.ID] = node.Status
	}
	for _, node := range report.Nodes {
		switch node.Status {
		case statuses[node.ID]:
		case OK:
			logger.Info("node is consistent", "peer", node.ID, "size", node.Size)
		default:
			logger.Warn("node needs attention", "peer", node.ID, "status", node.Status, "detail", node.Detail)
		}
	}
	for _, witness := range report.Witnesses {
		known := slices.ContainsFunc(previous.Witnesses, func(w WitnessReport) bool {
			return w.Name == witness.Name && w.Status == witness.Status
		})
		if !known && !witness.healthy() {
			logger.Warn("witness needs attention", "name", witness.Name, "status", witness.Status, "detail", witness.Detail)
		}
	}
	if report.GovernanceProblem != "" && previous.GovernanceProblem == "" {
		logger.Warn("the list of nodes may be incomplete", "detail", report.GovernanceProblem)
	}
	if report.HasFork() && (!previous.HasFork() || len(report.Evidence) > len(previous.Evidence)) {
		logger.Error("the log has forked", "evidence", report.Evidence)
	}
}
