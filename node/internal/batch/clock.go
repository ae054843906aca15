package batch

import (
	"context"
	"fmt"
	"sort"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
)

// Limits and intervals of the clock check.
const (
	maxLeaderSkew = 2 * time.Minute

	clockEvery   = time.Minute
	clockTimeout = 2 * time.Second // time allowed for peers to respond
)

// ClockChecker compares this node's clock with its peers' clocks. It is safe for concurrent use.
type ClockChecker struct {
	offsets func(ctx context.Context) []time.Duration // returns how far ahead each responding peer's clock is
	onSkew  func(error)                               // called after each failed check
	spawn   func(func()) bool
	now     func() time.Time // this node's clock

	mu         sync.Mutex
	inProgress chan struct{} // closed when the running check ends; nil if none is running
	term       uint64        // term of the latest check
	checked    time.Time     // monotonic start time of the latest check
	wall       time.Time     // this node's wall clock at the start of the latest check
	err        error         // result of the latest check
}

// NewClockChecker returns a checker for the given clock. offsets queries the peers, onSkew is called after
// each failed check, and spawn starts a goroutine.
func NewClockChecker(now func() time.Time, offsets func(context.Context) []time.Duration, onSkew func(error), spawn func(func()) bool) *ClockChecker {
	return &ClockChecker{now: now, offsets: offsets, onSkew: onSkew, spawn: spawn}
}

// jumped reports whether the clock has jumped since the latest check. The caller holds mu.
func (c *ClockChecker) jumped() bool {
	return (c.now().Round(0).Sub(c.wall) - time.Since(c.checked)).Abs() > maxLeaderSkew
}

// Check returns an error if the leader's clock is too far from the median of all nodes' clocks. The leader must then
// not propose batches. Check waits for the peers before the first batch of a term and after a clock jump. Otherwise
// it queries them in the background every minute, so that an unreachable peer does not delay writes.
func (c *ClockChecker) Check(ctx context.Context, term uint64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.checked.IsZero() || c.term != term || c.jumped() {
		inProgress := c.begin(term)
		c.mu.Unlock()
		select {
		case <-inProgress:
		case <-ctx.Done():
			c.mu.Lock()
			return api.ErrNoLeader
		}
		c.mu.Lock()
	}
	if time.Since(c.checked) >= clockEvery {
		c.begin(term)
	}
	return c.err
}

// begin starts a check unless one is running. The caller holds mu.
func (c *ClockChecker) begin(term uint64) <-chan struct{} {
	if c.inProgress != nil {
		return c.inProgress
	}
	inProgress := make(chan struct{})
	c.inProgress = inProgress
	c.spawn(func() {
		ctx, cancel := context.WithTimeout(context.Background(), clockTimeout)
		defer cancel()
		started, wall := time.Now(), c.now().Round(0)
		err := CompareClocks(c.offsets(ctx))
		if err != nil {
			c.onSkew(err)
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.term, c.checked, c.wall, c.err, c.inProgress = term, started, wall, err, nil
		close(inProgress)
	})
	return inProgress
}

// CompareClocks returns an error if the local clock is too far from the median, given the offsets of the peers' clocks.
func CompareClocks(others []time.Duration) error {
	all := append([]time.Duration{0}, others...)
	sort.Slice(all, func(i, j int) bool { return all[i] < all[j] })
	skew := all[len(all)/2]
	if len(all)%2 == 0 {
		skew = (all[len(all)/2-1] + all[len(all)/2]) / 2
	}
	if skew <= maxLeaderSkew && skew >= -maxLeaderSkew {
		return nil
	}
	return fault.New("clock", "", fmt.Sprintf("the leader's clock is %s off the nodes' median", skew.Round(time.Second).Abs())).
		WithHint("the record was not stored; retry after the leader's operator has corrected the clock")
}
