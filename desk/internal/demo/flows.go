package demo

import (
	"crypto/rand"
	"fmt"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// exampleFacts holds one fact of each kind. Dates and the VIN are added where the kind has them.
var exampleFacts = map[string]map[string]string{
	"survey":       {"topic": "Workshop", "score": "3", "comment": "The car was ready two hours late."},
	"campaign":     {"campaign": "Winter check", "segment": "Service due", "response": "Opened"},
	"loyalty":      {"tier": "Silver", "points": "1200", "offer": "Free tyre storage"},
	"service":      {"work": "Annual service", "mileage": "48200", "amount": "289.00 EUR"},
	"online_order": {"product": "Roof bars", "status": "Paid", "amount": "179.00 EUR"},
	"insurance":    {"product": "Comprehensive cover", "status": "Active", "amount": "640.00 EUR"},
	"subscription": {"product": "Navigation", "mileage": "48950", "fault": "P0420"},
	"finance":      {"product": "Lease", "status": "Active", "amount": "310.00 EUR"},
	"sale":         {"model": "Clio", "dealer": "Garage de Lyon", "amount": "18900.00 EUR"},
	"incentive":    {"title": "Spring trade-in bonus", "dealer": "Garage de Lyon", "amount": "500.00 EUR"},
	"study":        {"title": "Waiting times", "topic": "Workshop", "summary": "Late returns lower satisfaction most."},
}

// handOver lets all ten business functions supply facts about the owner and some other customers, and runs every flow.
func handOver(w *world) {
	admin := w.users["administrator"]
	d := admin.desk
	w.join("aftersales", 0)
	for _, r := range functionRoles() {
		w.users[r.ID] = w.addAccount(r.member, authz.Principal{Name: r.role.Label().String(), Role: r.role})
	}
	owner, err := d.Customers.Get(w.ctx, admin.Principal, w.users["owner"].Client)
	w.check(err)
	people := []customers.Customer{owner}
	for i, name := range []string{"Alice Exemple", "Bruno Exemple", "Chloé Exemple", "David Exemple", "Emma Exemple"} {
		contact := customers.Contact{Name: name, Email: fmt.Sprintf("customer%d@demo.example", i)}
		id, err := d.Customers.Add(w.ctx, admin.Principal, d.Customers.NewFormID(), contact)
		w.check(err)
		people = append(people, customers.Customer{ID: id, Contact: contact})
	}
	for _, kind := range slices.Sorted(maps.Keys(exampleFacts)) {
		w.supplyFacts(kind, people)
	}
	for _, person := range people {
		w.giveConsents(person.ID)
	}
	flows, err := d.Handovers.Flows(w.ctx, admin.Principal)
	w.check(err)
	for _, flow := range flows {
		_, err := d.Handovers.Start(w.ctx, admin.Principal, drafts.NewID(d.DB.Now()), flow.FlowID())
		w.check(err)
	}
}

// supplyFacts imports a kind's example: once as a document, or for each person. The first person is the owner.
func (w *world) supplyFacts(name string, people []customers.Customer) {
	kind := facts.Kinds[name]
	var rows []factimport.Row
	add := func(values map[string]string) {
		values["id"] = fmt.Sprint(1001 + len(rows))
		maps.Copy(values, exampleFacts[name])
		for field, value := range map[string]string{"date": day(-7), "due": day(30), "ends": day(60), "vin": vin(3)} {
			if slices.Contains(kind.Fields, field) && (field != "vin" || len(rows) == 0) {
				values[field] = value
			}
		}
		rows = append(rows, factimport.Row{Values: values})
	}
	if kind.Document {
		add(map[string]string{})
	} else {
		for _, p := range people {
			add(map[string]string{
				"customer_id": fmt.Sprint("C-", p.ID), "name": p.Name, "email": p.Email, "phone": p.Phone,
			})
		}
	}
	if name == "loyalty" { // this abbreviated name needs a review
		add(map[string]string{"name": "A. Exemple", "email": people[1].Email})
	}
	u := w.users[string(kind.Owner.Role())]
	request := factimport.Request{Key: rand.Text(), Kind: name, Source: "demo"}
	_, err := u.desk.FactImports.Import(w.ctx, u.Principal, request, rows)
	w.check(err)
}

func (w *world) giveConsents(customer int64) {
	admin := w.users["administrator"]
	d := admin.desk
	for _, purpose := range consent.Purposes {
		_, err := d.Consent.Set(w.ctx, admin.Principal, consent.Decision{
			Customer: customer, Purpose: purpose, Channels: consent.Channels, Granted: true, Source: "order form",
			Wording: "I agree to the use of my data for this purpose.", Expires: d.DB.Now().AddDate(2, 0, 0),
		})
		w.check(err)
	}
}
