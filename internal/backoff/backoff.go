package backoff

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"
)

// MaxRetryAfter limits the pause that a service can request, so that one wrong header cannot disable it permanently.
const MaxRetryAfter = 24 * time.Hour

// Policy is a schedule of pauses.
type Policy struct {
	First time.Duration // pause after the first failure
	Max   time.Duration // longest pause, before jitter
}

// Pause returns the time to wait after a number of consecutive failures, of which err is the latest.
func (p Policy) Pause(failures int, err error) time.Duration {
	pause := p.First
	for ; failures > 1 && pause < p.Max; failures-- {
		pause = min(2*pause, p.Max)
	}
	return Extend(pause, err)
}

// Extend adds up to a quarter to a pause, and lengthens it further if err carries a Retry-After.
func Extend(pause time.Duration, err error) time.Duration {
	pause += rand.N(pause/4 + 1)
	if throttled, ok := errors.AsType[*throttledError](err); ok {
		return max(pause, throttled.retryAfter)
	}
	return pause
}

type throttledError struct {
	error
	retryAfter time.Duration
}

func (e *throttledError) Unwrap() error { return e.error }

// WithRetryAfter attaches a response's Retry-After header to the error that the response caused. It returns err
// unchanged if the header is absent or malformed.
func WithRetryAfter(err error, header http.Header, now time.Time) error {
	value := header.Get("Retry-After")
	var wait time.Duration
	if seconds, invalid := strconv.ParseUint(value, 10, 32); invalid == nil || errors.Is(invalid, strconv.ErrRange) {
		wait = time.Duration(seconds) * time.Second
	} else if date, invalid := http.ParseTime(value); invalid == nil {
		wait = date.Sub(now)
	}
	if err == nil || wait <= 0 {
		return err
	}
	return &throttledError{err, min(wait, MaxRetryAfter)}
}
