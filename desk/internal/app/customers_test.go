package app_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

// wantAbsentFromTables searches every column of the decrypted database, ignoring case.
func wantAbsentFromTables(t *testing.T, d *desktest.Desk, texts ...string) {
	t.Helper()
	queries := storetest.Read(t, d.DB, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string], `
			SELECT format('SELECT count(*) FROM "%w" WHERE instr(lower(CAST("%w" AS TEXT)), lower(?))', t.name, c.name)
			FROM sqlite_schema AS t, pragma_table_info(t.name) AS c WHERE t.type = 'table'`)
	})
	if len(queries) == 0 {
		t.Fatal("the database has no columns")
	}
	for _, query := range queries {
		for _, text := range texts {
			if storetest.Value[int](t, d.DB, query, text) > 0 {
				t.Errorf("%q is found by %s", text, query)
			}
		}
	}
}

var odilesDetails = []string{"plate", "GH-482-KL", "customer", "Odile Exemplé", "phone", "06 39 98 12 34"}

func TestSearchBox(t *testing.T) {
	t.Parallel()
	const typed, imported, foreign = "VF1RJA00968123456", "VF1KW0BB555777001", "VF1FL000262999888"
	d := desktest.Start(t)
	log, clerk := d.Cluster, d.Hire("Ada", authz.Reception)
	clerk.CheckIn(typed, "84,210", append([]string{"order", "OR-7"}, odilesDetails...)...)
	log.Enter(desktest.Lyon, "vehicle.created/1", imported, `{"imported":false,"make":"Renault","model":"Kangoo"}`)
	log.Enter(desktest.Lyon, "service.visit/1", imported, fmt.Sprintf(`{"lines":[{"pay":"customer","work_type":"oil"}],
		"odometer_work":false,"order_no":"DMS/4711","reading_in":%q,"service_type":"repair"}`,
		log.Reading(desktest.Lyon, imported, 1000, 0)))
	log.Reading(desktest.Turin, foreign, 1000, 0)
	d.Sync()
	takeStep(clerk, "/cars/"+imported+"/customer", "register", "plate", "ab 100 cd").Shows("AB 100 CD")

	for vin, queries := range map[string][]string{
		typed: {
			typed, "123456", "rja009", "gh482kl", "482", "or-7",
			"exemple", "Exemplé Od", "0639981234", "+33 6 39 98 12 34", "06 39", "98 12 34",
		},
		imported: {"777001", "KW0B", "dms/4711", "4711", "kangoo", "AB-100-CD"},
	} {
		for _, query := range queries {
			if page := clerk.Get("/cars?q=" + url.QueryEscape(query)).Shows(vin); strings.Contains(page.Path, "?") {
				t.Errorf("%q does not lead to a single result", query)
			}
		}
	}
	clerk.Get("/cars?filter=vf1").Shows(typed, imported, "Odile Exemplé", "84,210 km").Lacks(foreign)
	clerk.Get("/cars?q=VF1RJA009681234567").Shows(msg("vehicle.invalid_vin"))
	log.Desk(desktest.Manufacturer).Hire("Mia", authz.Support).WaitFor("/cars", foreign).Shows(typed, imported)

	reader := d.Hire("Rae", authz.Reader)
	for _, path := range []string{"/cars", "/cars/" + typed} {
		reader.Get(path).Shows(typed).Lacks("Odile", "GH-482")
	}
	for _, query := range []string{"gh482", "odile", "0639981234"} {
		reader.Get("/cars?q=" + query).Shows(msg("search.no_match"))
	}

	log.Stop()
	clerk.WaitFor("/cars?q=gh482", msg("search.behind")).Shows(typed, "Odile")
	d.Model.Invalidate(typed)
	clerk.Get("/cars/"+typed).Shows(msg("error.offline"), "06 39 98 12 34")
}

func TestCustomerErasure(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	admin := d.Hire("Ada", authz.Administrator)
	visit := admin.CheckIn(vin, "84,210", append([]string{"work0", "Brakes"}, odilesDetails...)...).Path
	admin.CheckIn(desktest.VIN(2), "1,000", "customer", "Marc Modele", "plate", "AB-100-CD")
	admin.Post("/visit/check", admin.NewVisit(vin, "84,3", odilesDetails...)) // an unsaved draft
	page := admin.Get("/cars?q=odile")
	takeStep(admin, page.Path, "contact", "email", "odile@mail.example").Shows("odile@mail.example")
	admin.Post(page.Path+"/vehicles", page.Form("do=assign", "vin", desktest.VIN(3), "plate", "ZZ-777-ZZ"))
	admin.Get("/cars?q=zz777").Shows("Odile", msg("vehicle.unknown"))
	wantUnreadable(t, d.Config.Dir, "Odile", "odile", "GH-482")

	admin.Post(page.Path+"/erase", nil).WantStatus(http.StatusUnprocessableEntity).Shows("Odile")
	admin.Post(page.Path+"/erase", url.Values{"confirm": {"yes"}}).Shows("Marc Modele").Lacks("Odile")
	admin.Try(page.Path).WantStatus(http.StatusNotFound)
	// Saving from an outdated tab does not restore the erased customer.
	admin.Post(page.Path, page.Form("do=contact")).WantStatus(http.StatusNotFound)
	wantAbsentFromTables(t, d, "odile", "exempl", "39 98", "639981234", "GH-482", "gh482kl", "ZZ-777", "zz777zz")
	admin.Get(visit).Shows(verbatim("Brakes"))
	admin.Get("/cars").Shows(vin, "AB-100-CD")
}

func TestConcurrentCustomerEdits(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	clerk := d.Hire("Ada", authz.Reception)
	const path, name = "/customers/1", "Odile <b>Exemple</b>"
	postConcurrently(t, clerk, "/customers", clerk.Get("/customers").Form("do=contact", "customer", name), path)
	wantRows(t, d, 1, "customers")

	secondTab := clerk.Get(path).Shows(name).Form("do=contact", "phone", "0222222222")
	takeStep(clerk, path, "contact", "phone", "0111111111")
	conflict := clerk.Post(path, secondTab).WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("customer.conflict"), "0111111111")
	clerk.Post(path, conflict.Form("phone=0222222222")).Shows("0222222222").Lacks("0111111111")

	registration := "/cars/" + desktest.VIN(1) + "/customer"
	secondTab = clerk.Get(registration).Form("do=register", "plate", "BB-2")
	takeStep(clerk, registration, "register", "plate", "AA-1")
	clerk.Post(registration, secondTab).WantStatus(http.StatusUnprocessableEntity).Shows("AA-1").Form("plate=BB-2")
}
