package node_test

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
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// grant submits an access.granted by the dealer and returns its leaf hash.
func (c *testCluster) grant(vin string, grantee jcs.Field, expires time.Time, types jcs.Value) string {
	c.t.Helper()
	return c.grantBy(dealer, vin, grantee, expires, types)
}

func (c *testCluster) grantBy(member, vin string, grantee jcs.Field, expires time.Time, types jcs.Value) string {
	c.t.Helper()
	signer, err := c.Signer(member)
	must(c.t, err)
	d := c.draft(vin)
	d.Author = member
	d.Type, d.Subjects = "access.granted/1", []string{"access/" + vin}
	d.Body = jcs.Make(
		jcs.Field{Name: "basis", Value: jcs.Text("ownership_papers")}, jcs.Field{Name: "expires", Value: jcs.Text(record.FormatUTC(expires))},
		jcs.Field{Name: "grantee", Value: jcs.Make(grantee)}, jcs.Field{Name: "purpose", Value: jcs.Text("sale")},
		jcs.Field{Name: "types", Value: types})
	answer := c.ackAs("leeds", member, c.sign(d, signer))
	c.shown(answer)
	return answer.Records[0].LeafHash
}

// shown waits until every node shows what was acknowledged: reads are local, and
// under the published head.
func (c *testCluster) shown(answer *client.SubmitAnswer) {
	c.t.Helper()
	for _, id := range c.IDs() {
		c.eventually("the published head at "+id, func() bool { return c.Nodes[id].Status().Published >= answer.Size })
	}
}

// uses counts the access.used records on a vehicle's access history.
func (c *testCluster) uses(vin string) (n int) {
	c.t.Helper()
	c.agree() // reads are local
	for _, e := range c.Nodes["leeds"].AccessHistory(vin) {
		if e.Type == "access.used/1" {
			n++
		}
	}
	return n
}

