package verify_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// These lists separate the record types that prove the author was at the vehicle from those that do not. For
// readings, scans and software it depends on the source; see the table.
const (
	atTheCar = `odometer.replaced/1 odometer.rollover/1 service.visit/1 part.fitted/1 inspection.result/1 recall.remedied/1 warranty.job_report/1`
	notThere = `vehicle.created/1 vehicle.sold/1 ownership.changed/1 plate.changed/1 odometer.disclosure/1 modification.declared/1 evidence.external/1 insurance.event/1
		access.granted/1 access.revoked/1 access.used/1 access.read/1 report.issued/1 document.issued/1 valuation.issued/1 advice.issued/1
		correction.requested/1 correction.decided/1 correction.withdrawn/1 correction.amended/1 record.reattributed/1
		dispute.opened/1 dispute.answered/1 dispute.decided/1 dispute.appealed/1 dispute.appeal_decided/1 case.evidence/1 case.message/1 case.withdrawn/1
		personal.erased/1 document.erased/1 documents.shared/1 hold.placed/1 hold.released/1
		warranty.cover/1 warranty.claim/1 warranty.status/1 warranty.assessed/1 warranty.payment_requested/1 warranty.paid/1 warranty.appealed/1 warranty.appeal_decided/1
		part.order/1 part.return/1 recall.affects/1 recall.notified/1 recall.lifted/1 service.progress/1`
	byTheirSource = `odometer.reading/1 odometer.reading/2 diagnostic.scan/1 software.updated/1`
)

