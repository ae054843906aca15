package cosign

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

// quorumTimeout is how long a leader waits for signatures that it has reason
// to think won't come: two rounds without them.
const quorumTimeout = 4 * time.Second

// Acknowledged waits until the quorum has signed a head that covers a size. If
// too few nodes are there to sign one, who waits is told soon, and by name,
// which are missing.
func (r *Rounds) Acknowledged(ctx context.Context, size uint64) error {
	for {
		brief, cancel := context.WithTimeout(ctx, quorumTimeout)
		err := r.exchange.WaitPublished(brief, size, client.ErrUnknown)
		cancel()
		if err == nil || ctx.Err() != nil || r.cfg.Life.Context().Err() != nil {
			return err
		}
		if err := r.quorumMissing(); err != nil {
			return err
		}
	}
}

// quorumMissing says of a leader that too few nodes sign, nil if enough do. One
// that is behind will sign in a moment.
func (r *Rounds) quorumMissing() error {
	p := r.cfg.Registry.Policy()
	missing := slices.DeleteFunc(r.cfg.Peers.Silent(), func(s client.Silence) bool { return s.Error.Code == "behind" })
	if p.Of()-len(missing) >= p.Quorum() {
		return nil
	}
	return fault.New("unknown", "", fmt.Sprintf("not acknowledged: there is no quorum, for %d of %d nodes must sign%s", p.Quorum(), p.Of(), DescribeSilent(missing))).
		WithHint("start the nodes that are down; then send the same bytes again: that is always safe, and tells")
}

// DescribeSilent names those who do not cosign.
func DescribeSilent(silent []client.Silence) string {
	var names []string
	for _, s := range silent {
		names = append(names, s.Node+" ("+s.Error.Code+")")
	}
	if len(names) == 0 {
		return ""
	}
	return "; none from " + strings.Join(names, ", ")
}

// headWait is since when the published head stands still though the tree has
// outgrown it.
type headWait struct {
	mu        sync.Mutex
	published uint64
	since     time.Time // monotonic; zero while all is published
}

// QuorumWait is for how long the published head has stood still though the tree
// has outgrown it.
func (r *Rounds) QuorumWait() time.Duration {
	newest, published, _ := r.cfg.Heads.State()
	s := &r.headWait
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case newest <= published:
		s.since = time.Time{}
		return 0
	case s.since.IsZero() || s.published != published:
		s.since, s.published = time.Now(), published
	}
	return time.Since(s.since)
}
