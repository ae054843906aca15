package logclient

import (
	"cmp"
	"context"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

type cachedCalendar struct {
	cases.Calendar
	fetched time.Time
}

// WorkingDays returns the host member's calendar from the log's rules. Until a node has responded, it returns a
// five-day week. It may make a request, so do not call it inside a database transaction.
func (c *Client) WorkingDays(ctx context.Context) *cases.Calendar {
	current := cachedCalendar{Calendar: fiveDayWeek}
	if cached := c.calendar.Load(); cached != nil {
		current = *cached
	}
	if now := c.cfg.Now(); now.Sub(current.fetched) > directoryLifetime && !c.Offline() {
		if calendar, err := Call(ctx, c, c.fetchCalendar); err == nil {
			current.Calendar = calendar
			c.calendar.Store(&cachedCalendar{Calendar: calendar, fetched: now})
		}
	}
	current.Zone = c.Zone(ctx).String()
	return &current.Calendar
}

var fiveDayWeek = cases.Calendar{Weekend: []int64{6, 7}}

func (c *Client) fetchCalendar(ctx context.Context, node *client.Client) (cases.Calendar, error) {
	host, err := node.Member(ctx, c.cfg.Member, true)
	if err != nil {
		return cases.Calendar{}, err
	}
	var id string
	for _, entry := range host.History {
		if r, err := record.Open([]byte(entry.Note)); err == nil {
			id = cmp.Or(r.Body.Get("calendar").Str, id)
		}
	}
	policy, err := c.Policy()
	if err != nil {
		return cases.Calendar{}, err
	}
	file, err := node.GovernanceProof(ctx)
	if err != nil {
		return cases.Calendar{}, err
	}
	report := verify.Verify(file, verify.Options{Policy: policy, Now: c.cfg.Now()})
	if !report.Verified {
		return cases.Calendar{}, report.Failure
	}
	for _, calendar := range report.Governance.Rules.Calendars {
		if calendar.ID == id {
			return calendar, nil
		}
	}
	return fiveDayWeek, nil
}
