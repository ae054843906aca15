package api_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// A grant gives access within its scope until it ends, and its use is logged once per hour.
func TestReadingByGrant(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	ctx := context.Background()
	car, subject := nodetest.NewVIN(), ""
	subject = record.VehicleSubject(car)
	first := c.Reading(car, 50_000)
	hash := c.Ack("leeds", first).Records[0].LeafHash
	c.Ack("leeds", c.Visits(car, hash, 1)...)

	_, err := c.Proof(c.As("leeds", nodetest.Dealer), subject)
	nodetest.Must(t, err)
	_, err = c.Proof(c.As("leeds", nodetest.Auditor), subject)
	nodetest.Must(t, err)
	_, err = c.Proof(c.As("leeds", nodetest.OtherDealer), subject)
	nodetest.WantCode(t, err, "no_access")
	_, err = c.As("leeds", nodetest.OtherDealer).Get(ctx, "/v1/records/"+hash)
	nodetest.WantCode(t, err, "no_access")
	_, err = c.Proof(c.As("leeds", nodetest.OtherDealer), record.VehicleSubject(nodetest.NewVIN())) // any member may learn that there is no history
	nodetest.Must(t, err)

	// With a grant limited to readings, other records appear only as leaf hashes.
	granted := c.Grant(car, jcs.Field{Name: "member", Value: jcs.Text(nodetest.OtherDealer)}, time.Now().Add(time.Hour), jcs.Texts([]string{"odometer.reading/1"}))
	for range 2 {
		data, err := c.Proof(c.As("turin", nodetest.OtherDealer), subject)
		nodetest.Must(t, err)
		rep := verify.Verify(data, verify.Options{Policy: c.TrustPolicy(), Now: time.Now(), Subject: subject, AllowWithheld: true})
		if !rep.Verified || rep.Records != 2 || rep.Withheld != 1 {
			t.Fatalf("with a grant for readings: %s, %v", rep.Scope(), rep.Failure)
		}
	}
	_, err = c.As("turin", nodetest.OtherDealer).Get(ctx, "/v1/records/"+hash)
	nodetest.Must(t, err)
	if n := c.GrantUses(car); n != 1 {
		t.Errorf("%d uses are on the log, want one per hour", n)
	}

	// A person without an account uses the link's secret.
	secret := make([]byte, 32)
	copy(secret, "a secret that only the test knows")
	digest := sha256.Sum256(secret)
	c.Grant(car, jcs.Field{Name: "secret_sha256", Value: jcs.Text(fmt.Sprintf("%x", digest))}, time.Now().Add(time.Hour), jcs.Text("all"))
	nobody := c.As("mutual", "")
	_, err = c.Proof(nobody, subject)
	nodetest.WantCode(t, err, "unauthenticated")
	link, err := c.Client("mutual", "")
	nodetest.Must(t, err)
	defer link.Close()
	link.Grant = base64.StdEncoding.EncodeToString(secret)
	data, err := c.Proof(link, subject)
	nodetest.Must(t, err)
	if rep := verify.Verify(data, verify.Options{Policy: c.TrustPolicy(), Now: time.Now(), Subject: subject}); !rep.Verified || rep.Withheld != 0 {
		t.Errorf("with the link: %v", rep.Failure)
	}
	_, err = c.Proof(link, record.VehicleSubject(nodetest.NewVIN()))
	nodetest.WantCode(t, err, "no_access")
	link.Grant = base64.StdEncoding.EncodeToString(digest[:])
	_, err = c.Proof(link, subject)
	nodetest.WantCode(t, err, "no_access")
	link.Grant = "short"
	_, err = c.Proof(link, subject)
	nodetest.WantCode(t, err, "request_form")
	if n := c.GrantUses(car); n != 2 {
		t.Errorf("%d uses are on the log, want 2", n)
	}

	grantsOf := func(member string, want ...string) {
		t.Helper()
		all, err := c.As("turin", member).Grants(ctx)
		nodetest.Must(t, err)
		var got []string
		for _, g := range all.Grants {
			got = append(got, g.VIN+" "+g.Hash)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s is granted %q, want %q", member, got, want)
		}
	}
	grantsOf(nodetest.OtherDealer, car+" "+granted)
	grantsOf(nodetest.Dealer)

	// Revoked and expired grants give no access.
	d := c.Draft(car)
	d.Type, d.Subjects = "access.revoked/1", []string{"access/" + car}
	d.Body = jcs.Make(jcs.Field{Name: "grant", Value: jcs.Text(granted)})
	c.WaitPublished(c.Ack("leeds", c.Sign(d, c.DealerSigner)))
	_, err = c.Proof(c.As("leeds", nodetest.OtherDealer), subject)
	nodetest.WantCode(t, err, "grant_revoked")
	grantsOf(nodetest.OtherDealer)
	c.Grant(car, jcs.Field{Name: "member", Value: jcs.Text(nodetest.OtherDealer)}, time.Now().Add(-time.Minute), jcs.Text("all"))
	_, err = c.Proof(c.As("leeds", nodetest.OtherDealer), subject)
	nodetest.WantCode(t, err, "grant_expired")

	// A member gains no read access by granting access to another member or to itself.
	strange := nodetest.NewVIN()
	c.Ack("leeds", c.Reading(strange, 50_000))
	let := c.GrantBy(nodetest.OtherDealer, strange, jcs.Field{Name: "member", Value: jcs.Text(nodetest.Auditor)}, time.Now().Add(time.Hour), jcs.Text("all"))
	_, err = c.Proof(c.As("leeds", nodetest.OtherDealer), record.VehicleSubject(strange))
	nodetest.WantCode(t, err, "no_access")
	_, err = c.As("leeds", nodetest.OtherDealer).Get(ctx, "/v1/records/"+let) // a member sees its own grant record
	nodetest.Must(t, err)
	c.GrantBy(nodetest.OtherDealer, strange, jcs.Field{Name: "member", Value: jcs.Text(nodetest.OtherDealer)}, time.Now().Add(time.Hour), jcs.Text("all"))
	_, err = c.Proof(c.As("leeds", nodetest.OtherDealer), record.VehicleSubject(strange), "workshop")
	nodetest.WantCode(t, err, "no_access")
	grantsOf(nodetest.OtherDealer)

	// The history endpoint withholds the same records as the proof file.
	c.Grant(car, jcs.Field{Name: "member", Value: jcs.Text(nodetest.OtherDealer)}, time.Now().Add(time.Hour), jcs.Texts([]string{"service.visit/1"}))
	data, err = c.As("leeds", nodetest.OtherDealer).Get(ctx, client.HistoryPath(subject)+"?with=meaning")
	nodetest.Must(t, err)
	var h client.HistoryAnswer
	nodetest.Must(t, json.Unmarshal(data, &h))
	if len(h.Entries) != 2 || h.Entries[0].Note != "" || h.Entries[1].Note == "" {
		t.Errorf("history by a grant for visits: %+v", h)
	}
	// It also gives the same verdict.
	data, err = c.Proof(c.As("leeds", nodetest.OtherDealer), subject)
	nodetest.Must(t, err)
	asked := buyer.Question{VIN: subject, Now: time.Now()}
	want := buyer.Of(verify.Verify(data, verify.Options{Policy: c.TrustPolicy(), Now: asked.Now, Subject: subject}), asked)
	if h.Meaning != nil || h.Answer == nil || h.Answer.State != buyer.Careful || h.Answer.Sentence != want.Sentence {
		t.Errorf("the node's verdict is %+v, but the file's verdict is %+v", h.Answer, want)
	}
	soldWithGrants(c)
}

