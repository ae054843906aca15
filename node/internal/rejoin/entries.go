package rejoin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/store"
)

const (
	chunkEntries = 64               // entries that are requested concurrently and stored in one transaction
	entryTimeout = 30 * time.Second // time allowed for one peer to send one entry
)

// temporaryError is a failure to obtain or accept an entry. Unlike a failed write, it is worth another attempt.
type temporaryError struct{ error }

func (e temporaryError) Unwrap() error { return e.error }

func isTemporary(err error) bool { return errors.As(err, new(temporaryError)) }

// sources are the peers from which a node copies entries.
type sources struct {
	peers  []*report // the peers that responded and have their data, the furthest first
	copies int       // number of peers that must send the same entry
	end    uint64    // last entry that is copied from these sources
	// leaderless is true if no leader can bring the peers level. An entry then need only come from every peer that
	// has it.
	leaderless bool
}

// sourcesFor selects the sources for the entries from next onwards. It uses the newest known policy, whatever the age
// of the entries: the nodes of an earlier policy may be gone, and their keys may have been stolen.
func (r *Rejoiner) sourcesFor(next uint64, reports []*report) (*sources, error) {
	surveys, err := r.evaluate(reports)
	if err != nil {
		return nil, err
	}
	s := surveys[len(surveys)-1]
	from := &sources{copies: s.Copies()}
	for _, p := range reports {
		if p.status != nil && !p.lost && slices.ContainsFunc(s.Peers, func(v Peer) bool { return v.ID == p.id }) {
			from.peers = append(from.peers, p)
		}
	}
	if len(from.peers) == 0 {
		return from, nil
	}
	slices.SortStableFunc(from.peers, func(a, b *report) int { return cmp.Compare(b.committed, a.committed) })
	// Copy the entries that enough peers have first, so that the exception below depends on recent voters.
	from.end = from.peers[min(from.copies, len(from.peers))-1].committed
	if from.end < next || len(from.peers) < from.copies {
		from.end = from.peers[0].committed
		from.leaderless = s.leaderless() && s.caughtUp().Confirmed()
	}
	return from, nil
}

// copyEntries stores and applies the entries that the peers had committed when they reported.
func (r *Rejoiner) copyEntries(ctx context.Context, reports []*report) error {
	applied, err := r.cfg.Applied()
	if err != nil {
		return err
	}
	for next := applied.Index + 1; ; {
		from, err := r.sourcesFor(next, reports) // again for each chunk, because entries can change the policy
		if err != nil || from.end < next {
			return err
		}
		entries, fetchErr := from.chunk(ctx, next, int(min(from.end-next+1, chunkEntries)))
		if err := r.install(entries); fault.Code(err) == "clock" {
			return temporaryError{err} // the ledger accepts the entries once this node's clock has caught up
		} else if err != nil {
			return err
		}
		if fetchErr != nil {
			return temporaryError{fetchErr}
		}
		next += uint64(len(entries))
		r.setWaiting(waitingFor(fmt.Sprintf("it has copied %d of %d ledger entries", next-1, from.end), automatic))
	}
}

// install stores committed entries and applies them. As in Raft, they replace any uncommitted entries of other terms
// that an interrupted attempt has left in the ledger.
func (r *Rejoiner) install(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	}
	last, _ := r.cfg.Ledger.Last()
	missing := entries
	for ; len(missing) > 0 && missing[0].Index <= last; missing = missing[1:] {
		own, err := r.cfg.Ledger.Entry(missing[0].Index)
		if err != nil {
			return err
		}
		if !sameEntry(own, missing[0]) {
			if err := r.cfg.Ledger.DeleteRange(own.Index, last); err != nil {
				return err
			}
			break
		}
	}
	if err := r.cfg.Ledger.StoreLogs(missing); err != nil {
		return err
	}
	return r.cfg.Apply(entries[0].Index, entries[len(entries)-1].Index)
}

// chunk fetches consecutive entries. After a failure, it returns the entries before the first missing one.
func (s *sources) chunk(ctx context.Context, first uint64, count int) ([]*raft.Log, error) {
	entries, errs := make([]*raft.Log, count), make([]error, count)
	var fetching sync.WaitGroup
	for i := range entries {
		fetching.Go(func() { entries[i], errs[i] = s.entry(ctx, first+uint64(i)) })
	}
	fetching.Wait()
	if i := slices.Index(entries, nil); i >= 0 {
		return entries[:i], errs[i]
	}
	return entries, nil
}

// entry asks one peer after another for an entry, until enough of them have sent the same.
func (s *sources) entry(ctx context.Context, index uint64) (*raft.Log, error) {
	needed := s.copies
	if s.leaderless {
		holders := slices.DeleteFunc(slices.Clone(s.peers), func(p *report) bool { return p.committed < index })
		needed = min(needed, len(holders))
	}
	var received []*raft.Log
	var senders []string
	conflict := false
	for turn := range s.peers {
		p := s.peers[(index+uint64(turn))%uint64(len(s.peers))] // spreads the load
		entry, err := p.entry(ctx, index)
		if err != nil {
			continue // the next peer may have it
		}
		received, senders = append(received, entry), append(senders, p.id)
		same := 0
		for _, other := range received {
			if sameEntry(entry, other) {
				same++
			}
		}
		if same >= needed {
			return entry, nil
		}
		conflict = conflict || same < len(received)
	}
	if conflict {
		slices.Sort(senders)
		return nil, fault.New("root_mismatch", "",
			fmt.Sprintf("the copies of ledger entry %d from %s differ", index, strings.Join(senders, ", "))).
			WithHint("one of these nodes is dishonest or damaged: run `milepost audit` on each")
	}
	return nil, fault.New("behind", "", fmt.Sprintf("too few peers sent ledger entry %d: %d of %d", index, len(received), needed))
}

func (p *report) entry(ctx context.Context, index uint64) (*raft.Log, error) {
	ctx, cancel := context.WithTimeout(ctx, entryTimeout)
	defer cancel()
	stored, err := p.client.Get(ctx, "/v1/ledger/"+strconv.FormatUint(index, 10))
	if err != nil {
		return nil, err
	}
	return store.Parse(index, stored)
}

// sameEntry compares two copies of an entry. Each initial node writes the first entry from its own cluster file, so
// the addresses in that entry and their order may differ.
func sameEntry(a, b *raft.Log) bool {
	if a.Term != b.Term || a.Type != b.Type {
		return false
	}
	if a.Index == 1 && a.Type == raft.LogConfiguration {
		return maps.Equal(suffrages(a), suffrages(b))
	}
	return bytes.Equal(a.Data, b.Data)
}

func suffrages(configuration *raft.Log) map[raft.ServerID]raft.ServerSuffrage {
	all := map[raft.ServerID]raft.ServerSuffrage{}
	for _, s := range raft.DecodeConfiguration(configuration.Data).Servers {
		all[s.ID] = s.Suffrage
	}
	return all
}
