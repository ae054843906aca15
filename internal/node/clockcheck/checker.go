package clockcheck

import (
	"context"
	"fmt"
	"sort"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
)

// Bounds on clocks. A leader that is off proposes nothing; a node stores no
// entry from the future, for one batch sealed in the year 9999 would poison
// every later time.
const (
	maxLeaderSkew = 2 * time.Minute

	clockEvery   = time.Minute
	clockTimeout = 2 * time.Second // for the answers of the others
)

// Checker compares this node's time with that of the others.
type Checker struct {
	offsets func(ctx context.Context) []time.Duration // how far the others are ahead of this node, those that answered
	onSkew  func(error)                               // told of each verdict against this node
	spawn   func(func()) bool
	now     func() time.Time // this node's clock

	mu         sync.Mutex
	inProgress chan struct{} // closed when the check under way is over; nil if there is none
	term       uint64        // of the verdict
	checked    time.Time     // monotonic: when the others were asked for it
	wall       time.Time     // this node's clock then
	err        error         // the verdict
}

// New returns a checker for the clock now. offsets queries the peers, onSkew is called after each failed check, and
// spawn starts a goroutine.
func New(now func() time.Time, offsets func(context.Context) []time.Duration, onSkew func(error), spawn func(func()) bool) *Checker {
	return &Checker{now: now, offsets: offsets, onSkew: onSkew, spawn: spawn}
}

// jumped reports whether this node's clock was set since the others were asked.
// Called with mu held.
func (c *Checker) jumped() bool {
	return (c.now().Round(0).Sub(c.wall) - time.Since(c.checked)).Abs() > maxLeaderSkew
}

// Check returns nil if this node, as the leader of a term, may propose: its
// Checker was within two minutes of the median of the nodes that answered. It
// waits for their answers before the first batch of a term, and after its clock
// has jumped; later they are asked each minute beside the work, since a node that is down would
// hold everything up.
func (c *Checker) Check(ctx context.Context, term uint64) error {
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

// begin has the others asked, unless that is under way. Called with mu held.
func (c *Checker) begin(term uint64) <-chan struct{} {
	if c.inProgress != nil {
		return c.inProgress
	}
	inProgress := make(chan struct{})
	c.inProgress = inProgress
	c.spawn(func() {
		ctx, cancel := context.WithTimeout(context.Background(), clockTimeout)
		defer cancel()
		started, wall := time.Now(), c.now().Round(0)
		err := Compare(c.offsets(ctx))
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

// Compare takes how far the others are ahead of this node.
func Compare(others []time.Duration) error {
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
		WithHint("its operator must set the clock; the record was not stored, try again later")
}