// A sale ends owners' and buyers' grants on every node, and the response lists them. Later grants work.
func soldWithGrants(c *nodetest.Harness) {
	c.T.Helper()
	car, day := nodetest.NewVIN(), time.Now().Add(24*time.Hour)
	subject := record.VehicleSubject(car)
	c.Ack("leeds", c.Reading(car, 50_000))
	pti := jcs.Field{Name: "member", Value: jcs.Text("inspection.example/leeds")}
	first, second := c.GrantBy(nodetest.Dealer, car, pti, day, jcs.Text("all")), c.GrantBy(nodetest.OtherDealer, car, pti, day, jcs.Text("all"))
	d := c.Draft(car)
	d.Type, d.Body = "ownership.changed/1", jcs.Make(jcs.Field{Name: "kind", Value: jcs.Text("sale")})
	answer := c.Ack("turin", c.Sign(d, c.DealerSigner))
	if ended := answer.Records[0].Ended; len(ended) != 2 || ended[0].Hash != first || ended[1].Hash != second {
		c.T.Errorf("the sale ended %+v", ended)
	}
	c.WaitPublished(answer)
	for _, id := range c.IDs() {
		_, err := c.Proof(c.As(id, "inspection.example/leeds"), subject)
		nodetest.WantCode(c.T, err, "grant_revoked")
	}
	if all, err := c.As("leeds", "inspection.example/leeds").Grants(c.T.Context()); err != nil || slices.ContainsFunc(all.Grants, func(g client.VehicleGrant) bool { return g.VIN == car }) {
		c.T.Errorf("the member's grants: %+v, %v", all, err)
	}
	c.GrantBy(nodetest.OtherDealer, car, pti, day, jcs.Text("all"))
	_, err := c.Proof(c.As("lyon", "inspection.example/leeds"), subject)
	nodetest.Must(c.T, err)
}

