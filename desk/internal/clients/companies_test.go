package clients_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

func (g *garage) applyAsCompany(vin string) (application string) {
	visitor := g.PortalVisitor()
	visitor.PostFiles("/apply/company", visitor.Get("/apply/company").Form("vins",
		"customer", "Example Couriers", "email", "office@couriers.example", "vins", vin,
		"tax_id", "FR 12 345678901", "contract", "C-1",
		"first_name", "Ines", "first_email", "ines@couriers.example",
		"second_name", "Jo", "second_email", "jo@couriers.example",
	), map[string][]byte{"file:extract": desktest.PDF("extract"), "file:contract": desktest.PDF("contract")})
	return g.ada.Get("/clients").URL(`/applications/\d+`)
}

func TestCompanyManagesItsAccounts(t *testing.T) {
	g, vin := openGarage(t), desktest.VIN(1)
	approve := func(application string) *desktest.Page {
		values := g.ada.Get(application).Form("do=company")
		values["seen"] = []string{"extract", "contract"}
		return g.ada.Post(application, values)
	}
	approve(g.applyAsCompany(vin)).WantStatus(http.StatusOK)
	ines, _ := g.join(g.inbox.Wait(t, "ines@").Link())
	ines.Get("/team").Shows(msg("team.administrators"))
	g.join(g.inbox.Wait(t, "jo@").Link())

	duplicate := g.applyAsCompany(vin)
	approve(duplicate).Shows(msg("client.vins.taken", "name", "Example Couriers"))
	g.ada.Post(duplicate+"/decline", desktest.Set(nil, "reason", "Already a client")).Shows(msg("application.none"))
	g.inbox.Wait(t, "Already a client")

	act := func(action string, fields ...string) *desktest.Page {
		return ines.Post("/team", desktest.Set(url.Values{"do": {action}}, fields...))
	}
	closing := func(name string) string {
		return ines.Get("/team").Row(name, msg("people.close")).Button(msg("people.close")).Attr("value")
	}
	ines.Get("/team").Lacks(msg("team.administrators"), msg("auth.administrators"))
	self := strings.TrimPrefix(closing("Ines"), "close-")
	act("close-" + self).Shows(msg("auth.administrators"))
	act("access-"+self, "role", "client_financier").Shows(msg("auth.administrators"))
	ines.Post("/settings/erase", desktest.Set(nil, "confirm", "yes")).Shows(msg("auth.administrators"))
	for _, role := range []string{"administrator", "owner", "portal_key"} {
		act("invite", "name", "Kim", "role", role).WantStatus(http.StatusUnprocessableEntity)
	}
	other := g.AddOwner("Marc")
	for _, account := range []int64{g.ada.Account, other.Account, other.Signer} {
		for _, verb := range []string{"reset", "close", "access"} {
			act(fmt.Sprintf("%s-%d", verb, account), "role", "client_customer").WantStatus(http.StatusNotFound)
		}
	}

	act("invite", "name", "Kim", "email", "kim@couriers.example", "role", "client_customer", "limit", "300")
	kim, _ := g.join(g.inbox.Wait(t, "kim@").Link())
	book := "/cars/" + vin + "/book"
	repair := kim.Post(book, kim.Get(book).Form("day", "day", g.day(1))).WantStatus(http.StatusOK).Path
	g.estimate(strings.TrimPrefix(repair, "/repairs/"))
	approval := kim.Get(repair).Form("estimate", "decision", "approve")
	kim.Post(repair, approval).WantStatus(http.StatusUnprocessableEntity).Shows("300.00 EUR")
	other.Post(repair, approval).WantStatus(http.StatusNotFound)
	ines.Post(repair, desktest.Set(maps.Clone(approval), "estimate", "", "revision", "1")).WantStatus(http.StatusConflict)
	ines.Post(repair, approval).Row(msg("repair.event.approved"), "312.40 EUR", "Ines")

	act(closing("Kim")).Lacks("Kim")
	kim.Get("/").Shows(msg("signin.title")).Lacks(vin)
}

