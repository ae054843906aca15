package app_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// addRecalledVehicle logs a vehicle whose yearly service is due, with a warranty up to 50,000 km and an open recall.
// It returns the leaf hashes of the recall.published and the recall.affects.
func addRecalledVehicle(log *desktest.Log, vin string) (published, affects string) {
	registered := log.Now().AddDate(-1, 0, -5).Format(time.DateOnly)
	created, _ := jcs.Read([]byte(record.Lookup("vehicle.created/1").Example))
	created = created.With("first_registration", jcs.Text(registered)).With("imported", jcs.Boolean(false))
	log.EnterAt(log.Now().AddDate(-1, 0, -4), desktest.Manufacturer, "vehicle.created/1", vin, string(created.Bytes()))
	log.Enter(desktest.Manufacturer, "service.plan/1", "", `{"plan":"standard",
		"intervals":[{"km":45000,"months":12,"op_codes":["OIL-1","AIR-2"],"tolerance_days":30}],
		"model_match":{"vds_pattern":"??????","wmi":"VF1"}}`)
	log.Enter(desktest.Manufacturer, "warranty.cover/1", vin, `{"coverage":"powertrain","starts":"2020-01-02",
		"ends":"2099-01-01","limit_km":50000,"parts_groups":["engine"],"transferable":true}`)
	log.Reading(desktest.Turin, vin, 15_000, 250)
	log.Reading(desktest.Lyon, vin, 41_000, 100)
	published = log.Enter(desktest.Manufacturer, "recall.published/1", "", `{"affected":1,"campaign":"26V-014",
		"component":"brake booster","consequence":"longer braking distance","defect":"the diaphragm may tear",
		"remedy":"replace the booster","safety":true}`)
	return published, log.Enter(desktest.Manufacturer, "recall.affects/1", vin, fmt.Sprintf(`{"case":%q}`, published))
}

func setStage(u *desktest.User, path string, stage visits.Stage, fields ...string) *desktest.Page {
	return u.Post(path+"/progress", desktest.Set(u.Get(path).Form("do=progress", "stage", string(stage)), fields...))
}

func closeOrder(u *desktest.User, path string) *desktest.Page {
	return u.Post(path+"/finish", u.Get(path+"/review").Form("revision")).WantStatus(http.StatusOK)
}

// wantProgress checks the states and dates that the manufacturer finds in a vehicle's proof file.
func wantProgress(t *testing.T, d *desktest.Desk, vin string, want ...string) {
	t.Helper()
	d.Drain()
	file, err := d.Cluster.As(desktest.Manufacturer).Proof(t.Context(), record.VehicleSubject(vin), "workshop")
	desktest.Must(t, err)
	var got []string
	for _, result := range d.Cluster.Verify(vin, file).Results {
		if r := result.Record; r != nil && r.Type == "service.progress/1" {
			got = append(got, strings.TrimSpace(r.Body.Get("state").Str+" "+r.Body.Get("expected").Str))
		}
	}
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("the log has the progress %q, want %q", got, want)
	}
	if bytes.Contains(file, []byte("Odile")) {
		t.Error("the customer's name is on the log")
	}
}

