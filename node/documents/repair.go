package documents

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// Run maintains the copies until ctx ends. It runs a repair pass every hour, shortly after a peer goes down or comes
// back, and immediately when a peer reports the loss of its data. It also verifies all local documents once in each
// period given by pace. A pace of 0 disables verification.
func (c *Copies) Run(ctx context.Context, pace time.Duration) {
	var background sync.WaitGroup
	defer background.Wait()
	background.Go(func() { c.runDrain(ctx) })
	background.Go(func() { c.reportLosses(ctx) })
	if pace > 0 && c.cfg.NoKey == nil {
		background.Go(func() { c.scrub(ctx, pace) })
	}
	tick := lifecycle.NewTicker(pollInterval)
	defer tick.Stop()
	var up []string
	delay := cmp.Or(c.Settle, settle)
	due := time.Now().Add(delay)
	var rested time.Time // a reported loss starts no pass before this time, so that a peer cannot keep the node busy
	// A scheduled repair can be brought forward but never postponed. Otherwise a peer that keeps restarting would
	// prevent all repairs.
	repairWithin := func(d time.Duration) {
		if time.Until(due) > d {
			due = time.Now().Add(d)
		}
	}
	for {
		select {
		case <-ctx.Done():
			return
		case n := <-c.lost:
			if d, _, err := c.Find(n); err == nil {
				if _, err := c.ensure(ctx, d); err != nil {
					repairWithin(delay)
				}
			}
			continue
		case <-c.emptied:
			repairWithin(min(time.Until(rested), delay))
		case <-tick.C:
		}
		_, peers := c.Nodes()
		var now []string
		for _, p := range peers {
			if p.Up {
				now = append(now, p.ID)
			}
		}
		slices.Sort(now)
		if !slices.Equal(now, up) {
			up = now
			repairWithin(delay)
		}
		if begun := time.Now(); !begun.Before(due) {
			due = begun.Add(3 * delay) // retry soon unless the pass succeeds
			if c.repair(ctx) {
				due = due.Add(time.Hour)
			}
			rested = time.Now().Add(max(time.Since(begun), pollInterval))
		}
	}
}

// reportLosses delivers the requests of ReportLoss until ctx ends.
func (c *Copies) reportLosses(ctx context.Context) {
	var informed map[string]bool // peers that have received the latest report
	var retry <-chan time.Time   // nil while no report is outstanding
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.unreported:
			informed = map[string]bool{}
		case <-retry:
		}
		retry = nil
		_, peers := c.Nodes()
		peers = slices.DeleteFunc(peers, func(p Peer) bool { return informed[p.ID] })
		errs := make([]error, len(peers))
		attempt, cancel := context.WithTimeout(ctx, reportTimeout)
		var sending sync.WaitGroup
		for i, p := range peers {
			sending.Go(func() { _, errs[i] = p.Client.Held(attempt, &client.HeldRequest{Lost: true}) })
		}
		sending.Wait()
		cancel()
		for i, p := range peers {
			informed[p.ID] = errs[i] == nil || fault.Code(errs[i]) == "not_found" // a version without documents
			if !informed[p.ID] {
				retry = time.After(pollInterval)
			}
		}
	}
}

// repair replicates local documents that have too few copies, and asks peers to replace local copies that are
// unreadable. It reports whether every document has enough copies.
func (c *Copies) repair(ctx context.Context) bool {
	names, err := c.Names()
	if err != nil {
		c.Log.Error("cannot list documents", "err", err)
		return false
	}
	single, unreadable := 0, 0
	for batch := range slices.Chunk(names, heldBatch) {
		var lost []Name
		for i, holders := range c.Where(ctx, batch...) {
			if ctx.Err() != nil {
				return false
			}
			d, err := c.unlessErased(batch[i])
			switch {
			case fault.Code(err) == "no_head": // the node has just started
				return false
			case err != nil:
			case c.Has(d.Name):
				if _, err := c.replicate(ctx, d, append(holders, c.ID)); err != nil {
					single++
				}
			default:
				if members, _ := c.coverage(holders); len(members) < wantedCopies {
					lost = append(lost, d.Name)
				}
			}
		}
		if len(lost) > 0 {
			unreadable += len(lost)
			c.ask(ctx, client.HeldRequest{Lost: true}, lost)
		}
	}
	var warnings []error
	if single > 0 {
		c.Log.Warn("documents have only one copy", "documents", single)
		warnings = append(warnings, fault.New("one_copy", "", fmt.Sprintf("documents with no second copy: %d", single)).
			WithHint("start the nodes that are down, and check their disk space and --document-share"))
	}
	if unreadable > 0 {
		c.Log.Warn("unreadable documents await replacement", "documents", unreadable)
		warnings = append(warnings, fault.New("document_damaged", "", fmt.Sprintf("unreadable documents: %d", unreadable)).
			WithHint("peers replace them automatically; if the warning persists, restore this node's documents key"))
	}
	c.warnings.Store(&warnings)
	return len(warnings) == 0
}

// Warnings returns the problems with this node's documents that an operator should know about.
func (c *Copies) Warnings() (warnings []error) {
	if c.cfg.NoKey != nil {
		warnings = append(warnings, c.cfg.NoKey)
	}
	if latest := c.warnings.Load(); latest != nil {
		warnings = append(warnings, *latest...)
	}
	return warnings
}

// unlessErased looks up a document. If the log has ordered its erasure, unlessErased deletes the local copy.
func (c *Copies) unlessErased(n Name) (*Document, error) {
	d, _, err := c.Find(n)
	if fault.Code(err) == "document_erased" {
		if err := c.Erase(n); err != nil {
			c.Log.Warn("cannot delete an erased document or confirm its deletion", "err", err)
		}
	}
	return d, err
}

// scrub verifies all documents continuously, spreading each pass over the given duration.
func (c *Copies) scrub(ctx context.Context, pace time.Duration) {
	for {
		names, err := c.Names()
		if err != nil {
			c.Log.Error("cannot list documents", "err", err)
		}
		timer := time.NewTicker(max(pace/time.Duration(len(names)+1), time.Millisecond))
		for _, n := range append(names, Name{}) {
			if d, err := c.unlessErased(n); err == nil && n.Leaf != "" {
				if f, err := c.Whole(ctx, d); err == nil {
					f.Close()
				} else if !errors.Is(err, fs.ErrNotExist) && fault.Code(err) != "document_damaged" {
					c.Log.Error("cannot read document", "record", d.Leaf, "document", d.Sum, "err", err)
				}
			}
			select {
			case <-ctx.Done():
				timer.Stop()
				return
			case <-timer.C:
			}
		}
		timer.Stop()
	}
}
