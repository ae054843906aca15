package orders

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/billing/billingtest"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/verify/cases"
)

const catalogueFile = `number,name,price,fits,superseded_by,group,oversized,lead_days
PAD-1,Brake pads,50.00,Renault Clio:2019-,,brakes,,10
PAD-0,Brake pads,45.00,Renault Clio:2019-,PAD-1,brakes,,10
OIL-1,Oil filter,9.99,,,,,4
DOOR-1,Door,400.00,Peugeot 2008,,,yes,20
`

// The vehicles that stubVehicles knows. Only the first has a warranty claim, which the buyer has filed.
const clio, otherClio = "VF1AAAA0000000001", "VF1AAAA0000000002"

var (
	supplier = authz.Principal{Account: 1, Role: authz.Administrator}
	buyer    = authz.Principal{Account: 2, Role: authz.ClientCustomer, Client: 1} // has 10% off brakes
	manager  = authz.Principal{Account: 3, Role: authz.ClientAdministrator, Client: 1}
	rival    = authz.Principal{Account: 4, Role: authz.ClientAdministrator, Client: 2} // has 25% off everything

	friday = time.Date(2027, time.March, 5, 10, 0, 0, 0, time.UTC)
)

type stubVehicles struct{}

func (stubVehicles) Model(context.Context, authz.Principal, string) parts.Model {
	return parts.Model{Make: "Renault", Name: "Clio", Year: 2021}
}

func (stubVehicles) Claims(_ context.Context, _ authz.Principal, vin, member string) ([]Claim, error) {
	return map[string][]Claim{clio + "vans.example": {{ID: "claim", Open: true}}}[vin+member], nil
}

type fixture struct {
	*Service
	t         testing.TB
	ctx       context.Context
	catalogue *parts.Service
}

func attach(t testing.TB, db *store.DB) fixture {
	notifications := notify.New(notify.Config{DB: db})
	calendar := &cases.Calendar{Zone: "America/New_York", Weekend: []int64{6, 7}, DaysOff: []string{"2027-03-09"}}
	return fixture{
		t: t, ctx: t.Context(),
		catalogue: parts.New(parts.Config{DB: db, Currency: func(context.Context) (string, error) { return "EUR", nil }}),
		Service: &Service{
			DB: db, Billing: &billing.Service{DB: db, Notify: notifications.Post}, Vehicles: stubVehicles{},
			Notify: notifications.Post, Fit: FitInto(&visits.Service{}),
			WorkingDays: func(context.Context) *cases.Calendar { return calendar },
		},
	}
}

func newFixture(t testing.TB) fixture {
	return attach(t, storetest.OpenWithClock(t, func() time.Time { return friday })).populate()
}

func (f fixture) populate() fixture {
	storetest.Update(f.t, f.DB, func(tx *store.Tx) error {
		return tx.Exec(`INSERT INTO customers (name, phone, email) VALUES ('Vans', '', ''), ('Taxis', '', '');
			INSERT INTO clients (customer, kind) VALUES (1, 'company'), (2, 'company')`)
	})
	billingtest.Configure(f.t, f.DB, 1, 2)
	f.publish(catalogueFile)
	f.must(errors.Join(
		f.catalogue.SetDiscount(f.ctx, supplier, 1, "Brakes", 10_00),
		f.catalogue.SetDiscount(f.ctx, supplier, 2, "", 25_00),
		f.SetMember(f.ctx, supplier, 1, "vans.example"),
		f.SaveWarehouse(f.ctx, supplier, parts.Warehouse{Name: "Local"}),
		f.SaveWarehouse(f.ctx, supplier, parts.Warehouse{Name: "Central", Days: 2}),
		f.SetTariff(f.ctx, supplier, Tariff{Method: Courier, Fee: 8_00, Days: 1}),
	))
	return f
}

func (f fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f fixture) refused(err error, want i18n.Message) {
	f.t.Helper()
	if !form.Reports(err, want) {
		f.t.Errorf("got %v, want an error with %q", err, want)
	}
}

// equal compares the printed form of some values with a text.
func (f fixture) equal(want string, values ...any) {
	f.t.Helper()
	if got := strings.TrimSpace(fmt.Sprintln(values...)); got != want {
		f.t.Errorf("got %s, want %s", got, want)
	}
}

func (f fixture) count(query string, args ...any) int64 {
	f.t.Helper()
	return storetest.Value[int64](f.t, f.DB, query, args...)
}

func (f fixture) publish(file string) {
	f.t.Helper()
	_, err := f.catalogue.Import(f.ctx, supplier, parts.Options{Mode: parts.Update}, []byte(file))
	f.must(err)
}

func delivery(warehouse, number string, quantity int64) Booking {
	return Booking{parts.Received, []BookedItem{{Warehouse: warehouse, Number: number, Quantity: quantity}}}
}

func (f fixture) receive(warehouse, number string, quantity int64) {
	f.t.Helper()
	f.must(f.Book(f.ctx, supplier, rand.Text(), delivery(warehouse, number, quantity)))
}

func draftOf(number string, quantity int64) Draft {
	return Draft{Terms: Terms{Method: Courier, Address: "1 Depot Road"}, Items: []Item{{Number: number, Quantity: quantity}}}
}

func (f fixture) try(by authz.Principal, d Draft) error {
	_, err := f.Place(f.ctx, by, rand.Text(), d)
	return err
}

func (f fixture) order(by authz.Principal, d Draft) *Order {
	f.t.Helper()
	o, err := f.Place(f.ctx, by, rand.Text(), d)
	f.must(err)
	return o
}

// apply changes an order, and updates o if it succeeds.
func (f fixture) apply(by authz.Principal, o *Order, action Action, quantities ...int64) error {
	changed, err := f.Change(f.ctx, by, rand.Text(), o.ID,
		Change{Action: action, Revision: o.Revision, Quantities: quantities, Address: "2 New Street", Shipment: 1})
	if err == nil {
		*o = *changed
	}
	return err
}

func (f fixture) reload(o *Order) *Order {
	f.t.Helper()
	o, err := f.Get(f.ctx, supplier, o.ID)
	f.must(err)
	return o
}

func (f fixture) account(client int64) billing.Account {
	return storetest.Read(f.t, f.DB, func(tx *store.Tx) (billing.Account, error) { return billing.AccountOf(tx, client) })
}

// rows returns the number of rows in all tables.
func (f fixture) rows() (total int64) {
	names := storetest.Value[string](f.t, f.DB, `SELECT group_concat(name) FROM sqlite_schema WHERE type = 'table'`)
	for name := range strings.SplitSeq(names, ",") {
		total += f.count(`SELECT count(*) FROM ` + name)
	}
	return total
}