func TestRepairOrderFromBookingToCollection(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada, mechanic := d.Hire("Ada", authz.Administrator), d.Hire("Max", authz.Workshop)
	booking := ada.NewVisit(vin, "", "do", "book", "customer", "Odile Exemple", "plate", "AB-123-CD",
		"notes", "Odile hears a squeal.\r\nRing after six.", "rate", "83,70", "vat", "20")
	ada.Post("/visit", booking).Shows(msg("repair.error.appointment"))
	path := ada.SaveVisit(desktest.Set(booking, "expected", "2099-03-02")).
		Lacks(msg("visit.accepted"), msg("repair.checked_in")).Path
	ada.Get("/").Lacks(msg("outbox.visit_draft")).Section(msg("board.lane.expected")).Shows("AB-123-CD", "Odile Exemple")
	ada.Get("/orders").Row("AB-123-CD", "Odile Exemple", msg("repair.stage.booked"), "2 March 2099")
	wantFields(t, ada.Get("/visit"), "rate", "", "vat", "") // an order's rates are its own
	edit := func(u *desktest.User, fields ...string) url.Values {
		return desktest.Set(u.Get(path+"?go=on").Form("editor", "do", "save"), fields...)
	}

	ada.SaveVisit(edit(ada, "km", "52300", "unit", "SMI")).Shows("52,300 miles", "Ring after six.")
	setStage(ada, path, visits.AwaitingApproval).Shows(msg("repair.error.no_estimate"))
	for _, test := range []struct{ field, value, message string }{
		{"work0", "Brakes, ring 06 39 98 12 34", msg("privacy.contact_details")},
		{"work0", "Brakes for odile exemple", msg("privacy.contact_details")},
		{"order", "AB123CD", msg("privacy.contact_details")},
		{"part0", "odile@mail.example", msg("privacy.contact_details")},
		{"hours0", "1:30", msg("repair.error.hours")},
		{"ecu0", "ABS", msg("repair.error.software")},
		{"km_after", "many", msg("visit.error.mileage")},
		{"next_day", "2027-02-30", msg("repair.error.day")},
	} {
		ada.Post("/visit", edit(ada, "work0", "Brakes", test.field, test.value)).WantStatus(422).Shows(test.message)
		ada.Post(path+"/finish", edit(ada)).WantStatus(422).Shows(test.message)
		ada.Post("/visit/check", edit(ada, test.field, ""))
	}
	ada.SaveVisit(edit(ada, "work0", "Brakes", "part0", "2 x 41060", "origin0", "oem", "price0", "89€50",
		"work1", "Reflash", "ecu1", "ABS", "version1", "2.1", "price1", "40", "pay1", "warranty", "next_km", "60000"))
	mechanic.SaveVisit(edit(mechanic, "hours0", "1,5", "rate", "1")).Lacks("EUR")
	mechanic.Get(path + "/sheet").Shows(msg("work.measure.hur", "quantity", "1.5")).Lacks("EUR")
	wantTotals := func(page *desktest.Page) {
		t.Helper()
		page.Labelled(msg("repair.all_payers")).ShowsExactly("255.05 EUR")
		page.Labelled(msg("repair.net")).ShowsExactly("215.05 EUR")
		page.Labelled(msg("repair.vat.amount", "rate", "20")).ShowsExactly("43.01 EUR")
		page.Labelled(msg("repair.gross")).ShowsExactly("258.06 EUR")
	}
	wantTotals(ada.Get(path+"/sheet").Shows("Odile Exemple", "AB-123-CD"))

	stale := ada.Get(path).Form("do=progress", "stage", "ready")
	setStage(ada, path, visits.AwaitingApproval)
	ada.Post(path+"/progress", stale).WantStatus(http.StatusConflict)
	setStage(ada, path, visits.AwaitingParts, "expected", "2099-03-09")
	setStage(mechanic, path, visits.InProgress)
	wantRecords(t, d.Cluster, vin, "odometer.reading")

	// Only the revision that was reviewed can be closed, and only once the estimate is decided.
	ada.Post(path+"/finish", edit(ada)).Shows(msg("repair.error.unapproved"))
	ada.Post(path+"/decision", ada.Get(path).Form("estimate", "decision", "approve", "channel", "phone"))
	reviewed := ada.Post("/visit", edit(ada, "do", "review", "order", "OR-7", "work0", "Odile's brakes")).
		Shows(msg("repair.reminder.personal")).Form("revision")
	mechanic.SaveVisit(edit(mechanic, "work0", "Front brakes"))
	ada.Post(path+"/finish", reviewed).WantStatus(http.StatusConflict)
	postConcurrently(t, ada, path+"/finish", ada.Get(path+"/review").Form("revision"), path)
	ada.Get("/orders").Row(msg("repair.stage.ready"), "OR-7")
	ada.Get("/").Section(msg("board.lane.ready")).URL("^" + path + "$")
	setStage(ada, path, visits.InProgress).WantStatus(http.StatusConflict)
	wantTotals(setStage(ada, path, visits.Collected))
	ada.Get("/").Lacks(vin)
	ada.Get("/orders").Lacks("OR-7")
	ada.Get("/orders?stage=finished").Row(msg("repair.stage.collected"), "OR-7").URL("^" + path + "$")

	wantProgress(t, d, vin, "booked 2099-03-02", "diagnosing", "awaiting_approval", "awaiting_parts 2099-03-09",
		"in_progress 2099-03-09", "ready", "collected")
	records := wantRecords(t, d.Cluster, vin, "odometer.reading", "service.visit", "part.fitted", "software.updated")
	for i, want := range []string{`"unit":"SMI"`, `"next_service":{"km":96561}`, `"origin":"oem"`, `"after":"2.1"`} {
		if !strings.Contains(records[i].Text, want) {
			t.Errorf("%s lacks %s", records[i].Text, want)
		}
	}

	// The order and its notes still belong to the original customer after the vehicle gets a new customer.
	ada.CheckIn(vin, "52301 mi", "customer", "Marc Modele")
	ada.Get(path + "/sheet").Shows("Odile Exemple").Lacks("Marc")
	desktest.Must(t, d.Customers.Erase(t.Context(), ada.Principal, 1))
	ada.Get(path).Lacks("Odile", "Modele")
	wantRows(t, d, 0, "visits WHERE input LIKE '%squeal%'")
}

