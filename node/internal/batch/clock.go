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
	maxLeaderSkew = 2 * time.Minute   // from the median
	maxPeerSkew   = 2 * maxLeaderSkew // between two clocks that are both close enough to the median

	clockEvery   = time.Minute
	clockTimeout = 2 * time.Second // time allowed for peers to respond
)

// ClockChecker compares this node's clock with its peers' clocks. It is safe for concurrent use.
type ClockChecker struct {
	offsets func(ctx context.Context) []time.Duration // returns how far ahead each responding peer's clock is
	needed  func() int                                // returns how many clocks, including this node's, must agree
	onSkew  func(error)                               // called whenever the clock is too far from the median
	spawn   func(func()) bool
	now     func() time.Time // this node's clock

	mu         sync.Mutex
	inProgress *clockQuery // nil if no check is running
	term       uint64      // term of the latest check that had a result
	checked    time.Time   // monotonic start time of the latest check
	wall       time.Time   // this node's wall clock at the start of the latest check
	err        error       // result of the latest check
}

// clockQuery is one comparison with the peers' clocks.
type clockQuery struct {
	done chan struct{} // closed when the comparison ends
	err  error         // why the comparison had no result; valid once done is closed
}

// NewClockChecker returns a checker for the given clock. offsets queries the peers, needed returns the number of clocks
// that must agree, onSkew is called whenever the clock is too far from the median, and spawn starts a goroutine.
func NewClockChecker(now func() time.Time, offsets func(context.Context) []time.Duration, needed func() int,
	onSkew func(error), spawn func(func()) bool) *ClockChecker {
	return &ClockChecker{now: now, offsets: offsets, needed: needed, onSkew: onSkew, spawn: spawn}
}

// jumped reports whether the clock has jumped since the latest check. The caller holds mu.
func (c *ClockChecker) jumped() bool {
	return (c.now().Round(0).Sub(c.wall) - time.Since(c.checked)).Abs() > maxLeaderSkew
}

// Check returns an error if the leader's clock is too far from the median of all nodes' clocks, or if too few clocks
// agree with it. The leader must then not propose batches. Check waits for the peers before the first batch of a term
// and after a clock jump. Otherwise it queries them in the background every minute, so that an unreachable peer does
// not delay writes.
func (c *ClockChecker) Check(ctx context.Context, term uint64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.checked.IsZero() || c.term != term || c.jumped() {
		query := c.begin(term)
		c.mu.Unlock()
		var err error = api.ErrNoLeader
		select {
		case <-query.done:
			err = query.err
		case <-ctx.Done():
		}
		c.mu.Lock()
		if err != nil {
			return err
		}
	}
	if age := time.Since(c.checked); age >= clockEvery || c.err != nil && age >= clockTimeout {
		c.begin(term)
	}
	return c.err
}

// begin starts a check unless one is running. The caller holds mu.
func (c *ClockChecker) begin(term uint64) *clockQuery {
	if c.inProgress != nil {
		return c.inProgress
	}
	query := &clockQuery{done: make(chan struct{})}
	c.inProgress = query
	c.spawn(func() {
		defer close(query.done)
		ctx, cancel := context.WithTimeout(context.Background(), clockTimeout)
		defer cancel()
		started, wall := time.Now(), c.now().Round(0)
		offsets := c.offsets(ctx)
		err := CompareClocks(offsets)
		if err != nil {
			c.onSkew(err)
		} else {
			query.err = requireAgreement(offsets, c.needed())
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.inProgress = nil
		if query.err == nil {
			c.term, c.checked, c.wall, c.err = term, started, wall, err
		}
	})
	return query
}

// requireAgreement fails unless enough clocks, including the local one, agree with the local clock. The median alone
// proves too little: a wrong clock is the median if no peer responds, or if it is between a correct and a worse one.
func requireAgreement(others []time.Duration, needed int) error {
	agreeing := 1
	for _, offset := range others {
		if offset.Abs() <= maxPeerSkew {
			agreeing++
		}
	}
	if agreeing >= needed {
		return nil
	}
	return fault.New(api.ErrNoLeader.Code, "",
		fmt.Sprintf("the leader cannot confirm its clock: %d nodes must agree on the time, and %d do", needed, agreeing)).
		WithHint("the record was not stored; start the nodes that are down and check their clocks, then retry")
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
