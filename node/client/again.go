package client

import (
	"context"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/fault/codes"
)

// Again tries until a node gives an answer that is not "in a moment": after
// five seconds, or one more try that began before, that one stands.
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

// SubmitAgain is Submit, again and again with the same bytes while the outcome
// is open: that is always safe. A refusal of a single record comes as an
// answer, not as an error. An error says what is known after all tries: that
// there is no leader now does not undo that one may have taken the notes.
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

// IsOutage reports whether an error says nothing of the record itself: a node
// answered with a status of 5xx, or never came to it.
func IsOutage(err error) bool {
	code := fault.Code(err)
	known, _ := codes.Find(code)
	return known.HTTP >= http.StatusInternalServerError && code != "internal" || notLookedAt[code]
}

var notLookedAt = map[string]bool{"rate_limited": true, "forbidden": true, "unauthenticated": true, "too_large": true, "unexpected": true}

// IsDown reports whether the line is down, or the log can't take anything now.
// That is what an outbox is for.
func IsDown(err error) bool { return down[fault.Code(err)] }

var down = map[string]bool{
	"unreachable": true, "no_leader": true, "overloaded": true, "rate_limited": true, "unknown": true, "behind": true, "no_head": true, "no_quorum": true,
	"clock": true, "stopping": true, "outbox_busy": true,
}

// NotSent reports whether an error of SubmitAgain says that no leader ever had
// the records.
func NotSent(err error) bool {
	code := fault.Code(err)
	return code == "no_leader" || code == "unreachable"
}

// NotTaken reports whether a node refused before it took the records.
func NotTaken(err error) bool {
	code := fault.Code(err)
	return code == "forbidden" || code == "unauthenticated" || code == "too_large"
}
