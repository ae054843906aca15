package verify_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Keys and proof files are still valid after ten years.
func TestTenYearsAhead(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.file(vinA).Bytes()
	w.clock = time.UnixMilli(w.clock).AddDate(10, 0, 0).UnixMilli()
	accepted(t, old, w.options())
	w.reading(dealer, vinA, 180000, w.spare(dealer))
	w.addKey(dealer, ed25519Key(t, dealer, "of 2036"), "record")
	w.suspend(inspector)
	w.reinstate(inspector)
	w.appoint(2, w.govs[0], w.govs[1])
	w.seal()
	r := accepted(t, w.file(vinA).Bytes(), w.options())
	if r.Records != 7 || len(r.Warnings) != 0 {
		t.Errorf("%d records, %q", r.Records, r.Warnings)
	}
	for _, res := range r.Results {
		if res.Verdict.Refused() {
			t.Errorf("log index %d: %q", res.Index, res.Verdict)
		}
	}
	accepted(t, old, w.options())
}

// A closed log's files still verify and name its successor.
func TestAClosedLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.byGovernors("log.closed/1", "governance", obj("successor", successor))
	w.seal()
	r := accepted(t, w.file(vinA).Bytes(), w.options())
	if r.Governance.Closed != successor || len(r.Warnings) != 1 || r.Warnings[0] != "this log is closed; later records are in "+successor {
		t.Errorf("%q", r.Warnings)
	}
}

// A log with a higher feature level is reported as too new, not as forged.
func TestALogWithNewerFeatures(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.byGovernors("feature.raised/1", "governance", obj("level", 2))
	w.byGovernors("feature.raised/1", "governance", obj("level", 3))
	w.byGovernors("feature.raised/1", "governance", obj("level", 4))
	// This record has only one signature, as if the newer feature level allowed that.
	w.add(w.ballot("member.suspended/1", "member/"+dealer, obj("name", dealer, "reason", "unpaid")), w.govs[0])
	w.seal()
	refused(t, w.file(vinA).Bytes(), w.options(), "newer_needed", "the log is at feature level 4, this program at 3")
}

// New rules apply from the next record and retain all existing types.
func TestRulesOfANewVersion(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.publish(2, func(rules jcs.Value) jcs.Value {
		rules = mayWrite("odometer.reading/1", "DLR:technician", "PTI")(rules)
		return rules.With("types", jcs.Texts(append(rules.Get("types").Strings(), "vehicle.painted/1"))).
			With("rights", jcs.Array(append(rules.Get("rights").List, obj("read", []string{"V"}, "type", "vehicle.painted/1", "write", []string{"DLR:administrator"}))...))
	})
	fitter := w.byActor("fitter", "technician")
	key := ed25519Key(t, dealer, "of the office")
	w.addKey(dealer, key, "record", "actor", "office")
	e := painted(vinA)
	e.more = as("office")
	future := w.add(e, key)
	w.seal()
	r := accepted(t, w.file(vinA).Bytes(), w.options())
	if got := resultAt(t, r, fitter); got.Verdict != verify.Valid || got.Key.Actor != "fitter" {
		t.Errorf("%+v", got)
	}
	if got := resultAt(t, r, future); got.Verdict != verify.UnknownMeaning {
		t.Errorf("%+v", got)
	}
	if g := r.Governance; g.Rules.Version != 2 || len(g.Rules.Types) != len(record.Types())+1 {
		t.Errorf("%+v", g.Rules)
	}
}

// A court's file includes the access history with grants and their uses.
func TestACourtsFileHasTheGrants(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	sale := w.access("access.granted/1", dealer, vinA, grantBody("basis", "presence", "reading_ref", w.ref("newest")))
	fleet := w.access("access.granted/1", maker, vinA, grantBody("grantee", obj("member", "fleet.example"), "basis", "fleet_contract"))
	used := w.access("access.used/1", dealer, vinA, usedBody(w.hashAt(sale)))
	over := w.access("access.revoked/1", dealer, vinA, obj("grant", w.hashAt(sale)))
	byMaker := w.access("access.revoked/1", maker, vinA, obj("grant", w.hashAt(sale)))
	w.seal()
	f := w.court()
	r := accepted(t, f.Bytes(), w.options())
	for _, i := range []uint64{sale, fleet, used, over, byMaker} {
		if got := resultAt(t, r, i); got.Verdict != verify.Valid || got.Subject != "access/"+vinA {
			t.Errorf("log index %d: %q %s", i, got.Verdict, got.Reason)
		}
	}
	if r.Records != 6 {
		t.Errorf("%d records are counted as the vehicle's own", r.Records)
	}
	// A grant may be withheld while its revocation remains visible.
	h := f.History("access/" + vinA)
	h.Entries[0].Note = nil
	accepted(t, f.Bytes(), w.options())
}

// From feature level 2, the deciding manufacturer is matched by its complete identifier. Earlier decisions remain
// valid.
func TestManufacturerMatchingByLevel(t *testing.T) {
	t.Parallel()
	a := ask(t)
	for name, wmi := range map[string]string{"shared.example": "SA9", "small.example": "SA9123", "six.example": "VF1001", "large.example": "VF1"} {
		i := a.admit(name, func(b jcs.Value) jcs.Value { return b.With("wmi", jcs.Texts([]string{wmi})) }, "MFR")
		a.apply(i, a.newest(i))
	}
	check := func(vin string, want ...string) {
		t.Helper()
		if _, makers := a.auth.NoticeHistories("vehicle/"+vin, nil); !slices.Equal(makers, want) {
			t.Errorf("level %d: the makers of %s are %q, want %q", a.auth.Governance.Level, vin, makers, want)
		}
	}
	check("SA9AAAA1111123456", "shared.example", "small.example")
	check("SA9AAAA1111999456", "shared.example")
	check("VF1AAAA1111001456", "large.example", "six.example")
	i := a.byGovernors("feature.raised/1", "governance", obj("level", 2))
	a.apply(i, a.newest(i))
	check("SA9AAAA1111123456", "small.example")
	check("SA9AAAA1111999456")
	check("VF1AAAA1111001456", "large.example")
}

// From feature level 2, a policy cannot reuse a former cosigner key under another name.
func TestAFormerKeyUnderAnotherName(t *testing.T) {
	t.Parallel()
	for level, want := range map[int]string{1: "", 2: "policy_former"} {
		a := ask(t)
		if level == 2 {
			i := a.byGovernors("feature.raised/1", "governance", obj("level", 2))
			a.apply(i, a.newest(i))
		}
		old := a.hosts[0]
		renamed := mustCosigner(a.world, a.origin+"/node/outside", a.origin+"/node/"+old.id)
		public := func(s certs.Signer) string {
			v, err := certs.ParseVKey(s.VKey())
			a.must(err)
			return string(v.Public())
		}
		if public(renamed) != public(old.cosigner) {
			t.Fatal("it is not the same key")
		}
		h := a.replaced(old, " 2", "cosigner")
		policy := a.policyNow(append([]host{h}, a.hosts[1:]...))
		policy = strings.Replace(policy, "group ", "witness former "+renamed.VKey()+"\ngroup ", 1)
		i := a.changeHost(h, policy, "cosigner")
		err := a.auth.Check(a.open(a.newest(i)), verify.Place{Index: i, Time: a.clock}, certs.VerifyEd25519)
		if got := fault.Code(err); err == nil && want != "" || err != nil && got != want {
			t.Errorf("level %d: %v, want %q", level, err, want)
		}
	}
}
