package app_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// importFile uploads a CSV file from the source "panel".
func importFile(user *desktest.User, kind, file string) *desktest.Page {
	values := user.Get("/facts").Form("do=upload", "kind", kind, "source", "panel")
	return user.PostFiles("/facts", values, map[string][]byte{"file": []byte(file)})
}

func TestProfileReviewAndMergeInBrowser_Long(t *testing.T) {
	t.Parallel()
	b := desktest.NewBrowser(t)
	d := desktest.Start(t)
	admin := d.Hire("Ada", authz.Administrator)
	finance := d.AddUser(authz.Principal{Name: "Bo", Role: authz.Finance.Role()})
	admin.CheckIn(desktest.VIN(1), "84210", "customer", "Odile Exemple", "phone", "06 39 98 12 34")
	d.Cluster.Enter(desktest.Lyon, "service.visit/1", desktest.VIN(1), fmt.Sprintf(
		`{"lines":[{"pay":"customer","work_type":"oil"}],"odometer_work":false,"order_no":"OR-1","reading_in":%q,
		"service_type":"maintenance"}`, d.Cluster.Reading(desktest.Lyon, desktest.VIN(1), 84211, 0)))
	d.Sync()
	importFile(admin, "survey", "id,date,name,phone,score,comment\n"+
		"1,2026-05-04,Odile Exemple,+33 6 39 98 12 34,2,<b>Ready two hours late</b>").
		Shows(msg("factimport.customers", "created", "0"))
	importFile(finance, "finance", "id;date;customer_id;name;phone;product;amount\n"+
		"L-7;31.01.2026;F-12;O. Exemple;0639981234;Lease;1.310,50").Shows(msg("factimport.customers", "uncertain", "1"))
	admin.WaitFor("/profiles/1", msg("profiles.vehicle.visited")).Lacks(verbatim("Lease"))

	b.As(admin)
	b.Open("/customers")
	b.Click(`a[href="/matches"]`)
	b.See(msg("identity.reason.address"))
	b.Inspect("matches")
	b.Click(`a[href="/matches/1/2"]`)
	b.See(msg("identity.different"))
	b.Inspect("match")
	b.Click(`form:has([value=merge]) button`)
	b.See(msg("identity.undo"))
	b.Inspect("merges")
	staff := admin.Get("/profiles/2/consent")
	admin.Post(staff.Path, staff.Form("do=grant", "purpose", "marketing", "channel", "post", "source", "Order form",
		"expires", "2001-01-01")).WantStatus(http.StatusUnprocessableEntity).Shows(msg("consent.error.expires"))
	admin.Post(staff.Path, staff.Form("do=grant", "purpose", "marketing", "channel", "post", "source", "Order form")).
		Shows(msg("consent.scope", "purpose", msg("purpose.marketing"), "channels", msg("consent.channel.post")),
			msg("consent.granted"), msg("consent.origin", "source", verbatim("Order form")), msg("consent.wording.grant"))
	b.Click(`a[href="/profiles/1"]`)
	b.See("<b>Ready two hours late</b>", "1,310.50 EUR", msg("profiles.source", "source", "panel", "id", "L-7"),
		msg("profiles.vehicle.visited"))
	b.Inspect("profile")
	finance.Get("/profiles/2").Shows("Odile Exemple", verbatim("Lease"), "F-12").Lacks("two hours", desktest.VIN(1),
		msg("function.marketing"), msg("function.intelligence"), msg("purpose.marketing"))
	admin.Try("/clients/2").WantStatus(http.StatusNotFound)

	admin.Post("/matches/1", admin.Get("/matches/1").Form("do=undo", "duplicate", "2")).Lacks("O. Exemple")
	admin.Get("/profiles/1").Lacks(verbatim("Lease"), msg("purpose.marketing"))
	finance.Try("/profiles/1").WantStatus(http.StatusNotFound)
	importFile(finance, "finance", "id,date,name\n2,2026-05-04,Odile Exemple")
	admin.Post("/matches/1/3", admin.Get("/matches/1/3").Form("do=dismiss")).Shows(msg("identity.none"))
	admin.Post("/matches/1", admin.Get("/matches/1").Form("do=compare", "other", "3")).Shows(msg("identity.compare"))
}

