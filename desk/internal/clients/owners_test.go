package clients_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/record"
)

func TestRemindersAreSentOnce(t *testing.T) {
	g, vin := openGarage(t), desktest.VIN(1)
	log := g.Cluster
	g.service(vin, 10)
	owner := g.AddOwner("Odile", vin)
	scan := func(findings string) {
		log.Enter(desktest.Manufacturer, "diagnostic.scan/1", vin, `{"source":"telematics","tool":"TCU",`+findings+`}`)
		g.settle()
	}
	const misfire = `"dtcs":[{"code":"P0301","status":"stored"}]`

	recall := log.Enter(desktest.Manufacturer, "recall.published/1", "", `{"affected":1,"campaign":"26V-014",
		"component":"brakes","consequence":"longer braking distance","defect":"leak","remedy":"replace","safety":true}`)
	log.Enter(desktest.Manufacturer, "recall.affects/1", vin, fmt.Sprintf(`{"case":%q}`, recall))
	log.Enter("inspection.example/leeds", "inspection.result/1", vin, fmt.Sprintf(
		`{"expires":%q,"passed":true,"reading_ref":%q,"test_no":"T-1"}`, g.day(20), log.Reading(desktest.Lyon, vin, 80_000, 0)))
	log.Advance(time.Second) // reads are logged in whole seconds, and an owner sees only those after the assignment
	_, err := log.As(desktest.Manufacturer).Proof(t.Context(), record.VehicleSubject(vin))
	desktest.Must(t, err)
	owner.WaitFor("/cars/"+vin+"/access", msg("readers.read", "member", "Example Motors (example)"))
	scan(`"brake_pad_wear":{"fl":85},` + misfire)
	g.Stop()
	g.Start()
	scan(`"brake_pad_wear":{"fl":86},` + misfire)

	all := []string{
		msg("reminder.service.soon"), msg("reminder.inspection.soon"), msg("reminder.recall", "campaign", "26V-014"),
		msg("reminder.pads.front"), "P0301", msg("reminder.reader"),
	}
	g.wantMails(1, all...)
	g.wantMails(len(all), "")
	home := owner.Get("/").Shows(all...)
	owner.Post("/notifications/read", desktest.Set(nil, "upto", home.Values("upto")[0])).Lacks(msg("notify.mark_read"))
	owner.Get("/cars/"+vin).Shows("26V-014", "P0301", "86")
	scan(`"mil_on":false`)
	scan(misfire)
	g.wantMails(2, "P0301")
	log.Enter(desktest.Turin, "service.progress/1", vin,
		fmt.Sprintf(`{"order":%q,"state":"awaiting_parts"}`, drafts.NewID(log.Now())))
	log.Enter(desktest.Manufacturer, "warranty.cover/1", vin, `{"coverage":"powertrain","starts":"2020-01-02",
		"ends":"2099-01-01","parts_groups":["engine"],"transferable":true}`)
	g.settle()
	g.wantMails(1, msg("reminder.repair"))
	owner.Get("/cars/" + vin).Shows("1 January 2099")

	mailer := g.PortalVisitor()
	calendar := g.path(owner.Post("/settings/calendar", desktest.Set(nil, "do", "enable")).Find(`http\S+`))
	feed := mailer.Get(calendar).Shows(msg("notify.kind.service"), msg("notify.kind.inspection"),
		msg("notify.kind.recall"))
	if start := "\r\nDTSTART;VALUE=DATE:" + strings.ReplaceAll(g.day(10), "-",
		"") + "\r\n"; !strings.Contains(feed.HTML, start) {
		t.Errorf("the calendar lacks %q: %s", start, feed.HTML)
	}
	owner.Post("/settings/calendar", desktest.Set(nil, "do", "disable"))
	mailer.Try(calendar).WantStatus(http.StatusNotFound)

	header := g.inbox.Wait(t, "P0301").Header
	unsubscribe := g.path(strings.Trim(header.Get("List-Unsubscribe"), "<>"))
	mailer.Get(unsubscribe)
	scan(`"soh_100":6500`)
	g.wantMails(1, msg("reminder.traction"))
	if got := header.Get("List-Unsubscribe-Post"); got != "List-Unsubscribe=One-Click" {
		t.Errorf("List-Unsubscribe-Post is %q", got)
	}
	mailer.PostFiles(unsubscribe, desktest.Set(nil, "List-Unsubscribe", "One-Click"), nil).Shows(msg("unsubscribe.done"))
	scan(`"mil_on":true`)
	owner.Get("/").Shows(msg("reminder.light"))
	g.wantMails(0, msg("reminder.light"), msg("reminder.light_and_codes"))
}

