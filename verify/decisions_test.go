package verify_test

import (
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// atLevel returns the test log after the governors have raised it to a feature level.
func atLevel(t testing.TB, level int) *asked {
	a := ask(t)
	for next := 2; next <= level; next++ {
		a.take(a.byGovernors("feature.raised/1", "governance", obj("level", next)))
	}
	a.seal()
	return a
}

// decide signs an unchained decision without logging it. Each decision has a greater ID than the previous one.
func (a *asked) decide(typ string, body jcs.Value, refs ...string) []byte {
	a.seal() // advances the clock
	e := envelope{typ, a.govs[0].Name(), []string{"governance"}, body, nil}
	if name := body.Get("name").Str; name != "" {
		e.subjects = []string{"member/" + name}
	}
	if refs = append(a.auth.BallotRefs(), refs...); len(refs) > 0 {
		e.more = []jcs.Field{{Name: "refs", Value: jcs.Texts(refs)}}
	}
	return a.signed(a.text(e), a.govs[:a.need]...)
}

// offer logs a note if the authority accepts it, and otherwise returns the refusal.
func (a *asked) offer(note []byte) error {
	r, at := a.open(note), verify.Place{Index: uint64(len(a.leaves)), Time: a.clock}
	if err := a.auth.Check(r, at, certs.VerifyEd25519); err != nil {
		return err
	}
	a.take(a.put(note, r.Subjects...))
	return nil
}

func (a *asked) keyBody(key certs.Signer, use string, more ...any) jcs.Value {
	return obj(append([]any{"key", key.VKey(), "name", dealer, "pop", []string{a.pop(key, use)}, "use", use}, more...)...)
}

func suspendDealer(reason string) jcs.Value { return obj("name", dealer, "reason", reason) }

func TestUnchainedDecisionsNeedLevelThree(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 2)
	unchained := a.decide("member.suspended/1", suspendDealer("fraud"))
	wants(t, a.offer(unchained), "prev", "")
	wants(t, a.offer(a.decide("feature.raised/1", obj("level", 3))), "prev", "")

	// Raising the level does not revive a chained decision that has been voided.
	voided := a.signed(a.text(a.ballot("member.suspended/1", "member/"+dealer, suspendDealer("unpaid"))), a.govs[:a.need]...)
	a.take(a.grantRole(dealer, "anna", "technician"))
	a.take(a.byGovernors("feature.raised/1", "governance", obj("level", 3)))
	wants(t, a.offer(voided), "prev", "")
	a.must(a.offer(unchained))
}

func TestAdministratorsCannotOmitPrev(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	e := envelope{"role.granted/1", dealer, []string{"member/" + dealer}, obj("actor", "anna", "name", dealer, "role", "technician"), nil}
	wants(t, a.offer(a.signed(a.text(e), a.office(dealer))), "actor", "")
	e.more = as("office")
	wants(t, a.offer(a.signed(a.text(e), a.office(dealer))), "prev", "")
}

func TestReinstatementCancelsASignedSuspension(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	regretted := a.decide("member.suspended/1", suspendDealer("fraud"))
	a.must(a.offer(a.decide("member.reinstated/1", obj("name", dealer))))
	wants(t, a.offer(regretted), "superseded", "")
	if got := a.auth.Members[dealer].Suspended; got != nil {
		t.Errorf("the member is suspended: %+v", got)
	}
}

func TestDecisionsOnOneMatterApplyOnlyInOrder(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	heldBack := a.decide("member.suspended/1", suspendDealer("unpaid"))
	a.must(a.offer(a.decide("member.suspended/1", suspendDealer("late"))))
	since := a.auth.Members[dealer].Suspended.Index
	release := a.decide("member.reinstated/1", obj("name", dealer))
	a.must(a.offer(a.decide("member.suspended/1", suspendDealer("fraud"))))
	wants(t, a.offer(release), "superseded", "")
	if got := *a.auth.Members[dealer].Suspended; got.Reason != "fraud" || got.Index != since {
		t.Errorf("after a second suspension: %+v", got)
	}
	// A chained decision also supersedes earlier ones.
	a.seal()
	a.take(a.reinstate(dealer))
	wants(t, a.offer(heldBack), "superseded", "")

	admin := a.decide("key.added/1", a.keyBody(ed25519Key(t, dealer, "third"), "admin", "actor", "foreman"))
	a.must(a.offer(a.decide("role.revoked/1", obj("actor", "foreman", "name", dealer, "role", "administrator"))))
	wants(t, a.offer(admin), "superseded", "")
}

func TestADecisionCannotBePostdatedForEver(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	ahead := (26 * time.Hour).Milliseconds()
	a.clock += ahead
	e := envelope{"member.suspended/1", a.govs[0].Name(), []string{"member/" + dealer}, suspendDealer("fraud"), nil}
	unchained := a.signed(a.text(e), a.govs[:a.need]...)
	chained := a.signed(a.text(a.ballot(e.typ, e.subjects[0], e.body)), a.govs[:a.need]...)
	a.clock -= ahead
	wants(t, a.offer(unchained), "future", "")
	wants(t, a.offer(chained), "future", "")
}