func TestFactsAndConsentsAPI(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	user := d.AddUser(authz.Principal{Name: "Bo", Role: authz.Intelligence.Role()})
	c, factsOnly := newAPIClient(t, user, "facts:write", "consents:write"), newAPIClient(t, user, "facts:write")
	surveys := func(kind, second string) string {
		return fmt.Sprintf(`{"kind": %q, "source": "panel", "items": [
			{"id": "1", "customer_id": "C-1", "name": "Odile", "fields": {"date": "2026-05-04", "score": "2"}},
			{"id": "2", "customer_id": "C-1", "fields": {"date": "2026-05-05", %s}}]}`, kind, second)
	}
	c.call("POST /facts", "a", surveys("survey", `"score": "high"`), 422, `"field":"items[1].score"`)
	c.call("POST /facts", "a", surveys("survey", `"mood": "good"`), 422, `"field":"items[1].mood"`)
	c.call("POST /facts", "a", surveys("survey", `"score": 3`), 422, `"field":"items.fields"`)
	c.call("POST /facts", "", surveys("survey", `"score": "3"`), 422, `"field":"Idempotency-Key"`)
	c.call("POST /facts", "a", surveys("finance", `"status": "Active"`), 403, "forbidden")
	for range 2 {
		c.call("POST /facts", "a", surveys("survey", `"score": "3"`), 200,
			`{"import":1,"stored":2,"unchanged":0,"erased":0,"created":1,"uncertain":0,"customers":["1","1"]}`)
	}
	c.call("POST /facts", "a", surveys("survey", `"score": "4"`), 409, "desk_conflict")
	const file = "id,date,customer_id,score\n2,05/05/2026,C-1,3\n3,06/05/2026,C-1,5"
	c.call("POST /facts/file?kind=survey&source=panel", "b", file, 422,
		msg("form.table.cell", "row", "3", "column", verbatim("date")))
	c.call("POST /facts/file?kind=survey&source=panel&dates=dmy", "b", file, 200, `"stored":1,"unchanged":1`)
	user.Get("/facts/survey").Shows("6 May 2026", msg("profiles.number", "customer", "1"))

	const decision = `{"source": "panel", "items": [{"id": "1", "customer": "1", "date": "2026-05-04", "purpose": "service",
		"channels": ["email"], "wording": "Call me", %s}]}`
	const withdrawal = "id,date,customer,purpose,channels,granted,wording\n1,2026-05-05,1,service,email,no,Stop"
	c.call("POST /consents", "c", fmt.Sprintf(decision, `"expires": "2099-01-01"`), 422, `"field":"items[0].granted"`)
	grant := fmt.Sprintf(decision, `"expires": "2099-01-01", "granted": true`)
	factsOnly.call("POST /consents", "c", grant, 403, "consents:write")
	factsOnly.call("POST /facts/file?kind=consent&source=panel", "c", withdrawal, 422, `"field":"kind"`)
	factsOnly.call("POST /facts", "c", surveys("consent", `"granted": "yes"`), 422, `"field":"kind"`)
	c.call("POST /consents", "c", grant, 200, `"stored":1`)
	c.call("POST /consents/file?source=panel", "d", withdrawal, 200, `"stored":1`)
	d.AddUser(authz.Principal{Name: "Cy", Role: authz.Reception}).Get("/profiles/1/consent").
		Shows(msg("consent.withdrawn"), verbatim("Stop"), "5 May 2026", msg("function.intelligence"))

	d.PortalVisitor().Get("/api/v1/openapi.json").Lacks("/facts")
	takeStep(user, "/tokens", "revoke")
	c.call("POST /facts", "e", surveys("survey", `"score": "3"`), 401, "forbidden")
}

func TestExportAndErasureCoverMergedRecords(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	d.RegisterPortalKey()
	admin := d.AddUser(authz.Principal{Name: "Ada", Role: authz.Administrator})
	intelligence := d.AddUser(authz.Principal{Name: "Bo", Role: authz.Intelligence.Role()})
	owner, stranger := d.AddOwner("Odile Quenneville"), d.AddOwner("Marc Exemple")
	desktest.Must(t, d.Customers.Update(t.Context(), admin.Principal, customers.Customer{
		ID: 1, Revision: 1, Contact: customers.Contact{Name: "Odile Quenneville", Email: "odile@private.example"},
	}))
	files := map[string]string{
		"survey": "id,date,customer_id,name,email,phone,comment\n" +
			"row-alpha,2026-05-04,person-alpha,Odile Quenneville,odile@private.example,,first grievance\n" +
			"row-beta,2026-05-04,person-beta,O. Maidenname,odile@private.example,0639981234,second grievance",
		"consent": "id,date,customer_id,purpose,channels,granted,expires,wording\n" +
			"row-gamma,2026-05-04,person-beta,service,phone,yes,2099-01-01,Ring me after six",
	}
	importFile(intelligence, "survey", files["survey"]).Shows(msg("factimport.rows", "stored", "2"))
	importFile(intelligence, "consent", files["consent"]).Shows(msg("factimport.rows", "stored", "1"))
	deliverSurveys(admin)
	admin.Post("/matches/1/3", admin.Get("/matches/1/3").Form("do=merge", "retain", "3")).
		WantStatus(http.StatusUnprocessableEntity).Shows(msg("identity.error.portal"))
	admin.Post("/matches/1/3", admin.Get("/matches/1/3").Form("do=merge")).Shows("Maidenname")
	owner.Post("/consent", owner.Get("/consent").Form("do=grant", "purpose", "research", "channel", "post"))
	owner.Get("/consent").Shows(msg("consent.scope", "purpose", msg("purpose.research"), "channels",
		msg("consent.channel.post")), msg("consent.wording.grant", "months", "24"), msg("consent.origin", "source", verbatim("portal"))).Lacks("after six")
	receipt := owner.Get("/sharing").URL(`/receipts/\d+`) // of the hand-over under the duplicate's number
	owner.Get(receipt)
	stranger.Try(receipt).WantStatus(http.StatusNotFound)

	personal := []string{"Quenneville", "Maidenname", "@private", "639981234", "grievance", "person-beta", "row-beta"}
	var exported map[string]json.RawMessage
	desktest.Must(t, json.Unmarshal([]byte(owner.Get("/settings/export").Shows(personal...).HTML), &exported))
	for _, section := range []string{"facts", "consents", "handovers", "source_ids", "merged_records"} {
		if exported[section] == nil {
			t.Errorf("the export lacks %s", section)
		}
	}
	stranger.Get("/settings/export").Lacks(personal...)

	wantStoredIn(t, d, "person-beta", "customer_identifiers")
	wantStoredIn(t, d, "after six", "event_leaves")
	owner.Post("/settings/erase", desktest.Set(nil, "confirm", "yes")).WantStatus(http.StatusOK)
	for kind, file := range files {
		importFile(intelligence, kind, file).Shows(msg("factimport.rows", "stored", "0", "unchanged", "0"))
	}
	for _, value := range append(personal, "person-alpha", "row-alpha", "row-gamma", "after six") {
		wantStoredIn(t, d, value)
	}
	admin.Get("/inbox").Shows(msg("flows.notice.erased", "customer", "3"))
}