func TestOwnerRequests(t *testing.T) {
	g, vin := openGarage(t), desktest.VIN(1)
	car, access := "/cars/"+vin, "/cars/"+vin+"/access"
	foreign := g.Cluster.Reading(desktest.Turin, vin, 60_000, 500)
	g.service(vin, 200)
	owner := g.AddOwner("Odile Exemple", vin)
	g.ada.CheckIn(vin, "84210", "work0", "Brake pads", "price0", "312.40")
	g.Drain()

	owner.Get(car+"?cost=300").Shows(verbatim("Brake pads"), "312.40").Lacks(verbatim("Oil change"))
	owner.Get(car + "?work=oil").Shows(verbatim("Oil change")).Lacks(verbatim("Brake pads"))
	owner.Get(car+"?from="+g.day(-301)+"&to="+g.day(-299)).
		Shows(verbatim("Oil change"), msg("history.matching", "matching", "1")).Lacks(verbatim("Brake pads"))
	if report := g.Cluster.Verify(vin, []byte(owner.Get(car+"/proof").HTML)); !report.Verified {
		t.Errorf("the owner's proof does not verify: %v", report.Failure)
	}

	link := owner.Post(car+"/share", nil).URL(`^https://check\.example/.+`)
	g.Drain()
	desktest.Must(t, g.openLink(link))
	owner.Post(car+"/stop", desktest.Set(nil, "grant", owner.Get(access).Button(msg("readers.revoke")).Attr("value")))
	owner.WaitFor(access, msg("portal.reader.ended"))
	if g.openLink(link) == nil {
		t.Error("the revoked link still works")
	}

	before := len(g.Cluster.Records(vin))
	receipt := owner.Get(car+"/receipt").Form("issuer", "issuer", "Garage Dupont", "issued", g.day(-100), "km", "79000")
	owner.Post(car+"/receipt", receipt).WantStatus(http.StatusUnprocessableEntity)
	for range 2 {
		owner.PostFiles(car+"/receipt", receipt, map[string][]byte{"file:receipt": desktest.PDF("Odile's address")})
	}
	document := owner.WaitFor(car, "Garage Dupont").URL(`^/cars/\w+/documents/.+`)
	owner.Get(document).Shows("Odile's address")

	// A correction of the dealer's own reading would take effect unreviewed if the portal signed it.
	proof := map[string][]byte{"file:proof": desktest.PDF("invoice")}
	history, err := g.Model.History(t.Context(), vin)
	desktest.Must(t, err)
	own := history.Readings()[len(history.Readings())-1].Hash
	owner.PostFiles(car+"/correction", owner.Get(car+"/correction").Form("target", "target", own, "km", "80000"), proof)
	ticket, err := g.Help.Thread(t.Context(), g.ada.Principal, 1, "")
	desktest.Must(t, err)
	message := ticket.Messages.Items[0]
	desktest.NewPage(t, "text/plain", message.Body+" .").Shows(msg("portal.correction.text", "mileage", "80,000 km"))
	if len(message.Files) != 1 {
		t.Errorf("the ticket has the message %+v", message)
	}
	owner.PostFiles(car+"/correction", owner.Get(car+"/correction").Form("target", "target", foreign, "km", "50000"), proof)
	owner.WaitFor(car, msg("locale:record.correction.requested"))
	g.Drain()
	added := g.Cluster.Records(vin)[before:]
	if len(added) != 2 || added[1].Body.Get("target").Str != foreign || added[0].Actor != fmt.Sprint(owner.Signer) {
		t.Errorf("the portal's key did not sign exactly the receipt and one correction: %v", added)
	}

	// The vehicle changes hands, but nobody logs the sale.
	g.Cluster.Advance(2 * time.Second)
	next := g.AddOwner("Marc", vin)
	owner.Try(car).WantStatus(http.StatusForbidden)
	next.Get(car).Shows(verbatim("Brake pads"))
	for _, tab := range []string{"", "/history", "/orders", "/documents", "/access"} {
		next.Get(car+tab).Lacks("Odile", "312.40", "/documents/", "/repairs/", msg("portal.reader.ended"))
	}
	next.Get(car + "?cost=300").Lacks(verbatim("Brake pads"))
	next.Try(document).WantStatus(http.StatusForbidden)

	// A sale ends access even if it is dated before the assignment.
	g.Cluster.EnterAt(g.Cluster.Now().AddDate(0, 0, -5), desktest.Turin, "ownership.changed/1", vin, `{"kind":"sale"}`)
	next.Post(car+"/share", nil).WantStatus(http.StatusForbidden)
	g.Sync()
	next.Get("/").Lacks(vin)
}

