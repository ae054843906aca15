package peers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// DefaultPollEvery is the default interval between two rounds of status requests.
const DefaultPollEvery = 5 * time.Second

// Status is the result of the latest poll of a peer.
type Status struct {
	Err         error          // reason why the latest poll failed, or nil
	Report      *client.Status // latest successful response, or nil
	LastSeen    time.Time      // local time of the latest successful response
	ClockOffset time.Duration  // how far the peer's clock was ahead
	Lag         uint64         // number of leaves by which the peer was behind this node

	polledAt   time.Time // end of the poll, on the monotonic clock
	leaderTerm uint64    // Raft term at the start of the poll if the peer was the leader, otherwise 0
}

// Run polls the peers until ctx ends.
func (t *Tracker) Run(ctx context.Context) {
	begun := time.Now()
	var notified time.Time // latest call of AfterPoll
	for {
		t.pollDue(ctx)
		if time.Since(notified) >= t.cfg.PollEvery {
			t.cfg.AfterPoll(ctx)
			notified = time.Now()
		}
		pause := t.cfg.PollEvery
		if time.Since(begun) < 2*DefaultPollEvery {
			// Poll again soon, because the peers may still be starting.
			pause = min(pause, DefaultPollEvery/10)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

func (t *Tracker) pollDue(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, DefaultPollEvery) // not cfg.PollEvery, which may be too short
	defer cancel()
	var wg sync.WaitGroup
	seen := map[string]bool{}
	due := duePeers(t.IDs(), t.cfg.Raft.Leader(), t.Statuses())
	for _, p := range t.Links() {
		seen[p.ID] = true
		if slices.Contains(due, p.ID) {
			wg.Go(func() { t.poll(ctx, p) })
		}
	}
	wg.Wait()
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, p := range t.byID {
		if !seen[id] { // the peer was removed
			p.polled, p.status = false, Status{}
		}
	}
}

func (t *Tracker) poll(ctx context.Context, p *Link) {
	size, published, _ := t.cfg.Heads.State()
	leaderTerm := t.cfg.Raft.Term()
	if t.cfg.Raft.Leader() != p.ID {
		leaderTerm = 0
	}
	ahead, err := p.Client.Ahead(ctx, t.cfg.Now)
	var st *client.Status
	if err == nil {
		st, err = p.briefStatus(ctx)
	}
	if err == nil && st.Published > published {
		st.Published = t.verifiedSize(ctx, p)
	}
	if t.cfg.Life.Context().Err() != nil {
		return // errors during shutdown are not the peer's fault
	}
	if err == nil && st.TreeSize >= published && t.cfg.Raft.Leads() && t.wasUnavailable(p.ID) {
		t.cfg.OnReturn()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	known := t.get(p.ID)
	s := known.status
	switch {
	case err != nil && s.Err == nil:
		t.cfg.Log.Warn("peer is not responding", "peer", p.ID, "err", err)
	case err == nil && s.Err != nil:
		t.cfg.Log.Info("peer is responding again", "peer", p.ID)
	}
	s.Err = err
	if err == nil {
		s = Status{LastSeen: t.cfg.Now(), Report: st, ClockOffset: ahead, Lag: size - min(size, st.TreeSize)}
	}
	s.leaderTerm, s.polledAt = leaderTerm, time.Now()
	known.status, known.polled = s, true
}

// briefStatus requests a status that omits the peer's healthy peers, so that its size does not depend on the size of the
// cluster. Earlier versions ignore the parameter and list all their peers.
func (p *Link) briefStatus(ctx context.Context) (*client.Status, error) {
	data, err := p.Client.Get(ctx, "/v1/status?peers=unreachable")
	if err != nil {
		return nil, err
	}
	return client.ParseStatus(data)
}

// verifiedSize returns the size of a peer's published checkpoint if a quorum signed it, and 0 otherwise. This
// prevents a dishonest peer from making this node appear to lag.
func (t *Tracker) verifiedSize(ctx context.Context, p *Link) uint64 {
	note, err := p.Client.Get(ctx, "/checkpoint")
	if err != nil {
		return 0
	}
	h, err := t.cfg.Registry.Policy().Check(note, t.cfg.Now())
	if err != nil {
		return 0
	}
	return h.Size
}

// Status returns the latest poll result for a peer, and whether the peer has been polled.
func (t *Tracker) Status(id string) (Status, bool) {
	s, ok := t.Statuses()[id]
	return s, ok
}

// Statuses returns the latest poll results by peer ID.
func (t *Tracker) Statuses() map[string]Status {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := map[string]Status{}
	for id, p := range t.byID {
		if p.polled {
			all[id] = p.status
		}
	}
	return all
}

// Furthest returns the largest checkpoint size among the responding peers, and the ID of the peer that published it.
func (t *Tracker) Furthest() (size uint64, id string) {
	for peer, s := range t.Statuses() {
		if s.Err == nil && (s.Report.Published > size || s.Report.Published == size && peer < id) {
			size, id = s.Report.Published, peer
		}
	}
	return size, id
}

// ClockOffsets returns how far each responding peer's clock was ahead at the latest poll.
func (t *Tracker) ClockOffsets() (ahead []time.Duration) {
	for _, s := range t.Statuses() {
		if s.Err == nil {
			ahead = append(ahead, s.ClockOffset)
		}
	}
	return ahead
}

// CountUnableToReach counts the responding peers that report the given node as unreachable.
func (t *Tracker) CountUnableToReach(id string) (count int) {
	for _, s := range t.Statuses() {
		if s.cannotReach(id) {
			count++
		}
	}
	return count
}

// Sighting returns a peer's latest poll result in the format of the status API, or nil.
func (t *Tracker) Sighting(id string) *client.Sighting {
	s, ok := t.Status(id)
	if !ok {
		return nil
	}
	out := &client.Sighting{Behind: s.Lag, Ahead: s.ClockOffset.Round(time.Millisecond).Seconds()}
	if !s.LastSeen.IsZero() {
		out.Seen = record.FormatUTC(s.LastSeen)
	}
	if s.Err != nil {
		body := api.ErrorBody(s.Err)
		if body.Code == "internal" {
			body = api.ErrorBody(fault.New("unreachable", "", "no response").Because(s.Err))
		}
		out.Error = &body
	}
	if st := s.Report; st != nil {
		out.TreeSize, out.Version, out.Supports, out.Ready = st.TreeSize, st.Version, st.Supports,
			s.Err == nil && len(st.NotReady) == 0
	}
	return out
}

// DiskShortage returns an error on the leader if so many peers are short of disk space that new records could not
// reach a majority or a quorum.
func (t *Tracker) DiskShortage() *fault.Error {
	if !t.cfg.Raft.Leads() {
		return nil
	}
	var short []string
	able := map[string]bool{t.cfg.ID: true} // nodes that can store and cosign
	for _, id := range t.IDs() {
		switch s, ok := t.Status(id); {
		case !ok || s.Err != nil:
		case s.Report.Disk.Short:
			short = append(short, id)
		default:
			able[id] = true
		}
	}
	if len(short) == 0 {
		return nil // other readiness checks report nodes that are down
	}
	voters, ableVoters := 0, 0
	for _, srv := range t.cfg.Raft.Servers() {
		if srv.Suffrage == raft.Voter {
			voters++
			if able[string(srv.ID)] {
				ableVoters++
			}
		}
	}
	if ableVoters > voters/2 && len(able) >= t.cfg.Registry.Policy().Quorum() {
		return nil
	}
	return fault.New("disk_full", "",
		fmt.Sprintf("too few nodes have enough disk space; nearly full: %s", strings.Join(short, ", "))).
		WithHint("free space on those nodes; the cluster then resumes automatically")
}

// PollInterval returns the time between two rounds of polls.
func (t *Tracker) PollInterval() time.Duration { return t.cfg.PollEvery }
