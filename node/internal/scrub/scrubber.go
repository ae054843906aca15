package scrub

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/metrics"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/node/store"
)

// Raft is the part of the consensus engine that a Scrubber uses.
type Raft interface {
	Leads() bool
	HandOver(context.Context)
}

// Config holds the dependencies of a Scrubber.
type Config struct {
	ID      string // this node's ID
	Origin  string
	Dir     string        // data directory
	Period  time.Duration // duration of one full pass; negative disables scrubbing
	Ledger  *store.Store
	Tree    *log.Log
	Heads   *heads.Store
	Raft    Raft
	Life    *lifecycle.Group
	Metrics *metrics.Set
	Log     *slog.Logger

	UsedBytes func() uint64        // total size of the databases
	Links     func() []*peers.Link // returns the peers from which replacement entries can be fetched
}

// Scrubber finds and repairs corruption. Run and RunRepairs each need a goroutine.
type Scrubber struct {
	cfg    Config
	damage *damageSet
}

// New returns a scrubber that has not been started.
func New(cfg Config) *Scrubber { return &Scrubber{cfg: cfg, damage: newDamageSet()} }

// Err describes unrepaired corruption. It returns nil if none is known.
func (s *Scrubber) Err() error { return s.damage.err() }

// Suspect schedules a check of a ledger entry that could not be read. It never blocks.
func (s *Scrubber) Suspect(entry uint64) { s.damage.report(entry) }

// These limits determine how much the scrubber reads in one step. After each step it releases its view and pauses.
const (
	scrubBytes     = 256 << 10 // bytes of the ledger that are read per step
	scrubHistories = 256
	scrubHeads     = 256
	historyBytes   = 512 // assumed size of a history or checkpoint, used to calculate the pause
)

// Run verifies all data on disk once per period until ctx ends, so that corruption is found while peers still have
// intact copies.
func (s *Scrubber) Run(ctx context.Context) {
	if s.cfg.Period < 0 {
		return
	}
	for {
		begun := time.Now()
		ok := s.pass(ctx)
		rest := s.cfg.Period - time.Since(begun)
		if ok {
			s.cfg.Metrics.ScrubPasses.Inc()
			s.cfg.Metrics.Scrubbed.SetToCurrentTime()
		} else {
			// There was nothing to read yet, so try again within a minute.
			rest = min(rest, time.Minute)
		}
		if !lifecycle.Sleep(ctx, max(rest, time.Millisecond)) {
			return
		}
	}
}

// pauseAfter returns the pause after reading some bytes. It uses the current database size, because the data of a
// joining node grows quickly during its first pass.
func (s *Scrubber) pauseAfter(bytes int) time.Duration {
	return time.Duration(float64(s.cfg.Period) * min(1, float64(bytes)/float64(max(s.cfg.UsedBytes(), 1))))
}

// pass verifies everything once and reports whether it finished.
func (s *Scrubber) pass(ctx context.Context) bool {
	var found []datadir.Damage
	collect := func(d datadir.Damage) { found = append(found, d) }
	w := datadir.NewWalk(s.cfg.ID, s.cfg.Origin, s.cfg.Ledger, collect)
	w.Cases.Dir = s.cfg.Dir
	defer w.Cases.Close()
	checkpoints := &datadir.HeadWalk{Node: s.cfg.ID, Found: collect}
	// step runs fn on the latest view, handles its findings and pauses.
	step := func(fn func(v *log.View) (done bool, bytes int, err error)) (done, proceed bool) {
		v := s.cfg.Tree.View()
		if v == nil {
			return false, false
		}
		s.damage.inspecting.Lock()
		done, bytes, err := fn(v)
		v.Release()
		s.cfg.Metrics.ScrubLeaves.Set(float64(w.Leaf))
		ok := s.assess(ctx, found)
		s.damage.inspecting.Unlock()
		if !ok || err != nil {
			return done, false
		}
		found = found[:0]
		return done, lifecycle.Sleep(ctx, s.pauseAfter(bytes))
	}
	ledger := func(v *log.View) (bool, int, error) { return w.LedgerStep(v, scrubBytes) }
	for _, fn := range []func(v *log.View) (bool, int, error){
		ledger,
		func(v *log.View) (bool, int, error) {
			done, err := w.HistoryStep(v, scrubHistories)
			return done, scrubHistories * historyBytes, err
		},
		func(v *log.View) (bool, int, error) {
			done, err := checkpoints.Step(s.cfg.Heads.DB, v, scrubHeads)
			if len(found) > 0 {
				// A checkpoint that does not match the tree may mean that either the tree or heads.db is corrupt.
				// Check the tree again to find out which, because the remedies differ.
				if tree := s.readAgain(ctx, v); len(tree) > 0 {
					found = tree
				}
			}
			return done, scrubHeads * historyBytes, err
		},
		ledger, // check the ledger entries added during this pass
		// Read the remainder without pausing, so that the final comparison uses the same view.
		func(v *log.View) (bool, int, error) {
			for {
				done, _, err := w.LedgerStep(v, scrubBytes)
				if err != nil || ctx.Err() != nil {
					return false, 0, errors.Join(err, ctx.Err())
				}
				if done {
					return true, 0, w.End(v)
				}
			}
		},
	} {
		for done := false; !done; {
			proceed := false
			if done, proceed = step(fn); !proceed {
				return false
			}
		}
	}
	return true
}

// readAgain verifies the ledger and tree without pausing and returns the findings.
func (s *Scrubber) readAgain(ctx context.Context, v *log.View) (found []datadir.Damage) {
	w := datadir.NewWalk(s.cfg.ID, s.cfg.Origin, s.cfg.Ledger, func(d datadir.Damage) { found = append(found, d) })
	w.Cases.Dir = s.cfg.Dir
	defer w.Cases.Close()
	for done := false; !done && ctx.Err() == nil; {
		var err error
		if done, _, err = w.LedgerStep(v, scrubBytes); err != nil {
			break
		}
	}
	return found
}

// assess handles the corruption found, and reports whether the node can continue. Unreadable ledger entries are
// queued for repair; anything else stops the node. The caller holds s.damage.inspecting.
func (s *Scrubber) assess(ctx context.Context, found []datadir.Damage) bool {
	var fatal []datadir.Damage
	for _, d := range found {
		s.cfg.Metrics.DamageFound.WithLabelValues(d.File).Inc()
		if d.File == datadir.LedgerFile && d.Entry > 0 && s.unreadable(d.Entry) {
			if s.damage.add(d) {
				s.cfg.Log.Error("corruption found on disk", "damage", d.String())
			}
			continue
		}
		s.cfg.Log.Error("corruption found on disk", "damage", d.String())
		fatal = append(fatal, d)
	}
	if len(fatal) > 0 {
		if err := datadir.MarkDamaged(s.cfg.Dir, fatal); err != nil {
			s.cfg.Log.Error("cannot save corruption marker", "err", err)
		}
		s.cfg.Life.Fail(fatal[0].Fault())
		return false
	}
	s.repairAll(ctx)
	return true
}

// unreadable reports whether a stored entry is corrupt. Unlike Store.Entry, it does not trigger Suspect.
func (s *Scrubber) unreadable(entry uint64) bool {
	stored, _, err := s.cfg.Ledger.Salvage(entry)
	if err == nil {
		_, err = store.Parse(entry, stored)
	}
	return err != nil
}
