package verify_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// reader returns a Reader for a member of the given kind.
func reader(kind string, change ...func(*verify.Member)) verify.Reader {
	m := &verify.Member{Name: "reader.example", Kinds: []string{kind}}
	for _, c := range change {
		c(m)
	}
	return verify.Reader{Member: m}
}

// A member can read its own records, even after its membership ends. A party to a case can read the case's targets
// until a month after it closes.
func TestAccessToSingleRecords(t *testing.T) {
	t.Parallel()
	a := ask(t)
	r := a.open(a.newest(a.reading(dealer, vinA, 31000, a.workshop(dealer))))
	now, over := a.now(), func(m *verify.Member) { m.ValidTo = "2026-01-02" }
	by := func(name string, change ...func(*verify.Member)) verify.Reader {
		who := reader("FLT", change...)
		who.Member.Name = name
		return who
	}
	customer := by(dealer)
	customer.Actor, customer.Member.Roles = "carl", map[string][]string{"carl": {"customer"}}
	about := func(ended time.Time, records ...string) []cases.Part {
		c := cases.Part{Status: cases.Status{Case: strings.Repeat("1", 64), Kind: "dispute", State: "opened", By: cases.Party{Member: "reader.example"}}, Records: records}
		if !ended.IsZero() {
			c.Ended = ended.UnixMilli()
		}
		return []cases.Part{c}
	}
	open, hash := time.Time{}, verify.Hex(r.Hash)
	for _, c := range []struct {
		what  string
		who   verify.Reader
		cases []cases.Part
		sees  bool
	}{
		{"who wrote it", by(dealer), nil, true},
		{"who wrote it, no member any more", by(dealer, over), nil, true},
		{"who wrote it, suspended", by(dealer, func(m *verify.Member) { m.Suspended = &verify.Suspension{} }), nil, false},
		{"a customer of who wrote it", customer, nil, false},
		{"another one", by("reader.example"), nil, false},
		{"a party to a dispute about it", by("reader.example"), about(open, hash), true},
		{"a party, no member any more", by("reader.example", over), about(open, hash), false},
		{"a party to a dispute about another one", by("reader.example"), about(open, strings.Repeat("0", 64)), false},
		{"a party, a month after the end", by("reader.example"), about(now.AddDate(0, -1, 1), hash), true},
		{"a party, later", by("reader.example"), about(now.AddDate(0, -1, -1), hash), false},
		{"somebody else than the parties", by("else.example"), about(open, hash), false},
	} {
		v := &verify.Vehicle{VIN: vinA, Authors: map[string]bool{}, Cases: c.cases}
		if _, err := a.auth.MaySee(c.who, v, r, now); (err == nil) != c.sees {
			t.Errorf("%s: %v, want %v", c.what, err, c.sees)
		}
	}

	// A member that wrote every record can see that the history is complete.
	v := &verify.Vehicle{VIN: vinA, Authors: map[string]bool{}}
	opens := func(who verify.Reader, class string) bool {
		_, err := a.auth.MayOpen(who, v, class, now)
		return err == nil
	}
	a.auth.Take(v, r, 1)
	if !opens(by(dealer), "V") || !opens(by(dealer), "W") || opens(by(dealer), "A") || opens(customer, "V") || opens(by(dealer, over), "V") || opens(by("reader.example"), "V") {
		t.Error("a history all of whose records are one member's is not that member's alone")
	}
	a.auth.Take(v, &record.Record{Type: "odometer.reading/1", Author: "else.example", Sigs: r.Sigs}, 2)
	if opens(by(dealer), "V") {
		t.Error("with another one's record it is still open")
	}
}

// A workshop case is visible to the staff who handle it, including the manufacturer's financier who pays the claim.
func TestCaseVisibility(t *testing.T) {
	t.Parallel()
	a := ask(t)
	for role, want := range map[string][2]bool{"": {false, false}, "customer": {false, false}, "financier": {true, true}, "support": {true, true}} {
		who := reader("MFR", func(m *verify.Member) { m.Roles = map[string][]string{"someone": {role}} })
		if who.Actor = "someone"; role == "" {
			who.Member.Roles = nil
		}
		for i, history := range []string{"vehicle/", "workshop/"} {
			s := cases.Status{Subject: history + vinA, Kind: "return", State: "requested", By: cases.Party{Member: "reader.example"}}
			if got := a.auth.TakesPart(who, &s); got != want[i] {
				t.Errorf("%q, a case of %s: %v", role, history, got)
			}
		}
	}
}

