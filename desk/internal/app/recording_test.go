package app_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

func TestRecordIsSignedOnceAndOnlyAsReviewed(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk := d.Hire("Ada", authz.Reception)
	d.Cluster.Reading(desktest.Lyon, vin, 48_210, 30)

	invalid := fillRecord(clerk, "modification", vin, "kind", "rocket", "description", "Ring 06 39 98 12 34", "day",
		"2999-01-01",
		"odometer_effect_permille", "1e9").WantStatus(http.StatusUnprocessableEntity).
		Shows("Ring 06 39", msg("record.error.future"), msg("record.error.number", "min", "-50", "max", "100"))
	for _, label := range []string{"field.kind", "field.description", "field.by"} {
		invalid.Field(msg(label)).Attr("aria-invalid")
	}
	review := fillRecord(clerk, "sale", vin, "kind", "resale", "km", "4,900").Shows("4,900 km", msg("visit.warning.drop"))
	review = clerk.Post(review.Path, review.Form("reviewed", "km", "49,000")).
		Shows(msg("record.review.heading"), "49,000 km")
	wantRows(t, d, 0, "records")
	values := review.Form("reviewed")
	postConcurrently(t, clerk, review.Path, values, review.Path)
	d.Drain()
	wantRows(t, d, 2, "records WHERE state = 'accepted'")
	d.Hire("Bea", authz.Reception).Get(review.Path+"?typed="+values.Get("id")).Lacks(msg("record.done"), "49,000")

	admin := d.AddUser(authz.Principal{Name: "Eve", Role: authz.Administrator})
	desktest.Must(t, d.Customers.Register(t.Context(), admin.Principal, customers.CheckIn{VIN: vin, Name: "Odile"}, 0))
	fillRecord(clerk, "plate", vin, "mark", "AB-123-CD")
	wantRows(t, d, 1, "drafts WHERE instr(fields, 'AB-123-CD')")
	desktest.Must(t, d.Customers.Erase(t.Context(), admin.Principal, 1))
	wantRows(t, d, 0, "drafts WHERE instr(fields, 'AB-123-CD')")

	d.Cluster.Stop()
	review = fillRecord(clerk, "owner", vin, "kind", "scrapped").Shows(msg("record.unchecked"))
	queued := clerk.Post(review.Path, review.Form("reviewed")).Shows(msg("queued.title"))
	d.Cluster.Start()
	clerk.Post("/send", nil)
	clerk.WaitFor(queued.Path, msg("record.done", "count", "1"))
}

func TestImportIsPreviewedAndSignedOnce(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk := d.Hire("Ada", authz.Reception)
	upload := func(rows string) *desktest.Page {
		values := clerk.Get("/import").Form("do=import", "vehicle", "car", "event_time", "on", "value", "odo", "unit", "km",
			"map", "order_no=wo, service_type=repair, work_type=did, pay=customer, cost=sum, currency=EUR")
		return clerk.PostFiles("/import", values, map[string][]byte{"file": []byte("car,on,odo,wo,sum,did\n" + rows)})
	}
	upload(vin + ",2024-03-05,41000,A-1,10.00,Ring 06 39 98 12 34\n").Shows(msg("import.line_error", "line", "2"))
	rows := vin + ",2024-03-05,41000,A-1,148.50,New pads\n" + vin + ",2024-09-05,many,A-2,20.00,Fluid\n"
	preview := upload(rows).Shows("41,000 km", "new pads", msg("import.confirm", "count", "1"))
	preview.Labelled(msg("import.status.new")).ShowsExactly("1")
	preview.Labelled(msg("import.status.rejected")).ShowsExactly("1")
	wantRows(t, d, 0, "records")
	d.Hire("Bea", authz.Reception).Post("/import/confirm", preview.Form("preview")).WantStatus(http.StatusNotFound)

	postConcurrently(t, clerk, "/import/confirm", preview.Form("preview"), "/import")
	d.Drain()
	clerk.Get(preview.Path).Shows(msg("record.done", "count", "2"))
	clerk.Get("/cars/"+vin).Shows("New pads", "148.50")
	repeated := upload(rows).Lacks(msg("import.confirm"))
	repeated.Labelled(msg("import.status.new")).ShowsExactly("0")
	repeated.Labelled(msg("import.status.present")).ShowsExactly("1")
}

