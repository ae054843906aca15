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

// quorumTimeout is how long a request waits before checking whether a quorum is still possible.
const quorumTimeout = 4 * time.Second

// Acknowledged waits until a checkpoint of at least the given size is published. If too few nodes are cosigning, it
// fails early and names the missing ones.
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

// quorumMissing returns an error if this node is the leader and too few nodes are cosigning to form a quorum. A node
// that is merely catching up is counted as cosigning.
func (r *Rounds) quorumMissing() error {
	p := r.cfg.Registry.Policy()
	missing := slices.DeleteFunc(r.cfg.Peers.Silent(), func(s client.Silence) bool { return s.Error.Code == "behind" })
	if p.Of()-len(missing) >= p.Quorum() {
		return nil
	}
	return fault.New("unknown", "", fmt.Sprintf("not acknowledged: there is no quorum; %d of %d nodes must sign%s",
		p.Quorum(), p.Of(), DescribeSilent(missing))).
		WithHint("start the nodes that are down, then resubmit the same records, which is safe and reports their status")
}

// DescribeSilent formats the nodes that are not cosigning as a suffix for an error message.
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

// headWait tracks how long the published checkpoint has been stuck behind the tree.
type headWait struct {
	mu        sync.Mutex
	published uint64
	since     time.Time // when the lag was first seen; zero while the published checkpoint covers the whole tree
}

// QuorumWait returns how long the published checkpoint has been stuck behind the tree. The time is measured from the
// first call that saw the checkpoint lagging, so QuorumWait must be called regularly.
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