func TestOwnerAppliesAndLeavesWithoutMail(t *testing.T) {
	t.Parallel()
	g, vin := &garage{t: t, Desk: desktest.Start(t)}, desktest.VIN(1)
	ada, visitor := g.Hire("Ada", authz.Reception), g.PortalVisitor()
	g.service(vin, 10)
	ada.CheckIn(vin, "84210", "customer", "Odile Exemple", "phone", "06 39 98 12 34", "plate", "AB-123-CD",
		"work0", "Brake pads", "price0", "312.40")
	visitor.Get("/forgot").Shows(msg("reset.in_person"))
	visitor.PostFiles("/apply/owner",
		visitor.Get(visitor.Get("/").URL(`/apply/owner`)).Form("vins",
			"customer", "Odile Exemple", "email", "odile@owner.example", "vins", vin),
		map[string][]byte{"file:registration": desktest.PDF("scan"), "file:identity": desktest.PDF("scan")},
	).Shows(msg("apply.received"))

	application := ada.Get("/clients").URL(`/applications/\d+`)
	ada.Get(application + "/documents/1").Shows(verbatim("scan"))
	approval := ada.Get(application).Form("do=owner", "seen", "registration", "since", g.day(-400))
	ada.Post(application, approval).Shows(msg("client.seen.missing"))
	approval.Add("seen", "identity")
	owner, _ := g.join(ada.Post(application, approval).Lacks(msg("invitation.mailed")).Find(`http\S+`))
	ada.Try(application + "/documents/1").WantStatus(http.StatusNotFound)

	owner.WaitFor("/", msg("reminder.service.soon"))
	owner.Get("/").Shows("AB-123-CD").Section(msg("portal.due")).Row(msg("fleet.due.service"))
	owner.Get("/cars/"+vin).Shows("312.40", "AB-123-CD")
	owner.Get("/?q=ab123").Shows(vin)
	owner.Get("/cars?q=zz9").Lacks(vin)
	owner.Get("/settings/export").Shows("Odile Exemple", "odile@owner.example", "06 39 98 12 34", "AB-123-CD", vin)
	calendar := g.path(owner.Post("/settings/calendar", desktest.Set(nil, "do", "enable")).Find(`http\S+`))
	owner.Post("/settings/erase", nil).WantStatus(http.StatusUnprocessableEntity)
	owner.Post("/settings/erase", desktest.Set(nil, "confirm", "yes")).Shows(msg("portal.erase.done"))
	visitor.Try(calendar).WantStatus(http.StatusNotFound)

	queries := storetest.Read(t, g.DB, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string], `SELECT format('SELECT count(*) FROM %s WHERE instr(lower("%s"), ?)',
			t.name, c.name) FROM sqlite_schema AS t, pragma_table_info(t.name) AS c WHERE t.type = 'table'`)
	})
	for _, query := range queries {
		for _, erased := range []string{"odile", "39 98", "ab-123"} {
			if storetest.Value[int](t, g.DB, query, erased) > 0 {
				t.Errorf("%q survives the erasure: %s", erased, query)
			}
		}
	}
}
