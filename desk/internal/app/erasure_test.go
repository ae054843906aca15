package app_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

// wantStoredIn checks which tables contain a text in any of their columns, ignoring case.
func wantStoredIn(t *testing.T, d *desktest.Desk, text string, want ...string) {
	t.Helper()
	tables := storetest.Read(t, d.DB, func(tx *store.Tx) (found []string, _ error) {
		queries, err := store.All(tx, store.Column[string], `
			SELECT format('SELECT %Q FROM "%w" WHERE %s LIMIT 1', t.name, t.name,
				group_concat(format('instr(lower("%w"), lower(?1))', c.name), ' OR '))
			FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.type = 'table' GROUP BY t.name ORDER BY t.name`)
		for _, query := range queries {
			names, err := store.All(tx, store.Column[string], query, text)
			desktest.Must(t, err)
			found = append(found, names...)
		}
		return found, err
	})
	if !slices.Equal(tables, want) {
		t.Errorf("%q is stored in %v, want %v", text, tables, want)
	}
}

func TestErasureRestrictsInvoicesAndTellsTheCustomer(t *testing.T) {
	t.Parallel()
	const name = "Odile Quenneville"
	inbox := smtptest.Start(t)
	d := desktest.Start(t, func(cfg *app.Config) { cfg.SMTP = inbox.Config })
	admin := d.AddUser(authz.Principal{Name: "Ada", Role: authz.Administrator})
	reception := d.AddUser(authz.Principal{Name: "Bo", Role: authz.Reception})
	owner := d.AddOwner(name)
	invoice := issueInvoice(t, d, owner.Principal.Client)
	buyer := invoice.Buyer.Name
	reception.Get(invoice.Path()).Shows(buyer)

	issued, err := time.Parse(time.DateOnly, invoice.Date)
	desktest.Must(t, err)
	owner.Post("/settings/erase", desktest.Set(nil, "confirm", "yes")).
		Shows(msg("billing.retained"), fmt.Sprint(issued.Year()+10))
	address := desktest.WaitForMail(t, inbox, msg("billing.retained")).To
	d.Drain()
	wantStoredIn(t, d, address)

	account := fmt.Sprint("/billing/", invoice.Customer)
	for _, path := range []string{invoice.Path(), invoice.Path() + "/pdf", invoice.Path() + "/ubl", account} {
		reception.Try(path).WantStatus(http.StatusForbidden)
	}
	admin.Get("/billing").Shows(invoice.Number).Lacks(buyer)
	admin.Get(account).Shows(msg("billing.retained.tell")).Lacks(buyer)
	page := admin.Get(invoice.Path()).Shows(buyer, msg("billing.restricted"))
	note := admin.Post(invoice.Path(), page.Form("do=credit", "quantity0", "1", "reason", "Returned")).Shows("CN-")
	reception.Try(note.Path).WantStatus(http.StatusForbidden)
	admin.Get("/activity").Shows(msg("audit.invoice.restricted_opened"))

	const year = 366 * 24 * time.Hour
	d.Cluster.Advance(9 * year)
	storetest.Update(t, d.DB, billing.AnonymiseExpired)
	wantStoredIn(t, d, buyer, "invoices")
	d.Cluster.Advance(2 * year)
	storetest.Update(t, d.DB, billing.AnonymiseExpired)
	wantStoredIn(t, d, buyer)
	wantStoredIn(t, d, "Quenneville")
}

func TestErasureClearsStaffBookingNotes(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	admin := d.Hire("Ada", authz.Administrator)
	add := func(contact customers.Contact) int64 {
		id, err := d.Customers.Add(t.Context(), admin.Principal, d.Customers.NewFormID(), contact)
		desktest.Must(t, err)
		return id
	}
	assign := func(customer int64, vehicle int) {
		storetest.Update(t, d.DB, func(tx *store.Tx) error {
			return customers.SetCustomer(tx, desktest.VIN(vehicle), customer)
		})
	}
	book := func(vehicle int, notes string) string {
		day := d.DB.Now().AddDate(0, 0, 3).Format(time.DateOnly)
		booking := admin.NewVisit(desktest.VIN(vehicle), "", "do", "book", "expected", day, "notes", notes)
		admin.SaveVisit(booking)
		return booking.Get("id")
	}
	odile := add(customers.Contact{Name: "Odile Quenneville", Phone: "+33 6 39 98 12 34"})
	marc := add(customers.Contact{Name: "Marc Exemple"})

	book(1, "private remark, written before the vehicle had a customer")
	assign(odile, 1)
	assign(marc, 1)
	assign(odile, 2)
	moved := book(2, "private remark, on a booking that passes to the next customer")
	assign(marc, 2)
	admin.SaveVisit(admin.Get(admin.Get("/visit/"+moved).Link(msg("repair.check_in")).Attr("href")).
		Form("notes", "do", "book"))
	book(3, "private remark: odile QUENNEVILLE brings her son's car")
	book(4, "private remark: ring 06.39.98.12.34")
	book(1, "Marc waits in the lounge")
	wantStoredIn(t, d, "private remark", "visits")

	desktest.Must(t, d.Customers.Erase(t.Context(), admin.Principal, odile))
	wantStoredIn(t, d, "private remark")
	wantStoredIn(t, d, "waits in the lounge", "visits")
}
