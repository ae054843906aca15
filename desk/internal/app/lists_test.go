package app_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func wantBefore(t *testing.T, page *desktest.Page, first, second string) {
	t.Helper()
	if text := page.Shows(first, second).Text(); strings.Index(text, first) > strings.Index(text, second) {
		t.Errorf("%s lists %s before %s", page.Path, second, first)
	}
}

func TestPartsOrdersAreFoundAndSortedByReference(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Administrator)
	buyer := d.PortalUser(openShop(t, ada), authz.ClientCustomer)
	ada.Get("/parts/stock").Row("41 06 R").Shows("2")
	first := orderPads(buyer, "", "reference", "PO-417").Path
	orderPads(buyer, "", "reference", "PO-902")

	wantBefore(t, ada.Get("/parts/orders"), "PO-902", "PO-417")
	wantBefore(t, ada.Get("/parts/orders?sort_after=reference"), "PO-417", "PO-902")
	wantBefore(t, ada.Get("/parts/orders?sort_after=date"), "PO-417", "PO-902")
	if got := buyer.Get(searchPath("po 417")).Path; got != first {
		t.Errorf("the reference leads to %s, want %s", got, first)
	}
	rival := d.PortalUser(d.AddClient("Rival"), authz.ClientAdministrator)
	rival.Get(searchPath("PO-417")).Shows(msg("search.no_match"))
}

func TestRepairOrdersAreFilteredByText(t *testing.T) {
	t.Parallel()
	ada := desktest.Start(t).Hire("Ada", authz.Reception)
	ada.CheckIn(desktest.VIN(1), "5000", "plate", "AB-123-CD", "order", "OR-7001")
	ada.CheckIn(desktest.VIN(2), "6000", "plate", "XY-987-ZZ", "order", "OR-8002")
	for _, query := range []string{"ab123", "or+7001"} {
		ada.Get("/orders?q=" + query).Shows("OR-7001").Lacks("OR-8002")
	}
	ada.Get("/orders?stage=finished&q=ab123").Lacks("OR-7001")
}

func TestCustomerPageShowsInvoicesOnlyToBillingStaff(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, company := d.Hire("Ada", authz.Administrator), d.AddClient("Colis Express")
	invoice, path := issueInvoice(t, d, company), fmt.Sprint("/customers/", company)
	ada.Get(path).Shows(invoice.Number, msg("billing.balance.amount", "amount", invoice.Total().String()))
	d.Hire("Max", authz.Workshop).Try(path).Lacks(invoice.Number)
}

func TestPeopleAreSortedByName(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Administrator)
	d.Hire("Zacharie", authz.Workshop)
	d.Hire("Bertrand", authz.Workshop)
	wantBefore(t, ada.Get("/people"), "Zacharie", "Bertrand")
	wantBefore(t, ada.Get("/people?sort_after=name"), "Bertrand", "Zacharie")
}
