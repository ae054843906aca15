package election

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/node/setback"
)

// BeginTerm records a term in the marker. Raft calls it after storing the term and before voting in it.
func (g *Guard) BeginTerm(term uint64) {
	g.cfg.OnTerm()
	g.raiseMark(setback.Mark{Term: term})
}

// raiseMark writes how far this node has come, if that is further than before.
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

// writeMark puts the mark on disk. Keys may come from a read-only mount; the node
// runs all the same.
func (g *Guard) writeMark() {
	g.writing.Lock()
	defer g.writing.Unlock()
	g.mu.Lock()
	mark := g.mark
	g.mu.Unlock()
	if err := durable.WriteFile(g.cfg.MarkPath, mark.Text(g.cfg.Origin), 0o600); err != nil {
		g.cfg.Log.Warn("could not mark how far this node has come", "err", err)
	}
}

// MarkApplied records the latest applied entry in the marker.
func (g *Guard) MarkApplied() {
	index, term := g.cfg.Applied()
	g.raiseMark(setback.Mark{Reached: setback.Place{Term: term, Index: index}})
}

// Run raises the mark while the ledger grows, and takes a wall clock that
// jumps for a machine that was asleep, or was put back to a picture of its memory:
// it then begins as after a start.
func (g *Guard) Run(ctx context.Context) {
	mark, check := time.NewTicker(markEvery), time.NewTicker(time.Second)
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
			g.cfg.Log.Warn("the machine's clock has jumped, as after a sleep: this node asks the others how far the log is", "by", jump.Round(time.Second))
			select {
			case g.woken <- struct{}{}:
			default:
			}
		}
	}
}
