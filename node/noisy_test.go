package node_test

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// limited submits records and returns the error code and the retry delay.
func limited(c *nodetest.Harness, at, member string, notes ...[]byte) (code, again string) {
	c.T.Helper()
	ctx, cancel := context.WithTimeout(c.T.Context(), nodetest.Timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+at+"/v1/records", bytes.NewReader(notes[0]))
	nodetest.Must(c.T, err)
	resp, err := nodetest.RawRequest(c.As(at, member), req)
	nodetest.Must(c.T, err)
	resp.Body.Close()
	if resp.StatusCode == http.StatusTooManyRequests {
		return "rate_limited", resp.Header.Get("Retry-After")
	}
	return resp.Status, resp.Header.Get("Retry-After")
}

// A member that keeps sending invalid records is throttled, both at the leader and through a follower. Other members
// are still served.
func TestRefusedMemberIsLimited(t *testing.T) {
	t.Parallel()
	begun := time.Now()
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.MaxRequests = 4000
		cfg.RateClock(func() time.Time { return begun }) // a frozen clock never refills the limit
	})
	leader, followers := c.WaitLeader(), c.Followers()
	junk := make([][]byte, 2000)
	for i := range junk {
		junk[i] = []byte("junk")
	}
	c.Eventually("a response", func() bool {
		ans, err := c.As(followers[0], nodetest.OtherDealer).Submit(t.Context(), junk...)
		if err != nil {
			return fault.Code(err) == "rate_limited" // a response was lost
		}
		for _, r := range ans.Records {
			if r.Status != "refused" {
				t.Fatalf("%+v", r)
			}
		}
		return true
	})
	cut := func(at string) bool {
		code, again := limited(c, at, nodetest.OtherDealer, c.Reading(nodetest.NewVIN(), 10))
		return code == "rate_limited" && again != ""
	}
	c.Eventually("the follower to throttle the member", func() bool { return cut(followers[0]) })
	c.Eventually("the leader to throttle the member", func() bool {
		return slices.ContainsFunc([]string{leader, "lyon", "turin", "leeds"}, func(at string) bool { return at != followers[0] && cut(at) })
	})
	for _, at := range []string{leader, followers[0]} {
		c.Ack(at, c.Reading(nodetest.NewVIN(), 10)) // by another member
	}
	if !c.Logged(followers[0], "caller throttled") {
		t.Error("the follower did not log the throttling")
	}
	// A member cannot claim to forward for another member.
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "https://"+followers[0]+"/v1/records", bytes.NewReader(c.Reading(nodetest.NewVIN(), 10)))
	nodetest.Must(t, err)
	req.Header.Set("Milepost-Member", nodetest.Dealer)
	resp, err := nodetest.RawRequest(c.As(followers[0], nodetest.OtherDealer), req)
	nodetest.Must(t, err)
	resp.Body.Close()
	if resp.StatusCode != http.StatusTooManyRequests {
		t.Errorf("request in another member's name: %s", resp.Status)
	}
}

// A member at its limit of records in flight is asked to retry, while other members are still served.
func TestBusyMemberDoesNotBlockOthers(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	room := 0
	for _, id := range c.IDs() { // any of them may be the leader
		for room = 0; c.Nodes[id].Occupy(nodetest.Dealer, 1); room++ {
		}
	}
	if room != 16384 {
		t.Errorf("the only caller may have %d records in flight", room)
	}
	at := c.Followers()[0]
	note := c.Reading(nodetest.NewVIN(), 10)
	c.Eventually("a refusal", func() bool {
		_, err := c.As(at, nodetest.Dealer).Submit(t.Context(), note)
		return fault.Code(err) == "overloaded"
	})
	c.Eventually("another member's record", func() bool {
		_, err := c.As(at, nodetest.OtherDealer).Submit(t.Context(), note) // the submitter need not be the author
		return err == nil
	})
	for _, id := range c.IDs() {
		c.Nodes[id].Vacate(nodetest.Dealer, room)
	}
	c.Ack(at, note)
}

// Each strict read adds a permanent ledger entry, so non-members get only a few.
func TestAnonymousStrictReadsAreLimited(t *testing.T) {
	t.Parallel()
	begun := time.Now()
	c := nodetest.Start(t, func(id string, cfg *node.Config) { cfg.RateClock(func() time.Time { return begun }) })
	at := c.WaitLeader()
	path := "/v1/records/" + c.Ack(at, c.Reading(nodetest.NewVIN(), 10)).Records[0].LeafHash + "/receipt?consistency=strict"
	read := func(member string) error {
		_, err := c.As(at, member).Get(t.Context(), path)
		return err
	}
	got := 0
	for got < 100 && read("") == nil {
		got++
	}
	if got < 5 || got > 50 {
		t.Errorf("an anonymous caller was allowed %d strict reads", got)
	}
	nodetest.WantCode(t, read(""), "rate_limited")
	nodetest.Must(t, nodetest.Retry(func() error { return read(nodetest.Dealer) }))
}
