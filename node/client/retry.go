package client

import (
	"context"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/fault/codes"
)

// Again repeats the given function until it succeeds or returns a permanent error. After 20 retries or seven
// seconds, Again returns the last error.
func Again(ctx context.Context, try func() error) error {
	for i, end := 0, time.Now().Add(7*time.Second); ; i++ {
		err := try()
		switch fault.Code(err) {
		case "no_leader", "overloaded", "rate_limited", "unknown", "behind", "no_head", "documents_pending":
			if i < 20 && time.Now().Before(end) {
				select {
				case <-time.After(250 * time.Millisecond):
					continue
				case <-ctx.Done():
				}
			}
		}
		return err
	}
}

// SubmitAgain is like Submit, but resends the same bytes after temporary errors, which is always safe. The refusal
// of a single record is returned in the response, not as an error. If one attempt has an unknown outcome and the
// last attempt fails with no_leader or unreachable, SubmitAgain returns the earlier error, because the earlier
// attempt may have succeeded.
func (c *Client) SubmitAgain(ctx context.Context, notes ...[]byte) (ans *SubmitAnswer, err error) {
	var open error
	err = Again(ctx, func() error {
		if ans, err = c.Submit(ctx, notes...); fault.Code(err) == "unknown" {
			open = err
		}
		return err
	})
	if open != nil && NotSent(err) {
		err = open
	}
	switch code := fault.Code(err); {
	case err == nil, len(notes) > 1:
		return ans, err
	case code == "internal", IsOutage(err):
		return nil, err
	default:
		return &SubmitAnswer{Records: []RecordAnswer{{Status: "refused", Error: &ErrorBody{
			Code: code, Error: err.Error(), Hint: fault.Hint(err)}}}}, nil
	}
}

// IsOutage reports whether a request failed for a reason unrelated to its records. That covers 5xx statuses and
// requests that the node refused without examining the records.
func IsOutage(err error) bool {
	code := fault.Code(err)
	known, _ := codes.Find(code)
	return known.HTTP >= http.StatusInternalServerError && code != "internal" || rejectedUnread[code]
}

var rejectedUnread = map[string]bool{"rate_limited": true, "forbidden": true, "unauthenticated": true, "too_large": true, "unexpected": true}

// IsDown reports whether the log is unreachable or temporarily unable to accept records. The caller should then
// queue its records.
func IsDown(err error) bool { return down[fault.Code(err)] }

var down = map[string]bool{
	"unreachable": true, "no_leader": true, "overloaded": true, "rate_limited": true, "unknown": true, "behind": true, "no_head": true, "no_quorum": true,
	"clock": true, "stopping": true, "outbox_busy": true, "set_back": true,
}

// NotSent reports whether an error from SubmitAgain means that the records never reached a leader.
func NotSent(err error) bool {
	code := fault.Code(err)
	return code == "no_leader" || code == "unreachable"
}

// NotTaken reports whether a node rejected the request before processing its records.
func NotTaken(err error) bool {
	code := fault.Code(err)
	return code == "forbidden" || code == "unauthenticated" || code == "too_large"
}
