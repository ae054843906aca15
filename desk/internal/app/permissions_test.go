package app_test

import (
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/record"
)

// expectedAccess returns the roles that may use each route of the staff site, from every testdata/access.txt of the
// desk. Those files are written by hand, independently of the permissions, and must name every route. A line lists
// roles, or "public", and the indented lines after it list their routes.
func expectedAccess(t *testing.T) map[string][]string {
	allowed := map[string][]string{}
	desktest.Must(t, fs.WalkDir(os.DirFS(".."), ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, "/testdata/access.txt") {
			return err
		}
		data, err := os.ReadFile("../" + file)
		var roles []string
		for line := range strings.Lines(string(data)) {
			if strings.HasPrefix(line, " ") {
				allowed[strings.TrimSpace(line)] = roles
			} else {
				roles = strings.Fields(line)
			}
		}
		return err
	}))
	return allowed
}

// routeIDs holds a value for each wildcard in the route patterns.
type routeIDs map[string]string

var routeWildcard = regexp.MustCompile(`\{[^}]*\}`)

func (ids routeIDs) request(t *testing.T, user *desktest.User, pattern string) *desktest.Page {
	t.Helper()
	method, template, _ := strings.Cut(strings.TrimSuffix(pattern, "{$}"), " ")
	target := routeWildcard.ReplaceAllStringFunc(template, func(wildcard string) string {
		id := ids[strings.Trim(wildcard, "{}")]
		if id == "" {
			t.Fatalf("%s: add a value for %s to recordCustomerData", pattern, wildcard)
		}
		return id
	})
	return user.Do(method, target, "application/x-www-form-urlencoded", nil)
}

// customerSecrets occur only in the data that recordCustomerData stores.
var customerSecrets = []string{"Odile", "AB-123-CD", "06 39 98 12 34", "OR-7731", "84,210", "731.45", "Timing belt"}

// recordCustomerData gives a customer one object of every kind, and returns their IDs.
func recordCustomerData(t *testing.T, admin *desktest.User, vin string) routeIDs {
	d := admin.Desk
	visit := admin.NewVisit(vin, "84210", "work0", "Timing belt", "price0", "731.45",
		"customer", "Odile Exemple", "phone", "06 39 98 12 34", "plate", "AB-123-CD", "order", "OR-7731")
	attachment := admin.Attach(visit, append(desktest.JPEG(t, 8, 8), "Odile"...)).WantStatus(http.StatusOK)
	admin.SaveVisit(visit)
	d.Drain()
	d.Sync()
	document := admin.Get("/cars/" + vin).URL(`/documents/(\w+/\d+)`)

	disputePath := "/cars/" + vin + "/open/dispute"
	blank := admin.Get(disputePath)
	dispute := admin.Post(disputePath, blank.Form("do=dispute", "targets", blank.Values("targets")[0],
		"claim", "other", "say", "Odile doubts it", "for", "self", "arbitrator", desktest.Arbitration))
	d.Drain()
	d.Sync()

	applicant, scan := d.PortalVisitor(), desktest.PDF("Odile")
	applicant.PostFiles("/apply/owner",
		applicant.Get("/apply/owner").Form("vins", "customer", "Odile", "email", "odile@owner.example", "vins", vin),
		map[string][]byte{"file:registration": scan, "file:identity": scan})
	admin.Post("/people/invite", desktest.Set(nil, "name", "Odile", "role", "customer", "cars", vin))
	d.Cluster.Enter(desktest.Manufacturer, "recall.published/1", "", record.Lookup("recall.published/1").Example)
	return routeIDs{
		"form": "reading", "campaign": desktest.Campaign,
		"vin": vin, "id": visit.Get("id"), "paper": attachment.HTML, "what": "dispute",
		"leaf": path.Dir(document), "number": path.Base(document), "case": path.Base(dispute.Path),
		"customer":    admin.Get("/customers").URL(`^/customers/(\w+)$`),
		"application": admin.Get("/clients").URL(`/applications/(\d+)`),
		"invitation":  admin.Get("/people").URL(`/invitations/(\d+)`),
		"no":          addCustomerAccount(d, "Odile", vin).Actor(),
		"passkey":     "1", // auth.TestRemovePasskey covers another user's passkey
	}
}

func addCustomerAccount(d *desktest.Desk, name, vin string) *desktest.User {
	vehicles := map[string]time.Time{vin: d.Cluster.Now()}
	return d.AddUser(authz.Principal{Name: name, Role: authz.Customer, Vehicles: vehicles})
}

