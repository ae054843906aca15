package fair

import (
	"fmt"
	"math"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/milepost-log/milepost/certs/fault"
)

// Rates limits each caller's request rate. Check it before reading a request body or verifying a signature.
type Rates struct {
	perSecond float64 // negative means unlimited
	now       func() time.Time

	mu      sync.Mutex
	buckets map[string]*bucket // keyed by caller name
	swept   time.Time          // when idle callers were last evicted
}

func NewRates(perSecond float64, now func() time.Time) *Rates {
	return &Rates{perSecond: perSecond, now: now, buckets: map[string]*bucket{}}
}

// bucket holds a caller's two token balances: one for all requests and one for rejected requests. An empty balance
// refills completely in burst seconds.
type bucket struct {
	at                time.Time // time of the latest use
	requests, refused *rate.Limiter
	lastLogged        time.Time // when throttling of this caller was last logged
}

const (
	burst            = 2      // a full bucket holds this many seconds' worth of tokens
	anonymousDivisor = 10     // divides the member rate to give the rate for an anonymous caller
	refusedDivisor   = 10     // divides a caller's rate to give its limit on rejected requests
	Forwarders       = 4      // multiplies the member rate to give a node's limit on forwarded requests
	maxBuckets       = 10_000 // maximum number of callers tracked separately

	logInterval = time.Minute // minimum interval between throttling messages per caller

	StrictCosts = 10 // an anonymous linearisable read counts as this many rejected requests
)

// of returns the caller's bucket, creating it if necessary. r.mu must be held.
func (r *Rates) of(caller string, anonymous bool) *bucket {
	now := r.now()
	b := r.buckets[caller]
	if b == nil {
		if len(r.buckets) >= maxBuckets && now.Sub(r.swept) > time.Second {
			r.swept = now
			for k, b := range r.buckets {
				if now.Sub(b.at) > burst*time.Second {
					delete(r.buckets, k) // a full bucket need not be stored
				}
			}
		}
		if len(r.buckets) >= maxBuckets {
			caller = "" // the map is full, so all further callers share one bucket
		}
		if b = r.buckets[caller]; b == nil {
			each := r.perSecond
			if anonymous {
				each /= anonymousDivisor
			}
			b = &bucket{at: now, requests: newLimiter(each), refused: newLimiter(each / refusedDivisor)}
			r.buckets[caller] = b
		}
	}
	if now.Before(b.at) { // the clock was set back, so refill from the new time
		b.requests.ReserveN(now, 0)
		b.refused.ReserveN(now, 0)
	}
	b.at = now
	return b
}

func newLimiter(perSecond float64) *rate.Limiter {
	return rate.NewLimiter(rate.Limit(perSecond), max(1, int(perSecond*burst)))
}

// secondsUntil returns the time until a limiter holds the given number of tokens. It is at most 0 if it already does.
func secondsUntil(l *rate.Limiter, tokens float64, now time.Time) float64 {
	return (tokens - l.TokensAt(now)) / float64(l.Limit())
}

// Take charges a caller for one request. It returns a *TooFast if the caller is over its limit.
func (r *Rates) Take(caller string, anonymous bool) error {
	if r.perSecond < 0 {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.of(caller, anonymous)
	wait := max(secondsUntil(b.requests, 1, b.at), secondsUntil(b.refused, 0, b.at))
	if wait > 0 {
		shouldLog := b.at.Sub(b.lastLogged) >= logInterval
		if shouldLog {
			b.lastLogged = b.at
		}
		return &TooFast{math.Ceil(wait), shouldLog}
	}
	b.requests.ReserveN(b.at, 1)
	return nil
}

// Refuse charges a caller for n requests or records that have been rejected.
func (r *Rates) Refuse(caller string, anonymous bool, n int) {
	if r.perSecond < 0 || n == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.of(caller, anonymous)
	// Reservations may overdraw the balance, but each is limited to the burst size.
	for ; n > 0; n -= b.refused.Burst() {
		b.refused.ReserveN(b.at, min(n, b.refused.Burst()))
	}
}

// TooFast is the error for a caller that has exceeded its rate limit.
type TooFast struct {
	Seconds float64 // time to wait before retrying
	Tell    bool    // whether to log this error; true at most once a minute per caller
}

func (e *TooFast) Error() string { return e.Unwrap().Error() }

func (e *TooFast) Unwrap() error {
	return fault.New("rate_limited", "",
		fmt.Sprintf("too many requests, or too many rejected requests: wait %.0f s", e.Seconds)).
		WithHint("submit records in larger batches, and check the cause of any rejections")
}