func TestClientBooksAndApproves(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada, id, noShow := d.Hire("Ada", authz.Reception), d.Visits.NewEditor(), d.Visits.NewEditor()
	d.RegisterPortalKey()
	path := "/visit/" + id
	for _, booking := range []visits.Booking{
		{ID: id, Vehicle: vin, Day: "2099-03-02", Request: "Odile hears a squeal"},
		{ID: id, Vehicle: vin, Day: "2099-03-02", Request: "Odile hears a squeal"},
		{ID: noShow, Vehicle: desktest.VIN(2), Day: "2099-03-01"},
	} {
		storetest.Update(t, d.DB, func(tx *store.Tx) error { return d.Visits.Book(tx, booking) })
	}
	d.Drain()
	for sort, first := range map[string]string{"due": noShow, "-due": id, "vehicle": id} {
		if got := ada.Get("/orders?sort_open=" + sort).URL(`^/visit/(.+)`); got != first {
			t.Errorf("sorted by %s, the first order is %s, want %s", sort, got, first)
		}
	}
	setStage(ada, "/visit/"+noShow, visits.Cancelled).Shows(msg("repair.stage.cancelled"))
	wantProgress(t, d, desktest.VIN(2), "booked 2099-03-01", "cancelled")

	tab := ada.Get(path+"?go=on").Form("editor", "do", "save", "km", "9000", "order", "7", "work0", "Pads", "price0", "90",
		"vat", "20")
	ada.SaveVisit(tab)
	setStage(ada, path, visits.AwaitingApproval)
	part := visits.DeliveredPart{
		StockPart: visits.StockPart{Number: "41060", Price: scalar.Amount{Hundredths: 15_00, Currency: "EUR"}}, Quantity100: 200,
	}
	storetest.Update(t, d.DB, func(tx *store.Tx) error {
		orders, err := visits.Orders(tx, vin, time.Time{}, 0, true, "")
		if err != nil || len(orders.Items) != 1 || orders.Items[0].Notes != "" {
			t.Fatalf("the client sees %+v (%v)", orders, err)
		}
		approve := func(revision int64) error {
			_, err := d.Visits.DecideEstimate(tx, id, visits.Answer{Revision: revision, All: work.Approved}, "portal.estimate_approved")
			return err
		}
		seen := orders.Items[0].Revision
		desktest.Must(t, d.Visits.AddPart(tx, id, part))
		if err := approve(seen); fault.Code(err) != "desk_conflict" {
			t.Errorf("approving an outdated estimate: %v", err)
		}
		return errors.Join(approve(seen+1), approve(seen+1), d.Visits.AddPart(tx, id, part))
	})
	// The page that was open all along removes neither the parts nor the approvals.
	ada.SaveVisit(tab).Row(msg("repair.event.approved"), "Pads", "108.00 EUR")
	ada.Get(path+"/review").Shows("41060", msg("repair.error.unapproved")).Lacks(msg("repair.finish"))
	wantProgress(t, d, vin, "booked 2099-03-02", "diagnosing", "awaiting_approval", "in_progress")
}