func TestEveryRouteWithEveryRole(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	admin := d.Hire("Ada", authz.Administrator)
	ids := recordCustomerData(t, admin, desktest.VIN(1))
	recordPartsData(t, admin, ids)
	maps.Copy(ids, addBillingObjects(t, d, storetest.Value[int64](t, d.DB, `SELECT min(id) FROM customers`)))
	ids["report"], ids["photo"] = damageIDs(t, d)
	ids["kind"], ids["other"] = "survey", ids["customer"]
	ids["segment"], ids["segmentcampaign"] = addSegmentWithCampaign(admin)
	addPoorSurvey(t, admin, 1, "Timing belt")
	deliverSurveys(admin, "method", "file")
	ids["investigation"] = path.Base(admin.PostFiles("/investigations/new",
		admin.Get("/investigations/new").Form("do=upload", "name", "Renewals"),
		map[string][]byte{"file": []byte("VIN\n" + ids["vin"] + "\n")}).Path)
	ids["flow"], ids["delivery"] = path.Base(surveyFlow), "1"

	allowed := expectedAccess(t)
	var protected []string
	for _, route := range d.Routes() {
		if roles := allowed[route.Pattern]; roles == nil || route.Public != (roles[0] == "public") {
			t.Errorf("%s (public: %t) does not match access.txt: %v", route.Pattern, route.Public, roles)
		} else if route.Public {
			ids.request(t, d.Visitor(), route.Pattern).Lacks(customerSecrets...)
		} else {
			protected = append(protected, route.Pattern)
		}
	}
	if len(allowed) != len(d.Routes()) {
		t.Errorf("the files access.txt have %d routes, the desk %d", len(allowed), len(d.Routes()))
	}

	// Show that these IDs exist, so that the refusals below are caused by permissions and not by missing objects.
	checkPagesInEveryLanguage(t, admin, protected, ids)
	checkAnotherCustomer(t, admin, protected, ids)

	// Permitted POST requests get unknown IDs, so that they destroy nothing.
	unknown := maps.Clone(ids)
	for _, name := range []string{"id", "customer", "application", "invitation", "no", "flow"} {
		unknown[name] = "999"
	}
	for _, role := range append([]authz.Role{"", "role without permissions", authz.Marketing.Role()}, authz.Roles...) {
		user := d.AddUser(authz.Principal{Name: "Bo", Role: role, Vehicles: map[string]time.Time{ids["vin"]: time.Now()}})
		for _, pattern := range protected {
			permitted, target := slices.Contains(allowed[pattern], string(role)), ids
			if permitted && strings.HasPrefix(pattern, "POST") {
				target = unknown
			}
			page := target.request(t, user, pattern)
			if (page.Status == http.StatusForbidden) == permitted || strings.HasPrefix(page.Path, "/signin") {
				t.Errorf("%s as %q: status %d at %s, but permitted is %t", pattern, role, page.Status, page.Path, permitted)
			}
			if !permitted || role == authz.Marketing.Role() {
				page.Lacks(customerSecrets...)
			}
			if role == authz.Workshop || role == authz.Customer {
				page.Lacks("731.45")
			}
		}
		if user.Principal.Can(authz.OwnAccount) {
			for _, link := range user.Get("/account").Menu().URLs(`.*`) {
				user.Get(link)
			}
		}
	}
	for _, pattern := range protected {
		if page := ids.request(t, d.Visitor(), pattern); !strings.HasPrefix(page.Path, "/signin") {
			t.Errorf("%s responds to an anonymous visitor at %s", pattern, page.Path)
		}
	}
}

func checkPagesInEveryLanguage(t *testing.T, admin *desktest.User, patterns []string, ids routeIDs) {
	defer admin.Header.Del("Accept-Language")
	var shown strings.Builder
	for _, language := range i18n.Languages {
		admin.Header.Set("Accept-Language", string(language))
		for _, pattern := range patterns {
			if strings.HasPrefix(pattern, "GET") {
				shown.WriteString(ids.request(t, admin, pattern).WantStatus(http.StatusOK).HTML)
			}
		}
	}
	for _, secret := range customerSecrets {
		if !strings.Contains(shown.String(), secret) {
			t.Errorf("no page shows %q to an administrator, so its absence elsewhere proves nothing", secret)
		}
	}
}

// checkAnotherCustomer signs in as a second customer and requests the first customer's objects. It also tries those
// objects' IDs in combination with the second customer's own VIN.
func checkAnotherCustomer(t *testing.T, admin *desktest.User, patterns []string, foreign routeIDs) {
	d, ownVIN := admin.Desk, desktest.VIN(2)
	admin.CheckIn(ownVIN, "12000")
	d.Sync()
	customer := addCustomerAccount(d, "Marc", ownVIN)
	customer.Get("/cars/" + ownVIN).Shows("12,000")
	events := func() int { return storetest.Value[int](t, d.DB, `SELECT count(*) FROM audit_events`) }
	before := events()

	for _, vin := range []string{foreign["vin"], strings.ToLower(foreign["vin"]), ownVIN} {
		ids := maps.Clone(foreign)
		ids["vin"] = vin
		for _, pattern := range patterns {
			foreignIDs := strings.Count(pattern, "{") - strings.Count(pattern, "{$}")
			if vin == ownVIN && strings.Contains(pattern, "{vin}") {
				if foreignIDs--; foreignIDs == 0 {
					continue
				}
			}
			page := ids.request(t, customer, pattern).Lacks(customerSecrets...)
			if foreignIDs > 0 && page.Status != http.StatusForbidden && page.Status != http.StatusNotFound {
				t.Errorf("%s with another customer's IDs: status %d", page.Path, page.Status)
			}
		}
	}
	for _, term := range []string{"", "Odile", "AB-123-CD", "0639981234", "OR-7731", foreign["vin"][11:]} {
		search := "/cars?q=" + url.QueryEscape(term)
		admin.Get(search).Shows(foreign["vin"])
		customer.Get(search).Lacks(foreign["vin"], "Exemple", "84,210")
	}
	if after := events(); after != before {
		t.Errorf("the refused requests made %d changes", after-before)
	}
}