// The clocks start at five past the hour, so that the hour cannot change unexpectedly.
func TestReadingByHourAndRole(t *testing.T) {
	t.Parallel()
	clock, now := nodetest.NewClocks(), time.Now()
	ahead := now.Truncate(time.Hour).Add(time.Hour + 5*time.Minute).Sub(now)
	for id := range clock {
		clock.Set(id, ahead)
	}
	nodetest.Start(t, func(id string, cfg *node.Config) { cfg.Now = clock.Of(id) }).RunSubtests(t,
		nodetest.Subtest{Name: "a customer's TLS key", Run: customerReads},
		nodetest.Subtest{Name: "once an hour", Run: func(t *testing.T, c *nodetest.Harness) { usedOnceAnHour(t, c, clock, ahead) }})
}

// Uses are logged once per grant, reader and hour.
func usedOnceAnHour(t *testing.T, c *nodetest.Harness, clock nodetest.Clocks, ahead time.Duration) {
	car := nodetest.NewVIN()
	subject := record.VehicleSubject(car)
	c.Ack("leeds", c.Reading(car, 50_000))
	pti := "inspection.example/leeds"
	for _, m := range []string{nodetest.OtherDealer, pti} {
		c.Grant(car, jcs.Field{Name: "member", Value: jcs.Text(m)}, time.Now().Add(24*time.Hour), jcs.Text("all"))
	}
	step := func(when, member string, want int) {
		t.Helper()
		_, err := c.Proof(c.As("turin", member), subject)
		nodetest.Must(t, err)
		if n := c.GrantUses(car); n != want {
			t.Errorf("%s: %d uses are on the log, want %d", when, n, want)
		}
	}
	step("the first read", nodetest.OtherDealer, 1)
	step("again within the hour", nodetest.OtherDealer, 1)
	step("another reader within the hour", pti, 2)
	for id := range clock {
		clock.Set(id, ahead+61*time.Minute)
	}
	step("61 minutes later", nodetest.OtherDealer, 3)
	step("and again", nodetest.OtherDealer, 3)
	step("the other reader, 61 minutes later", pti, 4)
}

