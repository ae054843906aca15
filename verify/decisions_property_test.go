package verify_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// signedDecision is a decision, with an independent statement of its matters and its effect.
type signedDecision struct {
	note    []byte
	matters []string
	inForce func(m *verify.Member) bool
	applied bool
}

// contest is a log on which the governors decide about a dealer, whose administrators write whatever they can.
type contest struct {
	*asked
	keys      []certs.Signer    // every key that the dealer has or that anyone has proposed
	uses      map[string]string // proposed use of each new key, by verifier key
	decisions []*signedDecision // in the order of drafting
	suspended bool              // whether the dealer is suspended once all decisions are applied
}

var (
	contestActors = rapid.SampledFrom([]string{"office", "foreman", "anna"})
	contestRoles  = rapid.SampledFrom([]string{"administrator", "technician"})
)

func (c *contest) newKey(t *rapid.T) certs.Signer {
	key := ed25519Key(c.t, dealer, fmt.Sprint("contest ", len(c.keys)))
	c.keys, c.uses[key.VKey()] = append(c.keys, key), rapid.SampledFrom([]string{"record", "admin"}).Draw(t, "use")
	return key
}

func (c *contest) revocation(t *rapid.T) (certs.Signer, jcs.Value) {
	known := slices.DeleteFunc(slices.Clone(c.keys), func(k certs.Signer) bool { return registered(c.auth, k) == nil })
	key := known[rapid.IntRange(0, len(known)-1).Draw(t, "key")]
	reason := rapid.SampledFrom([]string{"retired", "lost", "compromised"}).Draw(t, "reason")
	body := obj("key_id", certs.FormatID(key.ID()), "name", dealer, "reason", reason)
	if reason == "compromised" {
		ago := rapid.Int64Range(0, 48).Draw(t, "hours ago")
		body = body.With("since", jcs.Text(record.FormatUTC(c.now().Add(-time.Duration(ago)*time.Hour))))
	}
	return key, body
}

// sign lets the governors sign a random decision.
func (c *contest) sign(t *rapid.T) {
	d := &signedDecision{}
	actor, role := contestActors.Draw(t, "actor"), contestRoles.Draw(t, "role")
	switch kind := rapid.SampledFrom([]string{"suspension", "details", "grant", "take", "add", "revoke"}).Draw(t, "kind"); kind {
	case "suspension":
		suspend, reason := !c.suspended, fmt.Sprint("reason", len(c.decisions))
		if c.suspended = suspend; suspend {
			d.note = c.decide("member.suspended/1", suspendDealer(reason))
		} else {
			d.note = c.decide("member.reinstated/1", obj("name", dealer))
		}
		d.matters, d.inForce = []string{kind}, func(m *verify.Member) bool { return (m.Suspended != nil) == suspend }
	case "details":
		name := fmt.Sprint("Name ", len(c.decisions))
		d.note = c.decide("member.changed/1", obj("legal_name", name, "name", dealer))
		d.matters, d.inForce = []string{kind}, func(m *verify.Member) bool { return m.LegalName == name }
	case "grant", "take":
		typ := map[string]string{"grant": "role.granted/1", "take": "role.revoked/1"}[kind]
		d.note = c.decide(typ, obj("actor", actor, "name", dealer, "role", role))
		d.matters = []string{actor + role}
		d.inForce = func(m *verify.Member) bool { return m.HasRole(actor, role) == (kind == "grant") }
	case "add":
		key := c.newKey(t)
		d.note, d.matters = c.decide("key.added/1", c.keyBody(key, c.uses[key.VKey()], "actor", actor)), []string{key.VKey()}
		if c.uses[key.VKey()] == "admin" {
			d.matters = append(d.matters, actor+"administrator")
		}
		d.inForce = func(*verify.Member) bool {
			k := registered(c.auth, key)
			return k.Live() && k.Actor == actor && k.Use == c.uses[key.VKey()] && k.By == ""
		}
	case "revoke":
		key, body := c.revocation(t)
		d.note, d.matters = c.decide("key.revoked/1", body), []string{key.VKey()}
		d.inForce = func(*verify.Member) bool {
			rev, since := registered(c.auth, key).Revoked, body.Get("since").Str
			return rev != nil && (since == "" || rev.Reason == "compromised" && rev.Since <= since)
		}
	}
	c.decisions = append(c.decisions, d)
}

