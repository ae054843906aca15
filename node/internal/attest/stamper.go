package attest

import (
	"context"
	"crypto/rand"
	"math/big"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/stamp"
)

// stampRetry is the longest pause after a failed request to an authority.
const stampRetry = time.Minute

// stamper has the published checkpoint timestamped while this node is the leader. Only Attester.Run calls it.
type stamper struct {
	cfg       Config
	remote    *remote
	archive   *archive
	schedules map[string]*schedule // by the authority's line in the policy
}

type schedule struct {
	busy atomic.Bool // a request is in progress, and its goroutine owns next
	next time.Time   // earliest time of the next request
}

// tick contacts each authority that is due. The requests are concurrent, so that a dead authority delays no other.
func (s *stamper) tick(listed *parties) {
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
			s.remote.report(kindAuthority, authority.Name, err)
			pause := authority.Interval
			if err != nil {
				pause = min(pause, stampRetry)
			}
			plan.next = time.Now().Add(pause)
		})
	}
	s.remote.retain(kindAuthority, active)
}

// stamp obtains, verifies and stores a timestamp for the checkpoint of the given size.
func (s *stamper) stamp(authority stamp.Authority, size uint64) error {
	text, _, err := s.archive.checkpointText(size)
	if err != nil {
		return err
	}
	nonce, err := rand.Int(rand.Reader, big.NewInt(1<<62))
	if err != nil {
		return err
	}
	request, err := rfc3161.Request(text, nonce)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(s.cfg.Life.Context(), callTimeout)
	defer cancel()
	status, response, err := s.remote.post(ctx, authority.URL, rfc3161.RequestType, request, rfc3161.MaxResponse)
	if err != nil {
		return err
	}
	if status != http.StatusOK {
		return unexpectedStatus(status)
	}
	token, err := rfc3161.TokenOf(response)
	if err != nil {
		return err
	}
	statement, err := s.archive.check(authority, size, token)
	if err != nil {
		return err
	}
	if statement.Nonce == nil || statement.Nonce.Cmp(nonce) != 0 {
		return fault.New("timestamp_bad", "", "the token was issued for another request")
	}
	return s.archive.put(authority, timestamp{Entry{size, statement.Time.UnixMilli()}, token})
}