func TestMailedResetNeedsTheSecondFactor(t *testing.T) {
	g := openGarage(t)
	const email, replacement = "ines@couriers.example", "nine otters sleep by the mill"
	// The same address has a separate account on the staff site.
	employee, err := g.Auth.Enrol(t.Context(), auth.Identity{Name: "Ines", Email: email}, password, authz.Reader)
	desktest.Must(t, err)
	visitor := g.PortalVisitor()
	signIn := func(user *desktest.User, password, secret string) *desktest.Page {
		return user.Post("/signin", desktest.Set(nil, "email", email, "password", password, "code", g.code(secret)))
	}
	signIn(visitor, password, employee.Password.TOTPSecret).WantStatus(http.StatusUnauthorized)
	unknown := visitor.Post("/forgot", desktest.Set(nil, "email", email)).Text()

	g.ada.Post(fmt.Sprintf("/clients/%d/team", g.AddClient("Couriers")),
		desktest.Set(nil, "do", "invite", "name", "Ines", "email", email, "role", "client_administrator"))
	invitation := g.inbox.Wait(t, email).Link()
	g.Visitor().Try(g.path(invitation)).WantStatus(http.StatusNotFound)
	ines, secret := g.join(invitation)
	for range 2 {
		visitor.Post("/forgot", desktest.Set(nil, "email", email)).Shows(verbatim(unknown))
	}
	g.Drain()
	g.wantMails(1, "/reset")
	link := g.path(g.inbox.Wait(t, "/reset").Link())
	reset := func(code string) *desktest.Page {
		return visitor.Post(link, desktest.Set(nil, "password", replacement, "once", code))
	}

	visitor.Get(link).Lacks(secret)
	reset("").WantStatus(http.StatusUnprocessableEntity)
	signIn(visitor, replacement, secret).WantStatus(http.StatusUnauthorized)
	for range 8 {
		reset("wrong")
	}
	reset("wrong").WantStatus(http.StatusForbidden)
	if failures := storetest.Value[int](t, g.DB, `SELECT count(*) FROM sign_in_failures WHERE email_hash = ?`,
		fmt.Sprintf("%x", sha256.Sum256([]byte(email)))); failures != 0 {
		t.Error("failures on the portal count against the staff account")
	}

	reset(g.code(secret)).Shows(msg("portal.vehicles"))
	reset(g.code(secret)).WantStatus(http.StatusNotFound)
	ines.Get("/").Shows(msg("signin.title"))
	signIn(ines, replacement, secret).Shows(msg("portal.vehicles"))
	signIn(g.Visitor(), replacement, secret).WantStatus(http.StatusUnauthorized)
}

// forbiddenRoutes lists, independently of package authz, routes that each role must not use.
var forbiddenRoutes = map[authz.Role]*regexp.Regexp{
	authz.Owner:           regexp.MustCompile(`/team|/fleet`),
	authz.ClientCustomer:  regexp.MustCompile(`/team|/share|/stop|POST /consent`),
	authz.ClientFinancier: regexp.MustCompile(`/team|/share|/stop|/book|}/receipt$|/correction|POST /repairs|POST /consent`),
}

