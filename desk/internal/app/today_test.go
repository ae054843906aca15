package app_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

func TestTodayListsWhatAwaitsEachUser(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, mechanic := d.Hire("Ada", authz.Administrator), d.Hire("Max", authz.Workshop)
	ada.Get("/").Shows(msg("today.nothing"))

	ids := recordCustomerData(t, ada, desktest.VIN(1))
	recordPartsData(t, ada, ids)
	billed := addBillingObjects(t, d, storetest.Value[int64](t, d.DB, `SELECT min(id) FROM customers`))
	application, ticket := "/applications/"+ids["application"], "/tickets/"+billed["ticket"]
	waiting := func(u *desktest.User) []string { return u.Get("/").Section(msg("today.attention")).Links() }
	for _, path := range []string{application, ticket, "/parts/orders/1", "/parts/requests/1"} {
		if !slices.Contains(waiting(ada), path) {
			t.Errorf("%s is not among %v", path, waiting(ada))
		}
	}
	for _, path := range waiting(mechanic) {
		mechanic.Get(path)
	}
	if slices.Contains(waiting(mechanic), application) {
		t.Error("a mechanic is asked to decide an application")
	}

	takeStep(ada, ticket, "message", "body", "Because.")
	takeStep(ada, "/parts/orders/1", "ship")
	if left := waiting(ada); slices.Contains(left, ticket) || slices.Contains(left, "/parts/orders/1") {
		t.Errorf("finished work is still among %v", left)
	}

	// The list is short, and leads to the rest.
	for i := range ui.MaxTodos + 1 {
		ada.Post("/visit/check", ada.NewVisit(desktest.VIN(100+i), "1"))
	}
	today := ada.Get("/")
	all := ada.Get(today.Link(msg("outbox.title")).Attr("href"))
	if first, rest := len(today.URLs(`/discard$`)), len(all.URLs(`/discard$`)); first != ui.MaxTodos || rest != first+1 {
		t.Errorf("Today has %d drafts, and their own page %d", first, rest)
	}
}

func TestChecklistFollowsTheDesk(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Administrator)
	for step, complete := range map[string]func(){
		"setup.colleagues": func() { d.Hire("Bo", authz.Administrator) },
		"branding.setup":   func() { takeStep(ada, "/business", "business", "phone", "04 65 71 00 00") },
		"orders.setup":     func() { ada.CheckIn(desktest.VIN(1), "84210") },
	} {
		ada.Get("/").Section(msg("setup.heading")).Row(msg(step)).Shows(msg("setup.open"))
		complete()
		ada.Get("/setup").Row(msg(step)).Shows(msg("setup.done"))
	}
	d.Hire("Rea", authz.Reception).Get("/").Lacks(msg("setup.heading"))
	ada.Post("/setup/hide", nil).Lacks(msg("setup.heading"))
	ada.Get("/setup").Row(msg("billing.setup")).Shows(msg("setup.open"))
}

func TestPortalCarriesTheHostsDetails(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, visitor := d.Hire("Ada", authz.Administrator), d.PortalVisitor()
	stale := ada.Get("/business").Form("do=business")
	save := func(fields ...string) *desktest.Page { return takeStep(ada, "/business", "business", fields...) }
	save("name", "Rhône <Motors>", "colour", "red;}", "phone", "soon", "file:logo", "<svg/>").
		WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("branding.error.colour"), msg("customer.invalid_phone"), msg("branding.error.logo"))
	visitor.Get("/signin").Lacks("Rhône")

	save("name", "Rhône <Motors>", "colour", "#FFE000", "phone", "04 65 71 00 00", "hours", "8:00–12:00\r\n14:00–18:00",
		"file:logo", string(desktest.GeotaggedJPEG(t))).Shows(msg("branding.saved"))
	for _, u := range []*desktest.User{visitor, d.AddOwner("Odile", desktest.VIN(1))} {
		page := u.Get("/").Shows(verbatim("Rhône <Motors>"), "04 65 71 00 00", "8:00–12:00", "14:00–18:00")
		if logo := u.Get(page.URL(`^/brand.png.*`)).HTML; !strings.HasPrefix(logo, "\x89PNG") || strings.Contains(logo, "Exif") {
			t.Errorf("the logo is %.40q", logo)
		}
		if styles := u.Get(page.URL(`^/brand.css.*`)).HTML; !strings.Contains(styles, "#ffe000") {
			t.Errorf("the style sheet lacks the colour: %s", styles)
		}
	}

	ada.Post("/business", desktest.Set(stale, "name", "Saône")).Shows(msg("billing.conflict"))
	save("name", "").URL(`^/brand.png`) // an edit without a file retains the logo
	save("remove", "yes")
	visitor.Get("/signin").Shows(verbatim("Garage de Lyon")).Lacks("Rhône", "Saône")
	visitor.Try("/brand.png").WantStatus(http.StatusNotFound)
}