// A personal TLS key has the rights of the person's roles. A customer reads only vehicles for which it has a link.
func customerReads(t *testing.T, c *nodetest.Harness) {
	ctx, car := t.Context(), nodetest.NewVIN()
	subject := record.VehicleSubject(car)
	c.Ack("leeds", c.Reading(car, 50_000))
	d := c.Draft(car)
	d.Type, d.Subjects = "diagnostic.scan/1", []string{"workshop/" + car}
	d.Body = jcs.Make(jcs.Field{Name: "source", Value: jcs.Text("workshop")}, jcs.Field{Name: "tool", Value: jcs.Text("a reader")})
	scan := c.Ack("leeds", c.Sign(d, c.DealerSigner)).Records[0].LeafHash

	key, err := keyfile.NewKey(keyfile.UseTLS, nodetest.Dealer, rand.Reader)
	nodetest.Must(t, err)
	identity, err := key.TLS()
	nodetest.Must(t, err)
	q := &cluster.Request{Kind: cluster.AskKey, Name: nodetest.Dealer, Origin: c.Origin, Details: jcs.Make()}
	nodetest.Must(t, q.Add(key, "carl", jcs.Value{}))
	nodetest.Must(t, q.Check())
	c.ChangeMember(nodetest.Dealer, "key.added/1", q.Body(), "chief")
	carl := c.ClientAs("leeds", identity)
	reads := func(as string, what func(*client.Client) error, code string) {
		t.Helper()
		if err := nodetest.Retry(func() error { return what(c.As("leeds", nodetest.Dealer)) }); err != nil {
			t.Errorf("the member's own key: %v", err)
		}
		if err := nodetest.Retry(func() error { return what(carl) }); code == "" && err != nil || code != "" && fault.Code(err) != code {
			t.Errorf("%s: %v, want %q", as, err, code)
		}
	}
	vehicle := func(cl *client.Client) error { _, err := cl.Proof(ctx, subject); return err }
	workshop := func(cl *client.Client) error { _, err := cl.Proof(ctx, subject, "workshop"); return err }
	one := func(cl *client.Client) error { _, err := cl.Get(ctx, "/v1/records/"+scan); return err }
	own := func(cl *client.Client) error { _, err := cl.Own(ctx, car); return err }
	recall := func(cl *client.Client) error { _, err := cl.Get(ctx, "/v1/campaigns/26V-014"); return err }

	// Neither a grant to the dealer nor one of its cases may reveal the vehicle to a customer.
	reading := c.Reading(car, 51_000)
	c.Ack("leeds", reading, c.CorrectionRequest(nodetest.OtherDealer, car, reading, 52_000))
	c.GrantBy(nodetest.OtherDealer, car, toMember(nodetest.Dealer), time.Now().Add(24*time.Hour), jcs.Text("all"))
	customersCar, secret := nodetest.NewVIN(), make([]byte, 32)
	c.Ack("leeds", c.Reading(customersCar, 1000))
	link := jcs.Field{Name: "secret_sha256", Value: jcs.Text(fmt.Sprintf("%x", sha256.Sum256(secret)))}
	c.Grant(customersCar, link, time.Now().Add(24*time.Hour), jcs.Text("all"))
	carl.Grant = base64.StdEncoding.EncodeToString(secret)

	for _, role := range []struct{ change, name, read, own string }{
		{"", "an actor without a role", "no_access", "forbidden"},
		{"customer", "a customer", "no_access", "forbidden"},
		{"technician", "a technician", "", ""},
	} {
		if role.change != "" {
			c.ChangeMember(nodetest.Dealer, "role.granted/1", nodetest.JSONBody(t, `{"actor":"carl","role":%q}`, role.change), "chief")
		}
		for _, request := range []func(*client.Client) error{vehicle, workshop, one, recall} {
			reads(role.name, request, role.read)
		}
		reads(role.name, own, role.own)
		for _, path := range []string{"/v1/cases", "/v1/cases?vehicle=" + car, "/v1/grants", "/v1/changes"} {
			data, err := carl.Get(ctx, path)
			if listed := bytes.Contains(data, []byte(car)); err != nil || listed != (role.read == "") {
				t.Errorf("%s, %s: vehicle listed: %v, %v", role.name, path, listed, err)
			}
		}
		_, err := c.Proof(carl, record.VehicleSubject(customersCar), "notices")
		nodetest.Must(t, err)
	}
}
