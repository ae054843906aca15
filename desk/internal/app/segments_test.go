package app_test

import (
	"net/http"
	"path"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

// addSegmentWithCampaign saves a segment of the customers who answered any survey, and starts a campaign for it.
func addSegmentWithCampaign(admin *desktest.User) (segment, campaign string) {
	page := admin.Post("/segments/new", admin.Get("/segments/new").Form("do=segment",
		"name", "Surveyed", "field.0", "survey.score", "operator.0", "at_least", "value.0", "0"))
	outcomes := admin.Post(page.Path, page.Form("do=campaign", "name", "Thanks")).WantStatus(http.StatusOK)
	admin.WaitFor(outcomes.Path, msg("segments.outcomes"))
	return path.Base(page.Path), path.Base(outcomes.Path)
}

func TestSegmentAndCampaignInBrowser_Long(t *testing.T) {
	t.Parallel()
	b := desktest.NewBrowser(t)
	d := desktest.Start(t)
	d.RegisterPortalKey()
	admin := d.AddUser(authz.Principal{Name: "Ada", Role: authz.Administrator})
	afterSales := d.AddUser(authz.Principal{Name: "Bo", Role: authz.AfterSales.Role()})
	odile, marc := d.AddOwner("Odile Exemple"), d.AddOwner("Marc Exemple")
	addPoorSurvey(t, admin, odile.Principal.Client, "Ready two hours late")
	addPoorSurvey(t, admin, marc.Principal.Client, "No courtesy car")
	deliverSurveys(admin)

	b.As(afterSales)
	b.Open(afterSales.Site().String() + "/segments/new")
	b.Click(`a[href$="low_satisfaction"]`)
	b.Wait(`document.querySelector('[name="value.1"]').value === "90"`)
	b.Fill(`[name="value.1"]`, "soon")
	b.Click(`form:has([value=segment]) button:not([name], [aria-hidden])`)
	b.See(msg("flows.error.range", "limit", "3,650"))
	b.Inspect("segment-editor")
	b.Fill(`[name="value.1"]`, "3650")
	b.Click(`form:has([value=segment]) button:not([name], [aria-hidden])`)
	b.See("Marc Exemple")
	b.Click(`summary`)
	b.Inspect("segment")

	today := d.DB.Now()
	afterSales.Post("/segments/1", afterSales.Get("/segments/1").Form("do=campaign",
		"name", "Apology", "control", "0", "sent", today.AddDate(0, 0, -1).Format("2006-01-02")))
	d.Drain()
	storetest.Update(t, d.DB, func(tx *store.Tx) error {
		return facts.Put(tx, facts.Fact{
			Kind: "service", Source: "workshop", SourceID: "1", Customer: marc.Principal.Client,
			Fields: map[string]string{"date": today.Format("2006-01-02")},
		})
	})
	b.Open(afterSales.Site().String() + "/campaigns/1")
	b.See(msg("segments.outcome.customers", "count", "1", "percent", "50"))
	b.Inspect("campaign")

	afterSales.Get("/campaigns/1/file").Shows("Odile Exemple")
	odile.Post("/sharing", odile.Get("/sharing").Form("do=withdraw", "purpose", "service"))
	afterSales.Get("/campaigns/1").Shows(msg("segments.outcome.customers", "count", "1", "percent", "100"))
	for _, page := range []string{"/segments/1", "/segments/1/file", "/campaigns/1/file"} {
		afterSales.Get(page).Shows("Marc Exemple").Lacks("Odile")
	}
	desktest.Must(t, d.Customers.Erase(t.Context(), admin.Principal, marc.Principal.Client))
	afterSales.Get("/campaigns/1/file").Lacks("Marc")
	wantStoredIn(t, d, "Marc Exemple")
}

func TestSegmentOfVehiclesFromTheLog(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	admin := d.Hire("Ada", authz.Administrator)
	marketing := d.AddUser(authz.Principal{Name: "Bo", Role: authz.Marketing.Role()})
	admin.CheckIn(desktest.VIN(1), "12000", "customer", "Odile Exemple", "phone", "0639981234")
	d.Sync()

	const name = "<b>High</b> mileage"
	entered := admin.Get("/segments/new").Form("do=segment", "name", name,
		"field.0", "vehicle.mileage", "operator.0", "at_least", "value.0", "12000",
		"field.1", "survey.score", "operator.1", "at_most", "value.1", "3")
	extended := admin.Post("/segments/new", desktest.Set(entered, "more", "1")).WantStatus(http.StatusOK)
	admin.Get("/segments").Lacks(verbatim("mileage"))
	score := msg("segments.field_of", "kind", msg("fact.kind.survey"), "field", msg("fact.field.score"))
	lowScore := msg("segments.condition", "field", score, "operator", msg("segments.operator.at_most"), "value", "3")
	admin.Post("/segments/new", extended.Form("do=segment")).
		Shows(verbatim(name), msg("segments.except", "condition", lowScore))
	// The customer is a member, but has not consented to being contacted.
	admin.WaitFor("/segments/1/file", "1,,,")
	marketing.Try("/segments/1").WantStatus(http.StatusNotFound)
	marketing.Try("/segments/new?function=all").WantStatus(http.StatusForbidden)
	marketing.Get("/segments/new").Lacks(msg("fact.field.mileage"), msg("fact.field.score"))

	editor := admin.Get("/segments/1/edit")
	admin.Post(editor.Path, editor.Form("do=segment", "value.0", "12001")).WantStatus(http.StatusOK)
	admin.Get("/segments/1/file").Lacks("1,,,")
	admin.Post(editor.Path, editor.Form("do=segment", "value.0", "5")).Shows(msg("billing.conflict"))
	admin.Post(editor.Path, editor.Form("do=delete")).Shows(msg("form.required"))
	admin.Post(editor.Path, editor.Form("do=delete", "confirmed", "true")).Lacks(verbatim("mileage"))
	admin.Try("/segments/1").WantStatus(http.StatusNotFound)
}
