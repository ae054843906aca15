package fair

import (
	"fmt"
	"math"
	"sync"
	"time"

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
	at                time.Time
	perSecond         float64 // refill rate of request tokens
	requests, refused float64
	lastLogged        time.Time // when throttling of this caller was last logged
}

const (
	burst            = 2      // a full bucket holds this many seconds' worth of tokens
	anonymousDivisor = 10     // anonymous callers get the rate divided by this
	refusedDivisor   = 10     // rejections are limited to the rate divided by this
	Forwarders       = 4      // a node may forward this many members' worth of traffic
	maxBuckets       = 10_000 // maximum number of callers tracked separately

	logInterval = time.Minute // minimum interval between throttling messages per caller

	StrictCosts = 10 // an anonymous strict read counts as this many rejections
)

// of returns the caller's bucket, refilled to the current time. r.mu must be held.
func (r *Rates) of(caller string, anonymous bool) *bucket {
	now := r.now()
	b := r.buckets[caller]
	if b == nil {
		if len(r.buckets) >= maxBuckets && now.Sub(r.swept) > time.Second {
			r.swept = now
			for k, b := range r.buckets {
				if now.Sub(b.at) > burst*time.Second {
					delete(r.buckets, k) // the bucket has refilled completely
				}
			}
		}
		if len(r.buckets) >= maxBuckets {
			caller = "" // further callers share one bucket
		}
		if b = r.buckets[caller]; b == nil {
			each := r.perSecond
			if anonymous {
				each /= anonymousDivisor
			}
			b = &bucket{at: now, perSecond: each, requests: each * burst, refused: each / refusedDivisor * burst}
			r.buckets[caller] = b
		}
	}
	passed := max(now.Sub(b.at).Seconds(), 0)
	b.at = now
	b.requests = min(b.requests+passed*b.perSecond, b.perSecond*burst)
	b.refused = min(b.refused+passed*b.perSecond/refusedDivisor, b.perSecond/refusedDivisor*burst)
	return b
}

// Take charges a caller for one request. It returns a *TooFast if the caller is over its limit.
func (r *Rates) Take(caller string, anonymous bool) error {
	if r.perSecond < 0 {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.of(caller, anonymous)
	wait := max((1-b.requests)/b.perSecond, -b.refused/(b.perSecond/refusedDivisor))
	if wait > 0 {
		shouldLog := b.at.Sub(b.lastLogged) >= logInterval
		if shouldLog {
			b.lastLogged = b.at
		}
		return &TooFast{math.Ceil(wait), shouldLog}
	}
	b.requests--
	return nil
}

// Refuse charges a caller for n requests or records that have been rejected.
func (r *Rates) Refuse(caller string, anonymous bool, n int) {
	if r.perSecond < 0 || n == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.of(caller, anonymous).refused -= float64(n)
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
