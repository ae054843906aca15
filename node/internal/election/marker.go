package election

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/setback"
)

// BeginTerm records a term in the marker. Raft calls it after storing the term and before voting in it.
func (g *Guard) BeginTerm(term uint64) {
	g.cfg.OnTerm()
	g.raiseMark(setback.Mark{Term: term})
}

// raiseMark advances the progress marker and writes it if it changed.
func (g *Guard) raiseMark(to setback.Mark) {
	g.mu.Lock()
	before := g.mark
	g.mark = before.Raise(to)
	changed := g.mark != before
	g.mu.Unlock()
	if changed {
		g.writeMark()
	}
}

// writeMark writes the progress marker. A failure is not fatal, because the key directory may be read-only.
func (g *Guard) writeMark() {
	g.writing.Lock()
	defer g.writing.Unlock()
	g.mu.Lock()
	mark := g.mark
	g.mu.Unlock()
	if err := durable.WriteFile(g.cfg.MarkPath, mark.Text(g.cfg.Origin), 0o600); err != nil {
		g.cfg.Log.Warn("cannot save progress marker", "err", err)
	}
}

// MarkApplied records the latest applied entry in the marker.
func (g *Guard) MarkApplied() {
	index, term := g.cfg.Applied()
	g.raiseMark(setback.Mark{Reached: setback.Place{Term: term, Index: index}})
}

// Run updates the progress marker until ctx ends. It also signals Woken when the wall clock jumps, because the
// machine may have been suspended or restored from a memory snapshot.
func (g *Guard) Run(ctx context.Context) {
	mark, check := lifecycle.NewTicker(markEvery), lifecycle.NewTicker(time.Second)
	defer mark.Stop()
	defer check.Stop()
	begun, wall := time.Now(), g.cfg.Wall()
	for {
		select {
		case <-ctx.Done():
			return
		case <-mark.C:
			g.MarkApplied()
		case <-check.C:
			now := g.cfg.Wall()
			jump := now.Sub(wall) - time.Since(begun)
			if jump.Abs() < suspendThreshold {
				continue
			}
			begun, wall = time.Now(), now
			g.cfg.Log.Warn("system clock jumped; checking log progress with peers", "by", jump.Round(time.Second))
			select {
			case g.woken <- struct{}{}:
			default:
			}
		}
	}
}