func TestEveryPortalRouteIsScoped(t *testing.T) {
	g, vin := openGarage(t), desktest.VIN(1)
	company := g.AddClient("Example Couriers", vin)
	order := strings.TrimPrefix(g.ada.CheckIn(vin, "84210", "work0", "Timing belt", "price0", "731.45").Path, "/visit/")
	g.settle()
	g.PortalUser(company, authz.ClientAdministrator).Get("/repairs/"+order).Shows("Timing belt", "731.45")
	g.PortalUser(company, authz.ClientCustomer).Get("/cars/" + vin).Shows("Timing belt").Lacks("731.45")
	rival := g.PortalUser(g.AddClient("Rival"), authz.ClientAdministrator)

	// A session from one site is not accepted on the other site.
	copySession := func(from, to *desktest.User, name string) *desktest.User {
		to.Header.Set("Cookie", name+to.Site().Port()+"="+from.Client.Jar.Cookies(from.Site())[0].Value)
		return to
	}
	copySession(rival, g.PortalVisitor(), "portal").Get("/account").Shows(msg("layout.sign_out"))
	copySession(rival, g.Visitor(), "desk").Get("/account").Lacks(msg("layout.sign_out"))
	employee := copySession(g.ada, g.PortalVisitor(), "portal")
	for _, path := range []string{"/people", "/customers", "/clients", "/visit", "/status", "/key"} {
		rival.Try(path).WantStatus(http.StatusNotFound)
	}

	users := map[authz.Role]*desktest.User{}
	for role := range forbiddenRoutes {
		users[role] = g.PortalUser(company, role)
	}
	for _, route := range g.PortalRoutes() {
		method, path, _ := strings.Cut(strings.NewReplacer("{$}", "", "{vin}", vin, "{id}", order).Replace(route.Pattern), " ")
		path = regexp.MustCompile(`\{.*?\}`).ReplaceAllString(path, "1")
		request := func(user *desktest.User) *desktest.Page {
			page := user.Do(method, path, "application/x-www-form-urlencoded", nil)
			return page.Lacks("Couriers", "84,210", "Timing belt", "731.45")
		}
		if page := request(employee); route.Public {
			continue
		} else if !strings.HasPrefix(page.Path, "/signin") {
			t.Errorf("%s responds without a portal session", route.Pattern)
		}
		if page := request(rival); strings.Contains(path, vin) {
			page.WantStatus(http.StatusForbidden)
		}
		for role, forbidden := range forbiddenRoutes {
			if forbidden.MatchString(route.Pattern) {
				request(users[role]).WantStatus(http.StatusForbidden)
			}
		}
	}
}

func TestBookingsStayPrivateAfterAnUnreadableSale(t *testing.T) {
	g, vin := openGarage(t), desktest.VIN(1)
	seller, book := g.AddOwner("Odile", vin), "/cars/"+vin+"/book"
	g.Cluster.Enter(desktest.Turin, "ownership.changed/1", vin, `{"kind":"sale"}`)
	own := seller.Post(book, seller.Get(book).Form("day", "day", g.day(1), "request", "Squeaks")).Path
	g.settle()

	booking := visits.Booking{ID: drafts.NewID(g.DB.Now()), Vehicle: vin, Day: g.day(2)}
	storetest.Update(t, g.DB, func(tx *store.Tx) error {
		if _, err := g.Customers.CheckIn(tx, g.ada.Principal, customers.CheckIn{VIN: vin, Name: "Marc"}); err != nil {
			return err
		}
		return g.Visits.Book(tx, booking)
	})
	seller.Get(own)
	seller.Try("/repairs/" + booking.ID).WantStatus(http.StatusNotFound)
	for _, path := range []string{"/", "/cars/" + vin} {
		seller.Try(path).Lacks(booking.ID).URL(own)
	}
	desktest.Must(t, g.DB.View(t.Context(), func(tx *store.Tx) error {
		entries, err := selfservice.Appointments(tx, seller.Principal.Client)
		if len(entries) != 1 || entries[0].Day != g.day(1) {
			t.Errorf("the seller's calendar has %+v", entries)
		}
		return err
	}))

	// The seller's notes are erased even though the order is then checked in under the buyer's name.
	order := "/visit/" + strings.TrimPrefix(own, "/repairs/")
	g.ada.SaveVisit(g.ada.Get(order+"?go=on").Form("editor", "do", "save", "km", "84210", "customer", "Marc", "role", "owner"))
	const countNotes = `SELECT count(*) FROM visits WHERE input LIKE '%Squeaks%' AND customer <> ?`
	before := storetest.Value[int](t, g.DB, countNotes, seller.Principal.Client)
	desktest.Must(t, g.Customers.EraseSelf(t.Context(), seller.Principal))
	if after := storetest.Value[int](t, g.DB, countNotes, seller.Principal.Client); before != 1 || after != 0 {
		t.Errorf("%d orders had the notes before erasure and %d after, want 1 and 0", before, after)
	}
}
