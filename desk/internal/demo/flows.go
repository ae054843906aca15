package demo

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// customerDataRoles lists the administrators of the desks that hold customer data.
var customerDataRoles = []string{"administrator", "manufacturer_administrator"}

// exampleFacts holds examples of each kind of fact. Dates, mileages and the VIN are added where the kind has them.
var exampleFacts = map[string][]map[string]string{
	"survey": {
		{"topic": "Workshop", "score": "3", "comment": "The car was ready two hours late."},
		{"topic": "Workshop", "score": "9", "comment": "Clear estimate, and no surprises on the invoice."},
		{"topic": "Reception", "score": "8", "comment": "Friendly, but hard to reach by telephone."},
		{"topic": "Workshop", "score": "2", "comment": "I had to come back for the same noise."},
		{"topic": "Delivery", "score": "10", "comment": "Everything was explained."},
	},
	"campaign": {
		{"campaign": "Winter check", "segment": "Service due", "response": "Opened"},
		{"campaign": "Tyre offer", "segment": "Gold members", "response": "Booked"},
		{"campaign": "Winter check", "segment": "Service due", "response": "None"},
	},
	"loyalty": {
		{"tier": "Silver", "points": "1200", "offer": "Free tyre storage"},
		{"tier": "Gold", "points": "3400", "offer": "Courtesy car"},
		{"tier": "Gold", "points": "5150", "offer": "Free collection"},
	},
	"service": {
		{"work": "Annual service", "amount": "219.70 EUR"}, {"work": "Two front tyres", "amount": "300.70 EUR"},
		{"work": "Front brake discs and pads", "amount": "397.20 EUR"},
	},
	"online_order": {
		{"product": "Roof bars", "status": "Paid", "amount": "179.00 EUR"},
		{"product": "Floor mats", "status": "Paid", "amount": "49.00 EUR"},
	},
	"insurance": {
		{"product": "Comprehensive cover", "status": "Active", "amount": "640.00 EUR"},
		{"product": "Third-party cover", "status": "Active", "amount": "385.00 EUR"},
	},
	"subscription": {{"product": "Navigation", "fault": "P0420"}, {"product": "Remote services"}, {"product": "Navigation"}},
	"finance": {
		{"product": "Lease", "status": "Active", "amount": "310.00 EUR"},
		{"product": "Loan", "status": "Active", "amount": "245.00 EUR"},
	},
	"sale": {{"dealer": "Garage de Lyon"}, {"dealer": "Garage de Lyon"}, {"dealer": "Officina di Torino"}},
	"incentive": {
		{"title": "Spring trade-in bonus", "dealer": "Garage de Lyon", "amount": "500.00 EUR"},
		{"title": "Service plan bonus", "dealer": "Officina di Torino", "amount": "120.00 EUR"},
	},
	"study": {
		{"title": "Waiting times", "topic": "Workshop", "summary": "Late returns lower satisfaction most."},
		{"title": "Online booking", "topic": "Reception", "summary": "Most bookings are made after closing time."},
	},
}

// handOver lets all ten business functions supply facts about some owners, and runs every flow. It does so at the
// garage, where each function has an account, and at the manufacturer.
func handOver(w *world) {
	w.today(func() {
		w.join("aftersales", 0)
		for _, r := range functionRoles() {
			w.users[r.ID] = w.addAccount(r.member, authz.Principal{Name: r.role.Label().String(), Role: r.role})
		}
		owners := []*vehicle{w.vehicle(ownersCar)}
		for _, v := range w.vehicles[lastVan:] {
			if v.wmi == makersWMI && len(owners) < 24 {
				owners = append(owners, v)
			}
		}
		for _, role := range customerDataRoles {
			w.handOverAt(w.users[role], owners)
		}
	})
}

func (w *world) handOverAt(admin user, owners []*vehicle) {
	d := admin.desk
	ids := make([]int64, len(owners))
	w.check(d.DB.Update(w.ctx, func(tx *store.Tx) (err error) {
		for i, v := range owners {
			if ids[i] = v.customer; err == nil && d.Member != garage {
				ids[i], err = customers.Create(tx, admin.Principal, v.owner)
			}
		}
		return err
	}))
	for _, kind := range slices.Sorted(maps.Keys(exampleFacts)) {
		supplier := admin
		if d.Member == garage {
			supplier = w.users[string(facts.Kinds[kind].Owner.Role())]
		}
		request := factimport.Request{Key: w.newID(), Kind: kind, Source: "demo"}
		_, err := d.FactImports.Import(w.ctx, supplier.Principal, request, w.factRows(kind, owners))
		w.check(err)
	}
	for i, id := range ids {
		w.giveConsents(admin, id, i%8 == 7)
	}
	flows, err := d.Handovers.Flows(w.ctx, admin.Principal)
	w.check(err)
	for _, flow := range flows {
		_, err := d.Handovers.Start(w.ctx, admin.Principal, w.newID(), flow.FlowID())
		w.check(err)
	}
}

// factRows returns a kind's examples: each once as a document, or one for each of several owners. There is always a
// fact about the first owner.
func (w *world) factRows(name string, owners []*vehicle) (rows []factimport.Row) {
	kind, examples := facts.Kinds[name], exampleFacts[name]
	add := func(v *vehicle, values map[string]string) {
		date := w.ago(w.between(2, 170), 12)
		if len(rows) == 0 {
			date = w.ago(7, 12)
		}
		if name == "sale" {
			date, values["amount"] = v.registered, fmt.Sprintf("%.2f EUR", v.price)
		}
		maps.Copy(values, examples[len(rows)%len(examples)])
		values["id"] = fmt.Sprint(1001 + len(rows))
		for field, value := range map[string]string{
			"date": date.Format(time.DateOnly), "due": w.day(w.between(5, 70)), "ends": w.day(w.between(20, 160)),
			"vin": v.vin, "model": v.name, "mileage": fmt.Sprint(v.km(date)),
		} {
			if slices.Contains(kind.Fields, field) {
				values[field] = value
			}
		}
		rows = append(rows, factimport.Row{Values: values})
	}
	if kind.Document {
		for range examples {
			add(owners[0], map[string]string{})
		}
		return rows
	}
	for i, v := range owners {
		if i == 0 || name == "loyalty" || w.chance(60) {
			add(v, map[string]string{
				"customer_id": fmt.Sprint("C-", v.number), "name": v.owner.Name, "email": v.owner.Email, "phone": v.owner.Phone,
			})
		}
	}
	if name == "loyalty" { // these abbreviated names need a review
		for _, v := range owners[1:4] {
			_, family, _ := strings.Cut(v.owner.Name, " ")
			add(v, map[string]string{"name": fmt.Sprintf("%.1s. %s", v.owner.Name, family), "email": v.owner.Email})
		}
	}
	return rows
}

// giveConsents records a customer's consent to every purpose, except marketing if the customer objects.
func (w *world) giveConsents(admin user, customer int64, objects bool) {
	for _, purpose := range consent.Purposes {
		if objects && purpose == consent.Marketing {
			continue
		}
		_, err := admin.desk.Consent.Set(w.ctx, admin.Principal, consent.Decision{
			Customer: customer, Purpose: purpose, Channels: consent.Channels, Granted: true, Source: "order form",
			Wording: "I agree to the use of my data for this purpose.", Expires: w.present.AddDate(2, 0, 0),
		})
		w.check(err)
	}
}