// interfere lets one of the dealer's admin keys attempt a random change, which may use a key from a pending decision.
func (c *contest) interfere(t *rapid.T) {
	admins := slices.DeleteFunc(slices.Clone(c.keys), func(key certs.Signer) bool {
		k := registered(c.auth, key)
		return k == nil || k.Use != "admin" || !k.Live()
	})
	if len(admins) == 0 {
		return
	}
	admin := admins[rapid.IntRange(0, len(admins)-1).Draw(t, "admin")]
	actor := contestActors.Draw(t, "actor")
	typ := rapid.SampledFrom([]string{"role.granted/1", "role.revoked/1", "key.added/1", "key.revoked/1"}).Draw(t, "type")
	body := obj("actor", actor, "name", dealer, "role", contestRoles.Draw(t, "role"))
	switch typ {
	case "key.added/1":
		key := c.keys[len(c.keys)-1]
		if registered(c.auth, key) != nil {
			key = c.newKey(t)
		}
		body = c.keyBody(key, rapid.SampledFrom([]string{"record", "admin"}).Draw(t, "use"), "actor", actor)
	case "key.revoked/1":
		_, body = c.revocation(t)
	}
	subject := "member/" + dealer
	e := envelope{typ, dealer, []string{subject}, c.following(subject, body), as(registered(c.auth, admin).Actor)}
	_ = c.offer(c.signed(c.text(e), admin)) // the log may refuse the dealer's record
}

// submit offers a decision, unless it must wait for an earlier decision on the same matter. The log must accept it the
// first time, with its full effect, and never again.
func (c *contest) submit(t *rapid.T, i int) {
	d := c.decisions[i]
	for _, earlier := range c.decisions[:i] {
		if !earlier.applied && slices.ContainsFunc(earlier.matters, func(m string) bool { return slices.Contains(d.matters, m) }) {
			return
		}
	}
	switch err := c.offer(d.note); {
	case d.applied && fault.Code(err) != "superseded":
		t.Fatalf("a replay gave %v:\n%s", err, d.note)
	case d.applied:
	case err != nil:
		t.Fatalf("refused with %v:\n%s", err, d.note)
	case !d.inForce(c.auth.Members[dealer]):
		t.Fatalf("accepted without effect:\n%s", d.note)
	}
	d.applied = true
}

// Whatever a member writes, each decision about it applies exactly once, and the verifier agrees.
func TestEveryDecisionAppliesExactlyOnce_Long(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		c := &contest{asked: atLevel(t, verify.FeatureLevel), uses: map[string]string{}}
		admins, workshop, _ := memberKeys(t, c.world, dealer)
		c.keys = append(admins, workshop, c.spare(dealer))
		rt.Repeat(map[string]func(*rapid.T){
			"sign": c.sign, "interfere": c.interfere, "interfere again": c.interfere,
			"submit": func(rt *rapid.T) {
				if len(c.decisions) > 0 {
					c.submit(rt, rapid.IntRange(0, len(c.decisions)-1).Draw(rt, "decision"))
				}
			},
			"restart": func(*rapid.T) { c.auth = c.decoded(t) },
		})
		for range 2 {
			for i := range c.decisions {
				c.submit(rt, i)
			}
		}
		c.seal()
		report := verify.Verify(c.file(vinA).Bytes(), c.options())
		if !report.Verified {
			rt.Fatalf("the verifier rejects the log: %v", report.Failure)
		}
	})
}