// Who may read: the vehicle's chain, auditors, and whoever has a grant, for
// what it covers and as long as it lasts; each use is on the log once an hour.
func TestReadingByGrant(t *testing.T) {
	t.Parallel()
	c := startCluster(t, nil)
	ctx := context.Background()
	car, subject := newVIN(), ""
	subject = record.VehicleSubject(car)
	first := c.reading(car, 50_000)
	hash := c.ack("leeds", first).Records[0].LeafHash
	c.ack("leeds", c.visits(car, hash, 1)...)

	_, err := c.proof(c.as("leeds", dealer), subject)
	must(t, err)
	_, err = c.proof(c.as("leeds", auditor), subject)
	must(t, err)
	_, err = c.proof(c.as("leeds", other), subject)
	refused(t, err, "no_access")
	_, err = c.as("leeds", other).Get(ctx, "/v1/records/"+hash)
	refused(t, err, "no_access")
	_, err = c.proof(c.as("leeds", other), record.VehicleSubject(newVIN())) // that there is none, any member may know
	must(t, err)

	// A member with a grant for readings only gets the rest as leaf hashes.
	granted := c.grant(car, jcs.Field{Name: "member", Value: jcs.Text(other)}, time.Now().Add(time.Hour), jcs.Texts([]string{"odometer.reading/1"}))
	for range 2 {
		data, err := c.proof(c.as("turin", other), subject)
		must(t, err)
		rep := verify.Verify(data, verify.Options{Policy: c.policy(), Now: time.Now(), Subject: subject, AllowWithheld: true})
		if !rep.Verified || rep.Records != 2 || rep.Withheld != 1 {
			t.Fatalf("by a grant for readings: %s, %v", rep.Scope(), rep.Failure)
		}
	}
	_, err = c.as("turin", other).Get(ctx, "/v1/records/"+hash)
	must(t, err)
	if n := c.uses(car); n != 1 {
		t.Errorf("%d uses are on the log, one an hour is wanted", n)
	}

	// A person without an account comes with the link's secret.
	secret := make([]byte, 32)
	copy(secret, "a secret that only the test knows")
	digest := sha256.Sum256(secret)
	c.grant(car, jcs.Field{Name: "secret_sha256", Value: jcs.Text(fmt.Sprintf("%x", digest))}, time.Now().Add(time.Hour), jcs.Text("all"))
	nobody := c.as("mutual", "")
	_, err = c.proof(nobody, subject)
	refused(t, err, "unauthenticated")
	link, err := c.Client("mutual", "")
	must(t, err)
	defer link.Close()
	link.Grant = base64.StdEncoding.EncodeToString(secret)
	data, err := c.proof(link, subject)
	must(t, err)
	if rep := verify.Verify(data, verify.Options{Policy: c.policy(), Now: time.Now(), Subject: subject}); !rep.Verified || rep.Withheld != 0 {
		t.Errorf("by the link: %v", rep.Failure)
	}
	_, err = c.proof(link, record.VehicleSubject(newVIN()))
	refused(t, err, "no_access")
	link.Grant = base64.StdEncoding.EncodeToString(digest[:])
	_, err = c.proof(link, subject)
	refused(t, err, "no_access")
	link.Grant = "short"
	_, err = c.proof(link, subject)
	refused(t, err, "request_form")
	if n := c.uses(car); n != 2 {
		t.Errorf("%d uses are on the log, two are wanted", n)
	}

	grantsOf := func(member string, want ...string) {
		t.Helper()
		all, err := c.as("turin", member).Grants(ctx)
		must(t, err)
		var got []string
		for _, g := range all.Grants {
			got = append(got, g.VIN+" "+g.Hash)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s is granted %q, want %q", member, got, want)
		}
	}
	grantsOf(other, car+" "+granted)
	grantsOf(dealer)

	// Revoked, and expired.
	d := c.draft(car)
	d.Type, d.Subjects = "access.revoked/1", []string{"access/" + car}
	d.Body = jcs.Make(jcs.Field{Name: "grant", Value: jcs.Text(granted)})
	c.shown(c.ack("leeds", c.sign(d, c.signer)))
	_, err = c.proof(c.as("leeds", other), subject)
	refused(t, err, "grant_revoked")
	grantsOf(other)
	c.grant(car, jcs.Field{Name: "member", Value: jcs.Text(other)}, time.Now().Add(-time.Minute), jcs.Text("all"))
	_, err = c.proof(c.as("leeds", other), subject)
	refused(t, err, "grant_expired")

	// Granting access gives no right to read, and a grant to oneself opens nothing.
	strange := newVIN()
	c.ack("leeds", c.reading(strange, 50_000))
	let := c.grantBy(other, strange, jcs.Field{Name: "member", Value: jcs.Text(auditor)}, time.Now().Add(time.Hour), jcs.Text("all"))
	_, err = c.proof(c.as("leeds", other), record.VehicleSubject(strange))
	refused(t, err, "no_access")
	_, err = c.as("leeds", other).Get(ctx, "/v1/records/"+let) // its own grant it sees
	must(t, err)
	c.grantBy(other, strange, jcs.Field{Name: "member", Value: jcs.Text(other)}, time.Now().Add(time.Hour), jcs.Text("all"))
	_, err = c.proof(c.as("leeds", other), record.VehicleSubject(strange), "workshop")
	refused(t, err, "no_access")
	grantsOf(other)

	// The history says how much is withheld in the same way.
	c.grant(car, jcs.Field{Name: "member", Value: jcs.Text(other)}, time.Now().Add(time.Hour), jcs.Texts([]string{"service.visit/1"}))
	data, err = c.as("leeds", other).Get(ctx, client.HistoryPath(subject)+"?with=meaning")
	must(t, err)
	var h client.HistoryAnswer
	must(t, json.Unmarshal(data, &h))
	if len(h.Entries) != 2 || h.Entries[0].Note != "" || h.Entries[1].Note == "" {
		t.Errorf("history by a grant for visits: %+v", h)
	}
	// And whether its mileage can be trusted, as the file of the same reader.
	data, err = c.proof(c.as("leeds", other), subject)
	must(t, err)
	asked := buyer.Question{VIN: subject, Now: time.Now()}
	want := buyer.Of(verify.Verify(data, verify.Options{Policy: c.policy(), Now: asked.Now, Subject: subject}), asked)
	if h.Meaning != nil || h.Answer == nil || h.Answer.State != buyer.Careful || h.Answer.Sentence != want.Sentence {
		t.Errorf("the answer is %+v, of the file %+v", h.Answer, want)
	}
	c.soldWithGrants()
}