// This is the read permission matrix for each kind of member, role and involvement with a vehicle. V is the vehicle
// history, W the workshop history, A the access history, M the histories open to all members, and C the targets of a
// workshop case when W is denied. The expected values come from docs/reference/api.md and
// docs/guides/staff/access.md, not from the implementation.
func TestWhoReadsWhat(t *testing.T) {
	t.Parallel()
	a := ask(t)
	device := ed25519Key(t, dealer, "device")
	i := a.addKey(dealer, device, "record", "device", obj("kind", "telematics"))
	a.apply(i, a.newest(i))
	byHand, byDevice := a.open(a.newest(a.reading(dealer, vinA, 31000, a.workshop(dealer)))), a.open(a.newest(a.reading(dealer, vinA, 31100, device)))

	disputed := *byHand // a scan by somebody else
	disputed.Type, disputed.Author, disputed.Subjects = "diagnostic.scan/1", "else.example", []string{"workshop/" + vinA}

	const day = 24 * time.Hour
	now := a.now()
	type scene struct {
		v      *verify.Vehicle
		reader verify.Reader
	}
	// wrote adds a manually entered record by the reader.
	wrote := func(typ string, fields ...any) func(*scene) {
		r := *byHand
		body, err := jcs.Read([]byte(record.Lookup(typ).Example))
		a.must(err)
		for i := 0; i < len(fields); i += 2 {
			body = body.With(fields[i].(string), val(fields[i+1]))
		}
		r.Type, r.Body = typ, body
		return func(s *scene) { a.auth.Take(s.v, &r, 10) }
	}
	made := func(wmi string) func(*scene) { return func(s *scene) { s.reader.Member.WMI = []string{wmi} } }
	car := func(vin string) func(*scene) { return func(s *scene) { s.v.VIN = vin } }
	ended := func(before time.Duration) func(*scene) {
		return func(s *scene) { s.reader.Member.ValidTo = now.Add(-before).Format(time.DateOnly) }
	}
	begins := func(s *scene) { s.reader.Member.ValidFrom = now.Add(day).Format(time.DateOnly) }
	// in gives the reader a role in an open or closed dispute.
	in := func(part string, ended time.Duration) func(*scene) {
		return func(s *scene) {
			c := cases.Part{Status: cases.Status{Kind: "dispute", State: "opened", Open: true, Arbitrator: "else.example"}, Records: []string{verify.Hex(disputed.Hash)}}
			if ended > 0 {
				c.State, c.Open, c.Ended = "final", false, now.Add(-ended).UnixMilli()
			}
			switch part {
			case "opener":
				c.By.Member = dealer
			case "author":
				c.Authors = []string{dealer}
			case "arbitrator":
				c.Arbitrator = dealer
			case "arbitrators": // from any arbitration body
				c.State = "appealed"
			}
			s.v.Cases = append(s.v.Cases, c)
		}
	}
	granted := func(purpose, basis string) func(*scene) {
		return func(s *scene) {
			s.v.Grants = append(s.v.Grants, verify.Grant{Author: "else.example", Member: dealer, Purpose: purpose, Basis: basis, Expires: now.Add(day).UnixMilli(), Index: 5})
		}
	}
	link := func(purpose, basis string, types ...string) func(*scene) {
		return func(s *scene) {
			s.reader = verify.Reader{Secret: secretOf(1)}
			s.v.Grants = append(s.v.Grants, verify.Grant{Author: "else.example", Secret: secretHash(1), Purpose: purpose, Basis: basis, Types: types, Expires: now.Add(day).UnixMilli(), Index: 5})
		}
	}
	but := func(change func(*verify.Grant)) func(*scene) {
		return func(s *scene) { change(&s.v.Grants[len(s.v.Grants)-1]) }
	}
	expired, revoked := but(func(g *verify.Grant) { g.Expires = now.UnixMilli() }), but(func(g *verify.Grant) { g.Revoked = true })
	afterwards := but(func(g *verify.Grant) { g.Index = 15 }) // after all the reader's records
	sold, resold := wrote("ownership.changed/1", "kind", "sale"), wrote("vehicle.sold/1", "kind", "resale")
	person := func(roles ...string) func(*scene) {
		return func(s *scene) {
			s.reader.Actor, s.reader.Member.Roles = "someone", map[string][]string{"someone": roles, "another": {"administrator"}}
		}
	}
	suspended := func(s *scene) { s.reader.Member.Suspended = &verify.Suspension{Reason: "unpaid"} }
	worked := wrote("service.visit/1")
	do := func(all ...func(*scene)) []func(*scene) { return all }

	type row struct {
		want string // by kind of member, in this order
		what string
		do   []func(*scene)
	}
	rows := []row{
		// DLR MFR  PTI  INS  FIN  ARB  FLT  AUD
		{"M    M    M    M    M    M    M    VAM ", "nothing", nil},
		{"VWAM M    VM   M    M    M    M    VAM ", "read the odometer", do(wrote("odometer.reading/1"))},
		{"VWAM M    VM   M    M    M    M    VAM ", "read a lorry's odometer", do(wrote("odometer.reading/2"))},
		{"VWAM M    VM   M    M    M    M    VAM ", "read out its control units", do(wrote("diagnostic.scan/1", "source", "workshop"))},
		{"M    M    M    M    M    M    M    VAM ", "had them sent over the air", do(wrote("diagnostic.scan/1", "source", "telematics"))},
		{"VWAM M    VM   M    M    M    M    VAM ", "updated its software", do(wrote("software.updated/1", "method", "shop"))},
		{"M    M    M    M    M    M    M    VAM ", "updated that over the air", do(wrote("software.updated/1", "method", "ota"))},
		{"M    M    M    M    M    M    M    VAM ", "read it with a device key", do(func(s *scene) { a.auth.Take(s.v, byDevice, 10) })},
		{"M    M    M    M    M    M    M    VAM ", "has mileages from telematics", do(wrote("odometer.reading/1", "source", "telematics"))},
		{"M    M    M    M    M    M    M    VAM ", "guessed a mileage", do(wrote("odometer.reading/1", "source", "estimate"))},
		{"VWAM M    VM   M    M    M    M    VAM ", "imported readings from its books", do(wrote("odometer.reading/1", "source", "document"))},

		{"MC   MC   MC   MC   MC   MC   MC   VAMC", "opened a dispute", do(wrote("dispute.opened/1"), in("opener", 0))},
		{"MC   MC   MC   MC   MC   MC   MC   VAMC", "wrote what is disputed", do(in("author", 0))},
		{"MC   MC   MC   MC   MC   MC   MC   VAMC", "opened one that ended 27 days ago", do(in("opener", 27*day))},
		{"M    M    M    M    M    M    M    VAM ", "opened one that ended 32 days ago", do(in("opener", 32*day))},
		{"M    M    M    M    M    M    M    VAM ", "has no part in a dispute", do(in("", 0))},

		{"M    VWAM M    M    M    M    M    VAM ", "has the first three characters", do(made("1N4"))},
		{"M    M    M    M    M    M    M    VAM ", "has them and three more", do(made("1N4900"))},
		{"M    VWAM M    M    M    M    M    VAM ", "is a small maker", do(car("SA9AZ0CP1DC123456"), made("SA9123"))},
		{"M    M    M    M    M    M    M    VAM ", "is another small maker", do(car("SA9AZ0CP1DC123456"), made("SA9124"))},
		{"M    M    M    M    M    M    M    VAM ", "has what small makers share", do(car("SA9AZ0CP1DC123456"), made("SA9"))},

		{"VWM  VWM  VWM  VWM  VWM  VWM  VWM  VWAM", "is to decide a dispute", do(in("arbitrator", 0))},
		{"VWM  VWM  VWM  VWM  VWM  VWM  VWM  VWAM", "decided it 27 days ago", do(in("arbitrator", 27*day))},
		{"M    M    M    M    M    M    M    VAM ", "decided it 32 days ago", do(in("arbitrator", 32*day))},

		{"M    M    M    M    M    VWM  M    VAM ", "may decide an appeal", do(in("arbitrators", 0))},

		{"VWAM VWAM VWAM VWAM VWAM VWAM VWAM VWAM", "is granted to buy", do(granted("purchase", "ownership_papers"))},
		{"M    M    M    M    M    M    M    VAM ", "granted itself access", do(granted("ownership", "consent"), but(func(g *verify.Grant) { g.Author = dealer }))},
		{"M    M    M    VWAM M    M    M    VAM ", "is granted to insure", do(granted("insurance", "consent"))},
		{"M    M    M    M    M    M    VWAM VAM ", "is granted its fleet", do(granted("fleet", "fleet_contract"))},
		{"M    M    M    M    VWAM M    M    VAM ", "is granted to finance", do(granted("finance", "finance_contract"))},
		{"M    M    M    M    M    VWAM M    VAM ", "is granted by a court", do(granted("court", "order_of_court"))},
		{"M    M    M    M    M    M    M    VAM ", "was granted it, which expired", do(granted("ownership", "presence"), expired)},
		{"M    M    M    M    M    M    M    VAM ", "was granted it, which was revoked", do(granted("ownership", "presence"), revoked)},

		{"VWAM M    VM   M    M    M    M    VAM ", "worked at it, and it was sold", do(worked, sold)},
		{"M    M    M    M    M    M    M    VAM ", "was to buy it, and it was sold", do(granted("purchase", "consent"), sold)},
		{"M    M    M    M    M    M    M    VAM ", "owned it, and it was sold again", do(granted("ownership", "presence"), resold)},
		{"M    M    M    VWAM M    M    M    VAM ", "insures it, and it was sold", do(granted("insurance", "consent"), sold)},
		{"M    M    M    M    M    M    VWAM VAM ", "has it in its fleet, and it was sold", do(granted("fleet", "fleet_contract"), sold)},
		{"M    M    M    M    VWAM M    M    VAM ", "financed it, and it was sold", do(granted("finance", "finance_contract"), sold)},
		{"M    M    M    M    M    M    M    VAM ", "insures it by papers of who sold it", do(granted("insurance", "ownership_papers"), sold)},
		{"VWAM VWAM VWAM VWAM VWAM VWAM VWAM VWAM", "owns it since a sale", do(granted("ownership", "ownership_papers"), afterwards, sold)},

		{"-    -    -    -    -    -    -    -   ", "worked at it, from tomorrow", do(worked, begins)},
		{"VWAM M    VM   M    M    M    M    VAM ", "worked at it, until today", do(worked, ended(0))},
		{"-    -    -    -    -    -    -    -   ", "worked at it, until yesterday", do(worked, ended(day))},
		{"-    -    -    -    -    -    -    -   ", "made it, until yesterday", do(made("1N4"), ended(day))},
		{"-    -    -    -    -    -    -    -   ", "is to decide, until yesterday", do(in("arbitrator", 0), ended(day))},
		{"-    -    -    -    -    -    -    -   ", "disputes it, until yesterday", do(in("opener", 0), ended(day))},
		{"-    -    -    -    -    -    -    -   ", "was granted it, until yesterday", do(granted("ownership", "consent"), ended(day))},
		{"-    -    -    -    -    -    -    -   ", "worked at it, and is suspended", do(worked, suspended)},

		{"VWAM M    VM   M    M    M    M    VAM ", "worked at it; a technician", do(worked, person("technician"))},
		{"M    M    M    M    M    M    M    M   ", "worked at it; a customer", do(worked, person("customer"))},
		{"M    M    M    M    M    M    M    M   ", "worked at it; of no role", do(worked, person())},
		{"M    VM   M    M    M    M    M    VM  ", "made it; a financier", do(made("1N4"), person("financier"))},
		{"VWAM VWAM VWAM VWAM VWAM VWAM VWAM VWAM", "is granted to own; an appraiser", do(granted("ownership", "presence"), person("appraiser"))},
		{"M    M    M    M    M    M    M    M   ", "is granted to own; a customer", do(granted("ownership", "presence"), person("customer"))},
		{"MC   MC   MC   MC   MC   MC   MC   VAMC", "disputes it; a supporter", do(in("opener", 0), person("support"))},
		{"MC   MC   MC   MC   MC   MC   MC   VMC ", "disputes it; a financier", do(in("opener", 0), person("financier"))},
		{"M    M    M    M    M    M    M    M   ", "disputes it; a customer", do(in("opener", 0), person("customer"))},
		{"VWM  VWM  VWM  VWM  VWM  VWM  VWM  VWAM", "is to decide; an arbitrator", do(in("arbitrator", 0), person("arbitrator"))},
		{"VMC  VMC  VMC  VMC  VMC  VMC  VMC  VMC ", "is to decide; a financier", do(in("arbitrator", 0), person("financier"))},

		{"-    -    -    -    -    -    -    -   ", "nobody", do(func(s *scene) { s.reader = verify.Reader{} })},
		{"VWAM VWAM VWAM VWAM VWAM VWAM VWAM VWAM", "a node", do(func(s *scene) { s.reader = verify.Reader{Node: &verify.Node{}} })},
		{"VWA  VWA  VWA  VWA  VWA  VWA  VWA  VWA ", "an owner by a link", do(link("ownership", "ownership_papers"))},
		{"V    V    V    V    V    V    V    V   ", "a buyer by a link", do(link("purchase", "ownership_papers", "odometer.reading/1"))},
		{"-    -    -    -    -    -    -    -   ", "a buyer by a link, after a sale", do(link("purchase", "ownership_papers", "odometer.reading/1"), sold)},
		{"-    -    -    -    -    -    -    -   ", "an owner by a link that expired", do(link("ownership", "ownership_papers"), expired)},
		{"VWA  VWA  VWA  VWA  VWA  VWA  VWA  VWA ", "the new owner, by one of after the sale", do(link("ownership", "ownership_papers"), afterwards, sold)},
		{"-    -    -    -    -    -    -    -   ", "the owner, after a sale", do(link("ownership", "ownership_papers"), sold)},
		{"VWA  VWA  VWA  VWA  VWA  VWA  VWA  VWA ", "a court by a link, after a sale", do(link("court", "order_of_court"), sold)},
	}
	listed := map[string]bool{}
	for types, want := range map[string]string{
		atTheCar: "VWAM M    VM   M    M    M    M    VAM ",
		notThere: "M    M    M    M    M    M    M    VAM ",
	} {
		for _, typ := range strings.Fields(types) {
			listed[typ] = true
			rows = append(rows, row{want, "wrote " + typ, do(wrote(typ))})
		}
	}
	for _, typ := range strings.Fields(byTheirSource) {
		listed[typ] = true
	}
	for _, def := range record.Types() {
		if aboutCars := slices.ContainsFunc(def.Subjects, func(s string) bool { return slices.Contains([]string{"vehicle", "workshop", "access"}, s) }); aboutCars != listed[def.Name] {
			t.Errorf("%s: about cars %v, said whether it opens one %v", def.Name, aboutCars, listed[def.Name])
		}
	}
	for kinds, want := range map[string]string{ // ownership.changed, then vehicle.sold
		"sale lease_end inheritance repossession, resale export":   "M    M    M    M    M    M    M    VAM ",
		"scrapped stolen recovered, first_sale lease_start import": "VWAM VWAM VWAM VWAM VWAM VWAM VWAM VWAM",
	} {
		changed, sold, _ := strings.Cut(kinds, ",")
		for typ, kinds := range map[string]string{"ownership.changed/1": changed, "vehicle.sold/1": sold} {
			for _, kind := range strings.Fields(kinds) {
				rows = append(rows, row{want, "owned it, then " + kind, do(granted("ownership", "presence"), wrote(typ, "kind", kind))})
			}
		}
	}
	for _, c := range rows {
		kinds, wants := []string{"DLR", "MFR", "PTI", "INS", "FIN", "ARB", "FLT", "AUD"}, strings.Fields(c.want)
		if len(wants) != len(kinds) {
			t.Fatalf("%s: %d values", c.what, len(wants))
		}
		for i, kind := range kinds {
			s := &scene{&verify.Vehicle{VIN: vinA, Authors: map[string]bool{}}, reader(kind, func(m *verify.Member) { m.Name = dealer })}
			a.auth.Take(s.v, &record.Record{Type: "odometer.reading/1", Author: "else.example", Sigs: byHand.Sigs}, 1)
			for _, step := range c.do {
				step(s)
			}
			for class, typ := range map[string]string{"V": "odometer.reading/1", "W": "diagnostic.scan/1", "A": "access.granted/1"} {
				_, open := a.auth.MayOpen(s.reader, s.v, class, now)
				_, read := a.auth.MayRead(s.reader, s.v, typ, nil, "2026-05-04", now)
				if may := strings.Contains(wants[i], class); (open == nil) != may || (read == nil) != may {
					t.Errorf("%s, %s: class %s: %v, %v; want %v", c.what, kind, class, open, read, may)
				}
			}
			_, err := a.auth.MaySee(s.reader, s.v, &disputed, now)
			if may := strings.ContainsAny(wants[i], "WC"); (err == nil) != may {
				t.Errorf("%s, %s: a scan that is disputed: %v; want %v", c.what, kind, err, may)
			}
			if err, may := verify.MayReadMembers(s.reader.At(now)), strings.Contains(wants[i], "M"); (err == nil) != may {
				t.Errorf("%s, %s: what all members read: %v; want %v", c.what, kind, err, may)
			}
		}
	}
}
