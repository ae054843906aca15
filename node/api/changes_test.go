package api_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func toMember(name string) jcs.Field { return jcs.Field{Name: "member", Value: jcs.Text(name)} }

// subscriber follows the change feed for a member, in small pages and from a different node each time.
type subscriber struct {
	c        *nodetest.Harness
	member   string
	cursor   string
	requests int
}

func subscribe(c *nodetest.Harness, member string) *subscriber {
	size, _ := c.WaitAgreed()
	c.WaitPublished(&client.SubmitAnswer{Size: size}) // "now" must include everything so far
	s := &subscriber{c: c, member: member, cursor: client.CursorNow}
	s.drain()
	return s
}

func (s *subscriber) drain() (all []client.Change) {
	s.c.T.Helper()
	for more := true; more; s.requests++ {
		id := s.c.IDs()[s.requests%len(s.c.Nodes)]
		nodetest.Must(s.c.T, nodetest.Retry(func() error {
			page, err := s.c.As(id, s.member).Changes(s.c.T.Context(), client.Page{After: s.cursor, Limit: 2})
			if err == nil {
				all, s.cursor, more = append(all, page.Changes...), page.Next, page.More
			}
			return err
		}))
	}
	return all
}

// expect compares the new changes with a list of "kind subject".
func (s *subscriber) expect(want ...string) {
	s.c.T.Helper()
	var got []string
	for _, change := range s.drain() {
		got = append(got, change.Kind+" "+change.Subject)
	}
	if !slices.Equal(got, want) {
		s.c.T.Errorf("changes for %s: got %q, want %q", s.member, got, want)
	}
}

func TestChangeFeedAndCursors(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, func(_ string, cfg *node.Config) { cfg.ReadLogInterval = 10 * time.Millisecond }).RunSubtests(t,
		nodetest.Subtest{Name: "order and visibility", Run: feedOrder},
		nodetest.Subtest{Name: "rights gained and lost", Run: feedRights},
		nodetest.Subtest{Name: "erasures", Run: feedErasures},
		nodetest.Subtest{Name: "lists longer than a page", Run: longLists})
}

func feedOrder(t *testing.T, c *nodetest.Harness) {
	author, stranger, audit := subscribe(c, nodetest.Dealer), subscribe(c, nodetest.OtherDealer), subscribe(c, nodetest.Auditor)
	var notes [][]byte
	var want []string
	for i := range 7 {
		notes, want = append(notes, c.Reading(nodetest.VIN(i), 1000)), append(want, "records vehicle/"+nodetest.VIN(i))
	}
	c.WaitPublished(c.Ack("leeds", notes...))
	c.Enter(nodetest.Dealer, "diagnostic.scan/1", "workshop/"+nodetest.VIN(0), nodetest.JSONBody(t, `{"source":"workshop","tool":"scanner"}`))
	author.expect(append(want, "records workshop/"+nodetest.VIN(0))...)
	audit.expect(want...)
	stranger.expect()

	_, err := c.Proof(c.As("leeds", nodetest.Dealer), "vehicle/"+nodetest.VIN(0))
	nodetest.Must(t, err)
	c.Eventually("the read record", func() bool { return len(c.Readers("leeds", nodetest.VIN(0))) > 0 })
	if got := c.Readers("leeds", nodetest.VIN(0)); !slices.Equal(got, []string{nodetest.Dealer + " work"}) {
		t.Errorf("following the feed was logged as a read: %q", got)
	}
	c.Enter(nodetest.Dealer, "odometer.reading/1", "vehicle/"+nodetest.VIN(1), nodetest.Odometer(2000))
	author.expect("records vehicle/" + nodetest.VIN(1))

	if all := (&subscriber{c: c, member: nodetest.OtherDealer}).drain(); len(all) == 0 || all[0].Subject != record.Governance {
		t.Errorf("a feed without a cursor does not start at the genesis: %v", all)
	}
	_, err = c.As("leeds", "").Changes(t.Context(), client.Page{})
	nodetest.WantCode(t, err, "unauthenticated")
}

