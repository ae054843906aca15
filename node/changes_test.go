package node_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// jsonBody parses a record body from a format string.
func jsonBody(t testing.TB, format string, args ...any) jcs.Value {
	t.Helper()
	body, err := jcs.Read(fmt.Appendf(nil, format, args...))
	must(t, err)
	return body
}

// enter submits a member's record, waits until every node serves it, and returns its leaf hash.
func (c *testCluster) enter(member, typ, subject string, body jcs.Value) string {
	c.t.Helper()
	d := c.draft("")
	d.Author, d.Type, d.Subjects, d.Body = member, typ, []string{subject}, body
	signer, err := c.Signer(member)
	must(c.t, err)
	answer := c.ackAs("leeds", member, c.sign(d, signer))
	c.shown(answer)
	return answer.Records[0].LeafHash
}

// erase has the author erase a document.
func (c *testCluster) erase(p *paper) {
	c.t.Helper()
	c.enter(dealer, "document.erased/1", "vehicle/"+p.vin,
		jsonBody(c.t, `{"basis":"request","digest":%q,"record":%q}`, p.digest, p.leaf))
}

func toMember(name string) jcs.Field { return jcs.Field{Name: "member", Value: jcs.Text(name)} }

// subscriber follows the change feed for a member, in small pages and from a different node each time.
type subscriber struct {
	c        *testCluster
	member   string
	cursor   string
	requests int
}

func subscribe(c *testCluster, member string) *subscriber {
	s := &subscriber{c: c, member: member, cursor: client.CursorNow}
	s.drain()
	return s
}