// granted logs a grant by the dealer for the first vehicle.
func (a *asked) granted(change func(jcs.Value) jcs.Value) *record.Record {
	a.t.Helper()
	body := grantBody()
	if change != nil {
		body = change(body)
	}
	return a.open(a.newest(a.access("access.granted/1", dealer, vinA, body)))
}

func secretOf(n byte) []byte { return slices.Repeat([]byte{n}, 32) }

func secretHash(n byte) string {
	h := sha256.Sum256(secretOf(n))
	return hex.EncodeToString(h[:])
}

// A grant is limited by scope, grantee and time, and each denial has a specific code.
func TestGrantScope(t *testing.T) {
	t.Parallel()
	a := ask(t)
	a.auth.Governance.Rules.Read["diagnostic.scan/1"] = []string{"W"}
	expires := time.Date(2026, 6, 3, 8, 0, 0, 0, time.UTC)
	link := verify.Reader{Secret: secretOf(1)}
	member := reader("INS")
	to := func(m string) func(jcs.Value) jcs.Value {
		return func(b jcs.Value) jcs.Value { return b.With("grantee", obj("member", m)) }
	}
	types := func(ts ...string) func(jcs.Value) jcs.Value {
		return func(b jcs.Value) jcs.Value { return b.With("types", jcs.Texts(ts)) }
	}
	days := func(b jcs.Value) jcs.Value {
		return b.With("from", jcs.Text("2025-01-01")).With("to", jcs.Text("2025-12-31"))
	}
	for _, c := range []struct {
		name   string
		grant  func(jcs.Value) jcs.Value
		who    verify.Reader
		typ    string
		day    string
		now    time.Time
		code   string
		opened string // expected error code; empty if access is allowed
	}{
		{"with the link", nil, link, "odometer.reading/1", "2026-05-04", a.now(), "", ""},
		{"with the link, what is the workshop's", nil, link, "diagnostic.scan/1", "2026-05-04", a.now(), "", ""},
		{"with the link, who read it before", nil, link, "access.used/1", "2026-05-04", a.now(), "", ""},
		{"with the link, at the last moment", nil, link, "odometer.reading/1", "2026-05-04", expires.Add(-time.Millisecond), "", ""},
		{"expired", nil, link, "odometer.reading/1", "2026-05-04", expires, "grant_expired", "grant_expired"},
		{"with another secret", nil, verify.Reader{Secret: secretOf(2)}, "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"with half of the secret", nil, verify.Reader{Secret: secretOf(1)[:16]}, "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"with the hash of the secret", nil, verify.Reader{Secret: []byte(secretHash(1))}, "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"without the secret", nil, verify.Reader{}, "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"of an empty secret", to("other.example"), verify.Reader{Secret: []byte{}}, "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"a member's link with its own key", nil, member, "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"to a member", to("reader.example"), member, "odometer.reading/1", "2026-05-04", a.now(), "", ""},
		{"to another member", to("other.example"), member, "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"to a member that is suspended since", to("reader.example"), reader("INS", func(m *verify.Member) { m.Suspended = &verify.Suspension{} }), "odometer.reading/1", "2026-05-04", a.now(), "no_access", "no_access"},
		{"for this type", types("service.visit/1", "odometer.reading/1"), link, "odometer.reading/1", "2026-05-04", a.now(), "", ""},
		{"for another type", types("service.visit/1"), link, "odometer.reading/1", "2026-05-04", a.now(), "grant_scope", ""},
		{"for another history", types("service.visit/1"), link, "diagnostic.scan/1", "2026-05-04", a.now(), "grant_scope", "grant_scope"},
		{"for these days, the first", days, link, "odometer.reading/1", "2025-01-01", a.now(), "", ""},
		{"for these days, the last", days, link, "odometer.reading/1", "2025-12-31", a.now(), "", ""},
		{"for these days, the day before", days, link, "odometer.reading/1", "2024-12-31", a.now(), "grant_scope", ""},
		{"for these days, the day after", days, link, "odometer.reading/1", "2026-01-01", a.now(), "grant_scope", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := a.granted(c.grant)
			v := &verify.Vehicle{VIN: vinA, Authors: map[string]bool{dealer: true}, Grants: []verify.Grant{verify.GrantOf(r)}}
			if len(v.Grants) != 1 || v.Grants[0].Hash != verify.Hex(r.Hash) || v.Grants[0].Author != dealer {
				t.Fatalf("%+v", v.Grants)
			}
			by, err := a.auth.MayRead(c.who, v, c.typ, nil, c.day, c.now)
			if fault.Code(err) != c.code && !(err == nil && c.code == "") || (by == nil) != (err != nil) {
				t.Errorf("%v by %v, want %q", err, by, c.code)
			}
			class := map[string]string{"odometer.reading/1": "V", "diagnostic.scan/1": "W", "access.used/1": "A"}[c.typ]
			if _, err := a.auth.MayOpen(c.who, v, class, c.now); fault.Code(err) != c.opened && !(err == nil && c.opened == "") {
				t.Errorf("opening: %v, want %q", err, c.opened)
			}
		})
	}
}

// The state machine resolves a record's references across the whole log.
func TestReferences(t *testing.T) {
	t.Parallel()
	a := ask(t)
	mine := a.open(a.leaves[a.places["newest"]])
	grant := a.granted(func(b jcs.Value) jcs.Value { return b.With("reading_ref", jcs.Text(verify.Hex(mine.Hash))) })
	revoked := a.open(a.newest(a.access("access.revoked/1", dealer, vinA, obj("grant", verify.Hex(grant.Hash)))))
	ask := func(r, other *record.Record) error { return a.auth.CheckReference(r, r.References()[0], other) }
	for _, c := range []struct {
		name     string
		r, other *record.Record
		code     string
	}{
		{"a reading", grant, mine, ""},
		{"a grant", revoked, grant, ""},
		{"nothing", grant, nil, "reference"},
		{"another type", grant, a.open(a.leaves[a.places["visit"]]), "reference"},
		{"another car's reading", grant, a.open(a.leaves[a.places["other car"]]), "reference"},
		{"a reading for a grant", revoked, mine, "reference"},
		{"another car's grant", revoked, a.open(a.newest(a.access("access.granted/1", dealer, vinB, grantBody()))), "reference"},
	} {
		if err := ask(c.r, c.other); fault.Code(err) != c.code && !(err == nil && c.code == "") {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

// A revoked grant gives no access, but does not affect other grants.
func TestARevokedGrant(t *testing.T) {
	t.Parallel()
	a := ask(t)
	first, second := a.granted(nil), a.granted(func(b jcs.Value) jcs.Value { return b.With("types", jcs.Texts([]string{"odometer.reading/1"})) })
	after := []verify.Grant{verify.GrantOf(first), verify.GrantOf(second)}
	after[0].Revoked = true
	link := verify.Reader{Secret: secretOf(1)}
	v := &verify.Vehicle{VIN: vinA, Grants: after}
	if by, err := a.auth.MayRead(link, v, "odometer.reading/1", nil, "2026-05-04", a.now()); err != nil || by.Hash != verify.Hex(second.Hash) {
		t.Errorf("%+v, %v", by, err)
	}
	_, err := a.auth.MayRead(link, v, "service.visit/1", nil, "2026-05-04", a.now())
	wants(t, err, "grant_scope", "for other records of this vehicle")
	v.Grants = after[:1]
	_, err = a.auth.MayRead(link, v, "odometer.reading/1", nil, "2026-05-04", a.now())
	wants(t, err, "grant_revoked", "the grant was revoked")
	v.Grants = nil // the grant is for another vehicle
	_, err = a.auth.MayRead(link, v, "odometer.reading/1", nil, "2026-05-04", a.now())
	wants(t, err, "no_access", "this reader has neither a grant nor a right of its own to this vehicle")
}

// A type's read class comes from the rules, or else from its definition. An unknown type is readable only with an
// unrestricted grant.
func TestTheClassOfAType(t *testing.T) {
	t.Parallel()
	a := ask(t)
	v := &verify.Vehicle{VIN: vinA, Authors: map[string]bool{"reader.example": true}}
	read := func(typ string) error {
		_, err := a.auth.MayRead(reader("PTI"), v, typ, nil, "2026-05-04", a.now())
		return err
	}
	wants(t, read("service.visit/1"), "", "")
	a.auth.Governance.Rules.Read["service.visit/1"] = []string{"W"}
	wants(t, read("service.visit/1"), "no_access", "this reader has neither a grant nor a right of its own to this vehicle")
	a.auth.Governance.Rules.Read["service.visit/1"] = []string{"W", "V"}
	wants(t, read("service.visit/1"), "", "")
	delete(a.auth.Governance.Rules.Read, "service.visit/1")
	wants(t, read("service.visit/1"), "", "")
	delete(a.auth.Governance.Rules.Read, "access.granted/1")
	wants(t, read("access.granted/1"), "no_access", "this reader has neither a grant nor a right of its own to this vehicle")
	wants(t, read("vehicle.painted/1"), "no_access", "this reader has neither a grant nor a right of its own to this vehicle")
}

// A generic case record takes the read class of its history. A record in two histories is readable by readers of
// either.
func TestReadClassFollowsTheHistory(t *testing.T) {
	t.Parallel()
	a := ask(t)
	v := &verify.Vehicle{VIN: vinA, Authors: map[string]bool{"reader.example": true}}
	shop, car, campaign := []string{"workshop/" + vinA}, []string{"vehicle/" + vinA}, []string{"campaign/26V-014", "vehicle/" + vinA}
	for _, c := range []struct {
		kind, typ string
		on        []string
		code      string
	}{
		{"PTI", "case.evidence/1", car, ""}, {"PTI", "case.evidence/1", shop, "no_access"}, {"INS", "case.message/1", shop, "no_access"},
		{"DLR", "case.evidence/1", shop, ""}, {"ARB", "case.withdrawn/1", shop, "no_access"}, {"AUD", "case.evidence/1", shop, "no_access"}, {"AUD", "case.evidence/1", car, ""},
		{"PTI", "warranty.claim/1", shop, "no_access"}, {"DLR", "warranty.claim/1", shop, ""}, {"ARB", "part.order/1", shop, "no_access"}, {"FLT", "part.return/1", shop, "no_access"},
		{"FIN", "recall.affects/1", campaign, ""}, {"PTI", "recall.remedied/1", campaign, ""},
	} {
		_, err := a.auth.MayRead(reader(c.kind), v, c.typ, c.on, "2026-05-04", a.now())
		wants(t, err, c.code, "")
	}
	stranger := &verify.Vehicle{VIN: vinA, Authors: map[string]bool{dealer: true}}
	for _, c := range []struct {
		typ   string
		on    []string
		types []string // types covered by the grant; nil for all
		code  string
	}{
		{"case.evidence/1", shop, nil, ""},
		{"case.evidence/1", car, []string{"case.evidence/1"}, ""},
		{"case.evidence/1", shop, []string{"case.evidence/1"}, "grant_scope"}, // like a buyer's, this grant covers only the vehicle history
		{"case.evidence/1", shop, []string{"case.evidence/1", "warranty.claim/1"}, ""},
		{"warranty.claim/1", shop, []string{"odometer.reading/1", "recall.affects/1"}, "grant_scope"},
		{"recall.affects/1", campaign, []string{"recall.affects/1"}, ""},
	} {
		r := a.granted(func(b jcs.Value) jcs.Value {
			if c.types == nil {
				return b
			}
			return b.With("types", jcs.Texts(c.types))
		})
		stranger.Grants = []verify.Grant{verify.GrantOf(r)}
		_, err := a.auth.MayRead(verify.Reader{Secret: secretOf(1)}, stranger, c.typ, c.on, "2026-05-04", a.now())
		wants(t, err, c.code, "")
		class := verify.ClassVehicle
		if c.on[0] == shop[0] {
			class = verify.ClassWorkshop
		}
		_, err = a.auth.MayOpen(verify.Reader{Secret: secretOf(1)}, stranger, class, a.now())
		wants(t, err, c.code, "")
	}
}

// A member's TLS key authenticates the member until the key is revoked or the member is suspended. A node's key
// authenticates the node until the key is replaced.
func TestReadersByTheirPins(t *testing.T) {
	t.Parallel()
	a := ask(t)
	_, _, tls := memberKeys(t, a.world, dealer)
	if r := a.auth.ReaderByPin(tls.Pin()); r.Member == nil || r.Member.Name != dealer || r.Node != nil || r.Actor != "" {
		t.Errorf("%+v", r)
	}
	if r := a.auth.ReaderByPin(a.hosts[0].tls.Pin()); r.Node == nil || r.Member != nil {
		t.Errorf("%+v", r)
	}
	i := a.suspend(dealer)
	a.apply(i, a.newest(i))
	if r := a.auth.ReaderByPin(tls.Pin()); r.Member != nil || a.auth.MemberByPin(tls.Pin()) != nil {
		t.Errorf("%+v", r)
	}
	if r := a.auth.ReaderByPin(strings.Repeat("0", 10)); fmt.Sprint(r) != fmt.Sprint(verify.Reader{}) {
		t.Errorf("%+v", r)
	}
	i = a.reinstate(dealer)
	a.apply(i, a.newest(i))
	if a.auth.MemberByPin(tls.Pin()) == nil {
		t.Error("a reinstated member is not let in")
	}
}

// Documents are accessible if their author has shared them by grant or with all readers of the record. An owner can
// access only documents added since the last sale.
func TestWhoOpensDocuments(t *testing.T) {
	t.Parallel()
	a := ask(t)
	visit := a.open(a.newest(a.reading(dealer, vinA, 31000, a.workshop(dealer))))
	now, link := a.now(), verify.Reader{Secret: secretOf(1)}
	grant := func(purpose string, types ...string) verify.Grant {
		return verify.Grant{Hash: "grant", Author: "else.example", Secret: secretHash(1), Purpose: purpose, Types: types, Expires: now.Add(time.Hour).UnixMilli(), Index: 5}
	}
	sold := *visit
	sold.Type, sold.Body = "ownership.changed/1", obj("kind", "sale")
	later, sameDay := sold, sold
	later.EventTime = visit.EventTime.Add(time.Second)
	sameDay.EventTime, sameDay.Precision = visit.EventTime.Truncate(24*time.Hour), "date"
	for _, c := range []struct {
		what   string
		grant  verify.Grant
		shared string
		sale   *record.Record
		opens  bool
	}{
		{"the grant alone", grant("insurance"), "", nil, false},
		{"opened by the grant", grant("insurance"), "grant", nil, true},
		{"opened by another one", grant("insurance"), "other", nil, false},
		{"opened to whoever reads the record", grant("insurance"), verify.Hex(visit.Hash), nil, true},
		{"of a type that the grant does not cover", grant("insurance", "service.visit/1"), "grant", nil, false},
		{"to who may not read the record", grant("insurance", "service.visit/1"), verify.Hex(visit.Hash), nil, false},
		{"to the owner since a sale", grant("ownership"), "grant", &sold, true},
		{"to the owner, from before the sale", grant("ownership"), "grant", &later, false},
		{"to the owner, from the day of the sale", grant("ownership"), "grant", &sameDay, false},
		{"to an insurer, from before the sale", grant("insurance"), "grant", &later, true},
	} {
		v := &verify.Vehicle{VIN: vinA, Authors: map[string]bool{}}
		if c.sale != nil {
			a.auth.Take(v, c.sale, 3)
		}
		v.Grants = []verify.Grant{c.grant}
		by, err := a.auth.MayHaveDocuments(link, v, visit, func(hash string) bool { return hash == c.shared }, now)
		if (err == nil) != c.opens || (by != nil) != c.opens {
			t.Errorf("%s: %v, %v", c.what, by, err)
		}
	}
}
