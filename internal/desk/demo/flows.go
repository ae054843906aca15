package demo

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/internal/desk/consent"
	"github.com/milepost-log/milepost/internal/desk/customers"
	"github.com/milepost-log/milepost/internal/desk/drafts"
	"github.com/milepost-log/milepost/internal/desk/facts"
	"github.com/milepost-log/milepost/internal/desk/store"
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

// handOver gives all ten business functions facts about the owner and some other customers, and runs every flow.
func handOver(w *world) {
	admin, owner := w.users["administrator"], w.users["owner"].Client
	d := admin.desk
	w.join("aftersales", 0)
	w.addFacts(0, "")
	w.addFacts(owner, vin(3))
	for i, name := range []string{"Alice Exemple", "Bruno Exemple", "Chloé Exemple", "David Exemple", "Emma Exemple"} {
		contact := customers.Contact{Name: name, Email: fmt.Sprintf("customer%d@demo.example", i)}
		id, err := d.Customers.Add(w.ctx, admin.Principal, d.Customers.NewFormID(), contact)
		w.check(err)
		w.addFacts(id, "")
	}
	flows, err := d.Handovers.Flows(w.ctx, admin.Principal)
	w.check(err)
	for _, flow := range flows {
		_, err := d.Handovers.Start(w.ctx, admin.Principal, drafts.NewID(d.DB.Now()), flow.FlowID())
		w.check(err)
	}
}

// addFacts stores a customer's example facts and consents. For customer 0, it stores the example documents.
func (w *world) addFacts(customer int64, vehicle string) {
	admin := w.users["administrator"]
	d := admin.desk
	w.check(d.DB.Update(w.ctx, func(tx *store.Tx) (err error) {
		for name, example := range exampleFacts {
			kind, fields := facts.Kinds[name], maps.Clone(example)
			for field, value := range map[string]string{"date": day(-7), "due": day(30), "ends": day(60), "vin": vehicle} {
				if value != "" && slices.Contains(kind.Fields, field) {
					fields[field] = value
				}
			}
			if kind.Document == (customer == 0) {
				err = errors.Join(err, facts.Put(tx, facts.Fact{
					Kind: name, Source: "demo", SourceID: fmt.Sprint(customer), Customer: customer, Fields: fields,
				}))
			}
		}
		return err
	}))
	if customer == 0 {
		return
	}
	for _, purpose := range consent.Purposes {
		_, err := d.Consent.Set(w.ctx, admin.Principal, consent.Decision{
			Customer: customer, Purpose: purpose, Channels: consent.Channels, Granted: true, Source: "order form",
			Wording: "I agree to the use of my data for this purpose.", Expires: d.DB.Now().AddDate(2, 0, 0),
		})
		w.check(err)
	}
}