func TestVehiclesAreSortedAcrossPages(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	clerk := d.AddUser(authz.Principal{Name: "Ada", Role: authz.Reception})
	const count = store.PageSize + 3
	byName := make([]string, count)
	storetest.Update(t, d.DB, func(tx *store.Tx) (err error) {
		for i := 0; i < count && err == nil; i++ {
			rank := i * 7 % count
			byName[rank] = desktest.VIN(i)
			_, err = d.Customers.CheckIn(tx, clerk.Principal, customers.CheckIn{
				VIN: desktest.VIN(i), Name: fmt.Sprintf("%customer %02d", "cC"[i%2], rank),
				Plate: fmt.Sprintf("P-%02d", count-rank),
			})
		}
		return err
	})
	list := func(u *desktest.User, order string) []string {
		return followPages(u, "/cars?sort_after="+order, vehicleLinks)
	}
	for _, order := range []string{"customer", "-plate"} {
		if got := list(clerk, order); !slices.Equal(got, byName) {
			t.Errorf("sorted by %s: %v", order, got)
		}
	}
	if got := list(clerk, "vehicle"); !slices.Equal(got, slices.Sorted(slices.Values(byName))) {
		t.Errorf("sorted by a column whose values are all equal: %v", got)
	}
	reader := d.AddUser(authz.Principal{Name: "Rex", Role: authz.Reader})
	if !slices.Equal(list(reader, "customer"), list(reader, "unknown")) {
		t.Error("a user who may not see customers can sort by them")
	}
}

func TestClaimIsAssessedAndStaysListedAfterItsEnd_Long(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	p.log.Reading(desktest.Turin, p.vin, 143_000, 200) // The true mileage is now unknown.
	p.log.Enter(desktest.Manufacturer, "warranty.cover/1", p.vin, fmt.Sprintf(`{"coverage":"powertrain","starts":%q,
		"ends":%q,"limit_km":200000,"parts_groups":["engine"],"transferable":true}`, p.day(-730), p.day(100)))
	claim := p.fileClaim().Path

	first := p.support.Get(claim).Form("do=decide", "why", "First tab")
	p.support.Post(claim+"?keep=on", first)
	draft := claim + "?typed=" + first.Get("id")
	second := p.support.Get(draft).Form("do=decide", "why", "Second tab", "line0", "yes")
	p.support.Post(claim+"?keep=on", desktest.Set(first, "why", "First tab, continued"))
	p.support.Post(claim, second).Shows(msg("draft.conflict"))
	p.support.Get(draft).Shows("First tab, continued")
	wantRows(t, p.manufacturer, 2, "drafts")

	takeStep(p.support, claim, "register")
	takeStep(p.support, claim, "assess", "finding0", "within_term")
	p.clerk.WaitFor(claim, msg("claim.assess.covered"))
	takeStep(p.support, claim, "decide", "line0", "no", "reason", "wear", "why", "It is worn.")
	takeStep(p.clerk, claim, "appeal", "why", "It was nearly new.", "file:examination", evidencePDF).WantStatus(http.StatusOK)
	p.garage.Drain()
	p.log.Advance(60 * 24 * time.Hour)                     // An overdue appeal passes to the arbitrators.
	p.log.Reading(desktest.Turin, desktest.VIN(2), 500, 0) // brings the log time forward
	p.clerk.SignIn()
	arbitrator := p.log.Desk(desktest.Arbitration).Hire("Ari", authz.Arbitrator)
	arbitrator.Get(claim).Shows(msg("claim.fact.cover_unclear")).Lacks(msg("claim.fact.no_cover"))
	arbitrator.WaitFor("/cases?sort_mine=-state", p.vin).Lacks(msg("agenda.closed"))
	takeStep(arbitrator, claim, "decide", "outcome", "upheld", "reasons", "Worn.")
	p.clerk.WaitFor("/cases", msg("agenda.closed")).Shows("W-1").URL(claim)
	if testing.Short() {
		return
	}

	b := desktest.NewBrowser(t)
	b.As(p.clerk)
	b.Open(claim)
	b.Click("details:has([data-print]) summary")
	b.See(msg("case.print"))
	_, err := chromedp.Call(b.Context(), emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
	desktest.Must(t, err)
	b.WaitUntil(func(page *desktest.Page) {
		page.Lacks(msg("case.print")).Shows(p.vin, "186.40", "It leaks.", "It was nearly new.")
	})
}