func TestUnchainedDecisionsOnNodesAndGovernors(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	inForce := a.auth.Governance.Policies[0]
	removal := func(id string, refs ...string) []byte {
		policy := numbered(2, a.policyOf(without(a.hosts, id)))
		return a.decide("node.removed/1", obj("id", id, "policy", lines(policy), "reason", "left"), refs...)
	}
	move := func(address string) []byte {
		return a.decide("node.changed/1", a.changeBody(a.hosts[0], "").With("address", jcs.Text(address)))
	}
	wants(t, a.offer(removal("ulm")), "superseded", "")
	first, second, ulm, lyon := move("a.example:1"), move("b.example:1"), removal("ulm", inForce), removal("lyon", inForce)
	rules := a.decide("rules.published/1", a.genesis().Get("rules").With("version", jcs.Number(2)))
	pending := []([]byte){move("c.example:1"), a.decide("member.suspended/1", suspendDealer("fraud"))}
	governors := a.decide("governors.changed/1", a.governorsBody(2, a.govs[:2]...))
	for _, note := range [][]byte{rules, ulm, second} {
		a.must(a.offer(note))
	}
	wants(t, a.offer(first), "superseded", "")
	wants(t, a.offer(second), "superseded", "")
	wants(t, a.offer(lyon), "superseded", "")
	wants(t, a.offer(rules), "rules_version", "")
	a.must(a.offer(governors))
	for _, note := range append(pending, governors) {
		wants(t, a.offer(note), "stale_ballot", "")
	}
}

// A thief who registers and revokes the governors' key first does not stop it from working, and earlier records keep
// their labels.
func TestADecisionDisplacesAClaimedKey(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	key := ed25519Key(t, dealer, "wanted")
	decision := a.decide("key.added/1", a.keyBody(key, "record"))
	a.take(a.addKey(dealer, key, "record"))
	before := a.take(a.reading(dealer, vinA, 40_000, key))
	a.take(a.revokeKey(dealer, key, "lost", ""))
	a.must(a.offer(decision))
	after := a.take(a.reading(dealer, vinA, 40_001, key))
	wants(t, a.offer(a.decide("key.added/1", a.keyBody(key, "record"))), "key_reused", "")
	wantVerdicts := func(want map[uint64]verify.Verdict) {
		t.Helper()
		a.seal()
		options := a.options()
		options.Now = a.now()
		results := accepted(t, a.file(vinA).Bytes(), options).Results
		for index, verdict := range want {
			i := slices.IndexFunc(results, func(r verify.Result) bool { return r.Index == index })
			if got := results[i].Verdict; got != verdict {
				t.Errorf("log index %d is %q, want %q", index, got, verdict)
			}
		}
	}
	wantVerdicts(map[uint64]verify.Verdict{before: verify.KeyLaterLost, after: verify.Valid})
	a.take(a.revokeKey(dealer, key, "compromised", record.FormatUTC(start)))
	wantVerdicts(map[uint64]verify.Verdict{before: verify.LaterCompromised, after: verify.LaterCompromised})
}

// Keys that a thief registered through a displaced admin key still fall with the stolen key. Keys registered after the
// displacement do not.
func TestCompromiseFollowsDisplacedKeys(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	admin, early, late := ed25519Key(t, dealer, "admin"), ed25519Key(t, dealer, "early"), ed25519Key(t, dealer, "late")
	register := func(key certs.Signer) {
		body := a.following("member/"+dealer, a.keyBody(key, "record"))
		a.take(a.add(envelope{"key.added/1", dealer, []string{"member/" + dealer}, body, as("anna")}, admin))
	}
	since := record.FormatUTC(a.now())
	decision := a.decide("key.added/1", a.keyBody(admin, "admin", "actor", "anna"))
	a.take(a.addKey(dealer, admin, "admin", "actor", "anna"))
	register(early)
	a.must(a.offer(decision))
	register(late)
	stolen := certs.FormatID(a.office(dealer).ID())
	a.must(a.offer(a.decide("key.revoked/1", obj("key_id", stolen, "name", dealer, "reason", "compromised", "since", since))))
	inForce := func(key certs.Signer) bool { return registered(a.auth, key).Live() }
	if !inForce(admin) || inForce(early) || !inForce(late) {
		t.Errorf("in force: admin key %v, early key %v, late key %v", inForce(admin), inForce(early), inForce(late))
	}
}

// registered returns the dealer's current registration of a key, or nil.
func registered(auth *verify.Authority, key certs.Signer) *verify.Key {
	for _, k := range auth.Members[dealer].Keys {
		if k.VKey == key.VKey() {
			return k
		}
	}
	return nil
}

// Two keys can have the same ID. A member that registers such a twin does not block the governors' key.
func TestADecisionDisplacesAKeyWithTheSameID(t *testing.T) {
	t.Parallel()
	a := atLevel(t, 3)
	wanted, twin := ed25519Key(t, dealer, "twin 33841"), ed25519Key(t, dealer, "twin 58949")
	if wanted.ID() != twin.ID() {
		t.Fatal("the test's keys no longer share an ID")
	}
	decision := a.decide("key.added/1", a.keyBody(wanted, "record"))
	a.take(a.addKey(dealer, twin, "record"))
	a.take(a.reading(dealer, vinA, 40_000, twin))
	a.must(a.offer(decision))
	a.must(a.offer(a.signed(a.text(readingOf(dealer, vinA, 40_001)), wanted)))
	wants(t, a.offer(a.signed(a.text(readingOf(dealer, vinA, 40_002)), twin)), "signature", "")
	a.seal()
	accepted(t, a.file(vinA).Bytes(), a.options())
}
