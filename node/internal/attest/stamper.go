package attest

import (
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/internal/backoff"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/stamp"
)

// stampRetry is the longest pause after the first failed request to an authority.
const stampRetry = time.Minute

// stamper has the published checkpoint timestamped while this node is the leader. Only RunTimestamps calls it.
type stamper struct {
	cfg       Config
	client    *parties.Client
	health    *health
	archive   *archive
	schedules map[string]*schedule // by the authority's line in the policy
}

type schedule struct {
	busy     atomic.Bool // a request is in progress, and its goroutine owns the other fields
	failures int         // consecutive
	next     time.Time   // earliest time of the next request
}

// tick contacts each authority that is due. The requests are concurrent, so that a dead authority delays no other.
func (s *stamper) tick(listed *roster) {
	var active []string
	for _, authority := range listed.authorities {
		if authority.URL == "" || !s.cfg.Leads() {
			continue
		}
		active = append(active, authority.Name)
		plan := s.schedules[authority.String()]
		if plan == nil {
			plan = &schedule{}
			s.schedules[authority.String()] = plan
		}
		if plan.busy.Load() || time.Now().Before(plan.next) {
			continue
		}
		_, published, _ := s.cfg.Heads.State()
		if known, _ := s.archive.first(authority, published); known != nil || published == 0 {
			continue // the log has not grown; an unreadable archive is reported when the new timestamp is stored
		}
		plan.busy.Store(true)
		s.cfg.Life.Go(func() {
			defer plan.busy.Store(false)
			err := s.stamp(authority, published)
			s.health.report(kindAuthority, authority.Name, err)
			pause := authority.Interval
			if plan.failures++; err == nil {
				plan.failures = 0
			} else {
				pause = backoff.Policy{First: min(pause, stampRetry), Max: maxPause}.Pause(plan.failures, err)
			}
			plan.next = time.Now().Add(pause)
		})
	}
	s.health.retain(kindAuthority, active)
}

// stamp obtains, verifies and stores a timestamp for the checkpoint of the given size.
func (s *stamper) stamp(authority stamp.Authority, size uint64) error {
	text, _, err := s.archive.checkpointText(size)
	if err != nil {
		return err
	}
	token, at, err := s.client.Timestamp(s.cfg.Life.Context(), authority.URL, text, func(token []byte) (rfc3161.Statement, error) {
		return s.archive.check(authority, size, token)
	})
	if err != nil {
		return err
	}
	return s.archive.put(authority, timestamp{Entry{size, at.UnixMilli()}, token})
}