func (s *subscriber) drain() (all []client.Change) {
	s.c.t.Helper()
	for more := true; more; s.requests++ {
		id := s.c.IDs()[s.requests%len(s.c.Nodes)]
		must(s.c.t, try(func() error {
			page, err := s.c.as(id, s.member).Changes(s.c.t.Context(), client.Page{After: s.cursor, Limit: 2})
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
	s.c.t.Helper()
	var got []string
	for _, change := range s.drain() {
		got = append(got, change.Kind+" "+change.Subject)
	}
	if !slices.Equal(got, want) {
		s.c.t.Errorf("changes for %s: got %q, want %q", s.member, got, want)
	}
}

func TestChangeFeedAndCursors(t *testing.T) {
	t.Parallel()
	startCluster(t, func(_ string, cfg *node.Config) { cfg.ReadsEvery(10 * time.Millisecond) }).play(t,
		scene{"order and visibility", feedOrder},
		scene{"rights gained and lost", feedRights},
		scene{"erasures", feedErasures},
		scene{"lists longer than a page", longLists})
}

func feedOrder(t *testing.T, c *testCluster) {
	author, stranger, audit := subscribe(c, dealer), subscribe(c, other), subscribe(c, auditor)
	var notes [][]byte
	var want []string
	for i := range 7 {
		notes, want = append(notes, c.reading(vin(i), 1000)), append(want, "records vehicle/"+vin(i))
	}
	c.shown(c.ack("leeds", notes...))
	c.enter(dealer, "diagnostic.scan/1", "workshop/"+vin(0), jsonBody(t, `{"source":"workshop","tool":"scanner"}`))
	author.expect(append(want, "records workshop/"+vin(0))...)
	audit.expect(want...)
	stranger.expect()

	_, err := c.proof(c.as("leeds", dealer), "vehicle/"+vin(0))
	must(t, err)
	c.eventually("the read record", func() bool { return len(c.readers("leeds", vin(0))) > 0 })
	if got := c.readers("leeds", vin(0)); !slices.Equal(got, []string{dealer + " work"}) {
		t.Errorf("following the feed was logged as a read: %q", got)
	}
	c.enter(dealer, "odometer.reading/1", "vehicle/"+vin(1), odometer(2000))
	author.expect("records vehicle/" + vin(1))

	if all := (&subscriber{c: c, member: other}).drain(); len(all) == 0 || all[0].Subject != record.Governance {
		t.Errorf("a feed without a cursor does not start at the genesis: %v", all)
	}
	_, err = c.as("leeds", "").Changes(t.Context(), client.Page{})
	refused(t, err, "unauthenticated")
}

func feedRights(t *testing.T, c *testCluster) {
	car, expiry := newVIN(), time.Now().Add(time.Hour).Truncate(time.Second)
	subject, grantee := "vehicle/"+car, subscribe(c, other)
	expectRights := func(want client.VehicleRights) {
		t.Helper()
		want.VIN = car
		if got, err := c.as("turin", other).Rights(t.Context(), car); err != nil || got[0] != want {
			t.Errorf("rights: got %+v, %v; want %+v", got, err, want)
		}
	}
	c.enter(dealer, "odometer.reading/1", subject, odometer(1000))
	grantee.expect()
	for _, end := range []func(grant string){
		func(grant string) {
			c.enter(dealer, "access.revoked/1", "access/"+car, jsonBody(t, `{"grant":%q}`, grant))
		},
		func(string) { c.enter(dealer, "ownership.changed/1", subject, jsonBody(t, `{"kind":"sale"}`)) },
	} {
		grant := c.grant(car, toMember(other), expiry, jcs.Texts([]string{"odometer.reading/1"}))
		expectRights(client.VehicleRights{History: true, Until: expiry.UnixMilli()})
		c.enter(dealer, "odometer.reading/1", subject, odometer(2000))
		grantee.expect("rights "+subject, "records "+subject)
		end(grant)
		c.enter(dealer, "odometer.reading/1", subject, odometer(2000))
		grantee.expect("rights " + subject)
		expectRights(client.VehicleRights{})
	}
	if n := c.uses(car); n != 0 {
		t.Errorf("checking rights logged %d uses of a grant", n)
	}
}

func feedErasures(t *testing.T, c *testCluster) {
	author, stranger := subscribe(c, dealer), subscribe(c, other)
	p := c.photo(100)
	c.erase(p)
	erased := slices.DeleteFunc(author.drain(), func(ch client.Change) bool { return ch.Kind != client.ChangeErased })
	if len(erased) != 1 || erased[0].Record != p.leaf || erased[0].Digest != p.digest {
		t.Errorf("erasures in the author's feed: %+v", erased)
	}
	for _, change := range stranger.drain() { // it may see its own node's confirmation
		if change.Kind != client.ChangeRecords {
			t.Errorf("a member without access received %+v", change)
		}
	}
}

func longLists(t *testing.T, c *testCluster) {
	const count = client.MaxPage + 5
	var notes [][]byte
	for range count {
		car := newVIN()
		reading := c.reading(car, 1000)
		notes = append(notes, reading, c.asks(other, car, reading, 2000))
	}
	for batch := range slices.Chunk(notes, 1000) {
		c.shown(c.ack("leeds", batch...))
	}
	cl := c.as("leeds", other)
	if first, err := cl.CasesPage(t.Context(), "", client.Page{}); err != nil || len(first.Cases) != client.MaxPage || first.More != 5 {
		t.Errorf("first page: %d cases and %d more, %v", len(first.Cases), first.More, err)
	}
	if all, err := cl.Cases(t.Context()); err != nil || len(all.Cases) != count || all.More != 0 {
		t.Errorf("all pages: %d cases and %d more, %v", len(all.Cases), all.More, err)
	}

	var want, got []string
	for i := range 5 { // two grants per vehicle, so that a page ends between them
		want = append(want, c.grant(vin(i/2), toMember(auditor), time.Now().Add(time.Hour), jcs.Text("all")))
	}
	for _, page := range allPages[client.GrantsAnswer](t, c.as("turin", auditor), "/v1/grants?limit=1") {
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
		must(t, err)
		var page T
		must(t, json.NewDecoder(resp.Body).Decode(&page))
		resp.Body.Close()
		pages, cursor = append(pages, page), resp.Header.Get("Milepost-Next")
	}
	return pages
}