// A sale ends the grants of owners and buyers at every node, whoever granted
// them, and who records it is told which. New ones are for the new owner.
func (c *testCluster) soldWithGrants() {
	c.t.Helper()
	car, day := newVIN(), time.Now().Add(24*time.Hour)
	subject := record.VehicleSubject(car)
	c.ack("leeds", c.reading(car, 50_000))
	pti := jcs.Field{Name: "member", Value: jcs.Text("inspection.example/leeds")}
	first, second := c.grantBy(dealer, car, pti, day, jcs.Text("all")), c.grantBy(other, car, pti, day, jcs.Text("all"))
	d := c.draft(car)
	d.Type, d.Body = "ownership.changed/1", jcs.Make(jcs.Field{Name: "kind", Value: jcs.Text("sale")})
	answer := c.ack("turin", c.sign(d, c.signer))
	if ended := answer.Records[0].Ended; len(ended) != 2 || ended[0].Hash != first || ended[1].Hash != second {
		c.t.Errorf("the sale ended %+v", ended)
	}
	c.shown(answer)
	for _, id := range c.IDs() {
		_, err := c.proof(c.as(id, "inspection.example/leeds"), subject)
		refused(c.t, err, "grant_revoked")
	}
	if all, err := c.as("leeds", "inspection.example/leeds").Grants(c.t.Context()); err != nil || slices.ContainsFunc(all.Grants, func(g client.VehicleGrant) bool { return g.VIN == car }) {
		c.t.Errorf("its grants: %+v, %v", all, err)
	}
	c.grantBy(other, car, pti, day, jcs.Text("all"))
	_, err := c.proof(c.as("lyon", "inspection.example/leeds"), subject)
	must(c.t, err)
}

// Reading by the clock and by role, on nodes whose clocks stand at five past
// the hour.
func TestReadingByHourAndRole(t *testing.T) {
	t.Parallel()
	clock, now := newClocks(), time.Now()
	ahead := now.Truncate(time.Hour).Add(time.Hour + 5*time.Minute).Sub(now)
	for id := range clock {
		clock.set(id, ahead)
	}
	startCluster(t, func(id string, cfg *node.Config) { cfg.Now = clock.of(id) }).play(t,
		scene{"a customer's TLS key", customerReads},
		scene{"once an hour", func(t *testing.T, c *testCluster) { usedOnceAnHour(t, c, clock, ahead) }})
}

// Each use of a grant is on the log once a grant, reader and hour.
func usedOnceAnHour(t *testing.T, c *testCluster, clock clocks, ahead time.Duration) {
	car := newVIN()
	subject := record.VehicleSubject(car)
	c.ack("leeds", c.reading(car, 50_000))
	pti := "inspection.example/leeds"
	for _, m := range []string{other, pti} {
		c.grant(car, jcs.Field{Name: "member", Value: jcs.Text(m)}, time.Now().Add(24*time.Hour), jcs.Text("all"))
	}
	step := func(when, member string, want int) {
		t.Helper()
		_, err := c.proof(c.as("turin", member), subject)
		must(t, err)
		if n := c.uses(car); n != want {
			t.Errorf("%s: %d uses are on the log, want %d", when, n, want)
		}
	}
	step("the first read", other, 1)
	step("again within the hour", other, 1)
	step("another reader within the hour", pti, 2)
	for id := range clock {
		clock.set(id, ahead+61*time.Minute)
	}
	step("61 minutes later", other, 3)
	step("and again", other, 3)
	step("the other reader, 61 minutes later", pti, 4)
}