func TestCheckInAlertsAndOutage(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	log, ada := d.Cluster, d.Hire("Ada", authz.Reception)
	published, affects := addRecalledVehicle(log, vin)
	draft := ada.NewVisit(vin, "")
	typing := func(km string) *desktest.Page { return ada.Post("/visit/check", desktest.Set(draft, "km", km)) }
	typing("44000").Shows(msg("visit.cover", "date", msg("list.or", "first", "1 January 2099", "last", "50,000 km")),
		msg("alert.service_due"), msg("alert.recall.safety"))
	typing("50001").Shows(msg("alert.cover.exhausted", "mileage", "50,000 km"), msg("alert.service_overdue")).
		Lacks(msg("visit.cover"))
	typing("610000").Shows(msg("visit.warning.use", "mileage", "61,000 km"))
	ada.Get("/cars/"+vin).Shows(msg("alert.service_due"), "the diaphragm may tear", "replace the booster")
	ada.Post("/visit/"+draft.Get("id")+"/discard", ada.Get("/").Form("revision")).Lacks(msg("outbox.visit_draft"))

	// The recall gains a record that the desk does not see before the outage.
	d.Stop()
	log.Enter(desktest.Manufacturer, "recall.notified/1", vin,
		fmt.Sprintf(`{"case":%q,"means":"post","prev":%q}`, published, affects))
	log.Stop()
	d.Start()
	typing("610000").Shows(msg("visit.last", "mileage", "41,000 km"), msg("visit.warning.rate"),
		msg("visit.warning.use", "mileage", "61,000 km"), msg("alert.offline"))
	desktest.Set(draft, "km", "12", "do", "save", "order", "OR-1", "work0", "Booster", "campaign0", desktest.Campaign)
	ada.Post("/visit", draft).WantStatus(422).Shows(msg("visit.warning.below_last", "mileage", "41,000 km"))
	path := closeOrder(ada, ada.SaveVisit(draft).Path).Shows(msg("visit.pending")).Path

	log.Start()
	ada.Post("/send", nil)
	d.Drain()
	ada.Get("/").Shows(msg("repair.flagged"))
	ada.Get(path).Shows(msg("alert.contradicts", "mileage", "12 km"))
	ada.Get("/cars/" + vin).Shows(msg("locale:record.recall.remedied")).Lacks(msg("visit.recall"))
	wantProgress(t, d, vin, "ready")
	ada.Post(path+"/slip", desktest.Set(nil, "km", "44012"))
	ada.WaitFor("/visit?vin="+vin, msg("alert.corrected", "entered", "12 km", "mileage", "44,012 km"))
	ada.Get("/cars/" + vin).Shows(msg("locale:record.correction.requested"))

	// The recall follows its visit: it stays closed when the date is corrected, and reopens with the withdrawal.
	visit := entryOf(t, log, vin, "service.visit/1")
	confirmRecord(ada, fillCorrection(ada, "amend", vin, visit, "day", log.Now().AddDate(0, 0, -3).Format(time.DateOnly)))
	ada.WaitFor("/cars/"+vin+"/entries/"+visit, msg("entry.state.amended"))
	ada.Get("/cars/" + vin).Lacks(msg("visit.recall"))
	confirmRecord(ada, fillCorrection(ada, "withdraw", vin, visit, "reason", "work_not_done"))
	ada.WaitFor("/cars/"+vin, msg("visit.recall"))

	// The second of two readings on one day is not hidden behind the first.
	other := desktest.VIN(2)
	log.Reading(desktest.Lyon, other, 41_000, 300)
	log.Reading(desktest.Lyon, other, 60_000, 0)
	log.Reading(desktest.Lyon, other, 12, 0)
	ada.Get("/cars/" + other).Shows(msg("alert.contradicts", "mileage", "12 km"))

	insurer := log.Desk("insurer.example/mutual").Hire("Ian", authz.Reception)
	insurer.Post("/visit", draft).WantStatus(http.StatusForbidden).Shows(msg("repair.no_workshop"))
	wantRows(t, insurer.Desk, 0, "records")
}

func TestDismissedRefusalBecomesADraft(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	clerk := d.AddUser(authz.Principal{Name: "Cy", Role: authz.Reception}) // without a registered key
	d.Cluster.Stop()
	path := clerk.SaveVisit(clerk.NewVisit(desktest.VIN(1), "84210", "work0", "Brakes", "price0", "148")).Path
	d.Cluster.Start()
	clerk.Post("/send", nil)
	clerk.Post(clerk.WaitFor("/", msg("outbox.refused_entry")).URL(`.+/dismiss$`), nil).Lacks(msg("outbox.refused_entry"))
	wantFields(t, clerk.Get(path), "km", "84210", "price0", "148")
}