func feedRights(t *testing.T, c *nodetest.Harness) {
	car, expiry := nodetest.NewVIN(), time.Now().Add(time.Hour).Truncate(time.Second)
	subject, grantee := "vehicle/"+car, subscribe(c, nodetest.OtherDealer)
	expectRights := func(want client.VehicleRights) {
		t.Helper()
		want.VIN = car
		if got, err := c.As("turin", nodetest.OtherDealer).Rights(t.Context(), car); err != nil || got[0] != want {
			t.Errorf("rights: got %+v, %v; want %+v", got, err, want)
		}
	}
	c.Enter(nodetest.Dealer, "odometer.reading/1", subject, nodetest.Odometer(1000))
	grantee.expect()
	for _, end := range []func(grant string){
		func(grant string) {
			c.Enter(nodetest.Dealer, "access.revoked/1", "access/"+car, nodetest.JSONBody(t, `{"grant":%q}`, grant))
		},
		func(string) {
			c.Enter(nodetest.Dealer, "ownership.changed/1", subject, nodetest.JSONBody(t, `{"kind":"sale"}`))
		},
	} {
		grant := c.Grant(car, toMember(nodetest.OtherDealer), expiry, jcs.Texts([]string{"odometer.reading/1"}))
		expectRights(client.VehicleRights{History: true, Until: expiry.UnixMilli()})
		c.Enter(nodetest.Dealer, "odometer.reading/1", subject, nodetest.Odometer(2000))
		grantee.expect("rights "+subject, "records "+subject)
		end(grant)
		c.Enter(nodetest.Dealer, "odometer.reading/1", subject, nodetest.Odometer(2000))
		grantee.expect("rights " + subject)
		expectRights(client.VehicleRights{})
	}
	if n := c.GrantUses(car); n != 0 {
		t.Errorf("checking rights logged %d uses of a grant", n)
	}
}

func feedErasures(t *testing.T, c *nodetest.Harness) {
	author, stranger := subscribe(c, nodetest.Dealer), subscribe(c, nodetest.OtherDealer)
	p := c.Photo(100)
	c.Erase(p)
	erased := slices.DeleteFunc(author.drain(), func(ch client.Change) bool { return ch.Kind != client.ChangeErased })
	if len(erased) != 1 || erased[0].Record != p.Leaf || erased[0].Digest != p.Digest {
		t.Errorf("erasures in the author's feed: %+v", erased)
	}
	// A member without access may still see the erasure confirmation from its own node.
	for _, change := range stranger.drain() {
		if change.Kind != client.ChangeRecords {
			t.Errorf("a member without access received %+v", change)
		}
	}
}

func longLists(t *testing.T, c *nodetest.Harness) {
	const count = client.MaxPage + 5
	var notes [][]byte
	for range count {
		car := nodetest.NewVIN()
		reading := c.Reading(car, 1000)
		notes = append(notes, reading, c.CorrectionRequest(nodetest.OtherDealer, car, reading, 2000))
	}
	// Under the race detector on a busy machine, a large batch takes so long that the nodes report a hung disk.
	for batch := range slices.Chunk(notes, 100) {
		c.WaitPublished(c.Ack("leeds", batch...))
	}
	cl := c.As("leeds", nodetest.OtherDealer)
	if first, err := cl.CasesPage(t.Context(), "", client.Page{}); err != nil || len(first.Cases) != client.MaxPage || first.More != 5 {
		t.Errorf("first page: %d cases and %d more, %v", len(first.Cases), first.More, err)
	}
	if all, err := cl.Cases(t.Context()); err != nil || len(all.Cases) != count || all.More != 0 {
		t.Errorf("all pages: %d cases and %d more, %v", len(all.Cases), all.More, err)
	}

	var want, got []string
	for i := range 5 { // two grants per vehicle, so that a page ends between them
		want = append(want, c.Grant(nodetest.VIN(i/2), toMember(nodetest.Auditor), time.Now().Add(time.Hour), jcs.Text("all")))
	}
	for _, page := range allPages[client.GrantsAnswer](t, c.As("turin", nodetest.Auditor), "/v1/grants?limit=1") {
		got = append(got, page.Grants[0].Hash)
	}
	if !slices.Equal(got, want) {
		t.Errorf("grants: got %q, want %q", got, want)
	}
	members := allPages[[]client.MemberAnswer](t, cl, "/v1/members?limit=3")
	if len(members) != 2 || len(members[0]) != 3 || len(members[1]) != 1 || !strings.HasPrefix(members[1][0].Name, "insurer") {
		t.Errorf("members: %+v", members)
	}
}

// allPages fetches a list by following the Milepost-Next header.
func allPages[T any](t *testing.T, cl *client.Client, path string) (pages []T) {
	t.Helper()
	for cursor := ""; cursor != "" || pages == nil; {
		resp, err := cl.Http.Get("https://" + cl.Address + path + "&after=" + cursor)
		nodetest.Must(t, err)
		var page T
		nodetest.Must(t, json.NewDecoder(resp.Body).Decode(&page))
		resp.Body.Close()
		pages, cursor = append(pages, page), resp.Header.Get("Milepost-Next")
	}
	return pages
}