// A TLS key may be bound to an actor: then its roles decide what it reads. A
// customer of the firm sees the vehicle's history, and not the workshop's.
func customerReads(t *testing.T, c *testCluster) {
	ctx, car := t.Context(), newVIN()
	subject := record.VehicleSubject(car)
	c.ack("leeds", c.reading(car, 50_000))
	d := c.draft(car)
	d.Type, d.Subjects = "diagnostic.scan/1", []string{"workshop/" + car}
	d.Body = jcs.Make(jcs.Field{Name: "source", Value: jcs.Text("workshop")}, jcs.Field{Name: "tool", Value: jcs.Text("a reader")})
	scan := c.ack("leeds", c.sign(d, c.signer)).Records[0].LeafHash

	key, err := keyfile.NewKey(keyfile.UseTLS, dealer, rand.Reader)
	must(t, err)
	identity, err := key.TLS()
	must(t, err)
	q := &cluster.Request{Kind: cluster.AskKey, Name: dealer, Origin: c.origin, Details: jcs.Make()}
	must(t, q.Add(key, "carl", jcs.Value{}))
	must(t, q.Check())
	c.about(dealer, "key.added/1", q.Body(), "chief")
	carl := c.clientAs("leeds", identity)
	reads := func(as string, what func(*client.Client) error, code string) {
		t.Helper()
		if err := try(func() error { return what(c.as("leeds", dealer)) }); err != nil {
			t.Errorf("the firm's own key: %v", err)
		}
		if err := try(func() error { return what(carl) }); code == "" && err != nil || code != "" && fault.Code(err) != code {
			t.Errorf("%s: %v, want %q", as, err, code)
		}
	}
	vehicle := func(cl *client.Client) error { _, err := cl.Proof(ctx, subject); return err }
	workshop := func(cl *client.Client) error { _, err := cl.Proof(ctx, subject, "workshop"); return err }
	one := func(cl *client.Client) error { _, err := cl.Get(ctx, "/v1/records/"+scan); return err }
	own := func(cl *client.Client) error { _, err := cl.Own(ctx, car); return err }
	recall := func(cl *client.Client) error { _, err := cl.Get(ctx, "/v1/campaigns/26V-014"); return err }

	// Neither a grant to the dealer nor one of its cases may reveal the vehicle to a customer.
	reading := c.reading(car, 51_000)
	c.ack("leeds", reading, c.asks(other, car, reading, 52_000))
	c.grantBy(other, car, toMember(dealer), time.Now().Add(24*time.Hour), jcs.Text("all"))
	customersCar, secret := newVIN(), make([]byte, 32)
	c.ack("leeds", c.reading(customersCar, 1000))
	link := jcs.Field{Name: "secret_sha256", Value: jcs.Text(fmt.Sprintf("%x", sha256.Sum256(secret)))}
	c.grant(customersCar, link, time.Now().Add(24*time.Hour), jcs.Text("all"))
	carl.Grant = base64.StdEncoding.EncodeToString(secret)

	for _, role := range []struct{ change, name, read, own string }{
		{"", "an actor without a role", "no_access", "forbidden"},
		{"customer", "a customer", "no_access", "forbidden"},
		{"technician", "a technician", "", ""},
	} {
		if role.change != "" {
			c.about(dealer, "role.granted/1", jsonBody(t, `{"actor":"carl","role":%q}`, role.change), "chief")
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
		_, err := c.proof(carl, record.VehicleSubject(customersCar), "notices")
		must(t, err)
	}
}
