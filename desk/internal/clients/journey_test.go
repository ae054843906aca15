package clients_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

func TestOwnerJourneyInBrowser_Long(t *testing.T) {
	if testing.Short() {
		t.Skip("uses a browser")
	}
	g := openGarage(t)
	for i, width := range []int64{390, 1280} {
		j := &journey{garage: g, browser: desktest.NewBrowser(t), width: width, vin: desktest.VIN(i + 1)}
		j.email = fmt.Sprintf("odile%d@owner.example", width)
		j.browser.As(g.PortalVisitor())
		j.browser.Do(chromedp.EmulateViewport(width, 800))
		j.acceptInvitation()
		j.followReminder()
		j.approveAndCollect()
		j.sell()
	}
}

// journey follows one owner from the invitation to the sale of the vehicle, at one screen width.
type journey struct {
	*garage
	browser           *desktest.Browser
	width             int64
	vin, email, order string
}

// inspect checks the page at both screen widths, so only one of the two journeys needs to run the check.
func (j *journey) inspect(name string) {
	if j.width < 1000 {
		j.browser.Inspect("portal-" + name)
		j.browser.Do(chromedp.EmulateViewport(j.width, 800))
	}
}

func (j *journey) acceptInvitation() {
	b, ada := j.browser, j.ada
	j.service(j.vin, 31)
	customer := ada.Post("/customers", ada.Get("/customers").Form("customer", "customer", "Odile Exemple", "email", j.email))
	access := customer.URL(`^/clients/\d+$`)
	admission := ada.Get(access).Form("do=owner", "vins", j.vin)
	admission["seen"] = []string{"registration", "identity"}
	ada.Post(access, admission).WantStatus(http.StatusOK)

	b.AddAuthenticator()
	b.Open(j.inbox.Wait(j.t, j.email).Link())
	b.Click("#new-passkey button")
	b.See(msg("notify.none"))
}

// followReminder advances the clock by a day, after which the service is close enough to trigger a reminder.
func (j *journey) followReminder() {
	b := j.browser
	b.Open("/healthz")
	j.Cluster.Advance(24 * time.Hour)
	j.ada.SignIn()
	reminder := j.inbox.Wait(j.t, "/cars/"+j.vin)
	if reminder.To != j.email || !desktest.NewPage(j.t, "text/plain", reminder.Body).Has(msg("reminder.service.soon")) {
		j.t.Errorf("the reminder is %+v", reminder)
	}
	b.Open(reminder.Link())
	b.Click("#passkey button")
	b.Click(`a[href$="/book"]`)
	b.Fill("[name=request]", "Squeaks outside my house")
	b.Eval(fmt.Sprintf(`document.querySelector("[name=day]").value = %q`, j.day(1)))
	b.Click(`form:has([name=day]) button`)
	b.See(msg("portal.repair.booked"))
	j.order = strings.TrimPrefix(b.Eval("location.pathname"), "/repairs/")
}

func (j *journey) approveAndCollect() {
	b := j.browser
	j.estimate(j.order)
	j.Drain()
	b.Open("/")
	b.See(msg("portal.repair.estimate", "amount", "312.40 EUR"))
	b.Open(desktest.WaitForMail(j.t, j.inbox, msg("portal.repair.awaiting_approval")).Link())
	b.See(msg("portal.repair.approve", "amount", "312.40 EUR"))
	j.inspect("estimate")
	b.Click("[value=approve]")
	b.See(msg("portal.repair.in_progress"))

	j.setStage(j.order, visits.Ready)
	j.setStage(j.order, visits.Collected)
	b.Open("/")
	b.See(msg("portal.repair.ready"))
	b.See(msg("portal.repair.collected"))
	j.inspect("home")
	j.settle()
	j.wantMails(6, "/repairs/"+j.order) // booked, diagnosing, estimate, in progress, ready, collected
	j.wantMails(1, "/cars/"+j.vin)
}

func (j *journey) sell() {
	b, car := j.browser, "/cars/"+j.vin
	b.Open("/settings")
	b.Click("[value=enable]")
	b.See("calendar.ics")
	j.inspect("settings")
	calendar := j.path(b.Eval(`document.querySelector("#address").innerText`))
	j.PortalVisitor().Get(calendar).Shows(j.vin)
	b.Open(car)
	j.inspect("vehicle")
	b.Click(`[action$="/share"] button`)
	b.See("check.example")
	link := b.Eval(`document.querySelector("#link").href`)
	j.Drain()
	desktest.Must(j.t, j.openLink(link))

	j.Cluster.Enter(desktest.Turin, "ownership.changed/1", j.vin, `{"kind":"sale"}`)
	for _, path := range []string{car, car + "/proof", car + "/report", car + "/book"} {
		if status := b.Eval(fmt.Sprintf(`fetch(%q).then((r) => r.status)`, path)); status != "403" && status != "404" {
			j.t.Errorf("after the sale, %s has status %s", path, status)
		}
	}
	if status := b.Eval(fmt.Sprintf(`fetch(%q).then((r) => r.status)`, "/repairs/"+j.order)); status != "200" {
		j.t.Errorf("after the sale, the seller's own order has status %s", status)
	}
	if err := j.openLink(link); !strings.HasPrefix(fault.Code(err), "grant_") {
		j.t.Errorf("after the sale, the buyer's link gives %s: %v", fault.Code(err), err)
	}
	j.Sync()
	j.PortalVisitor().Get(calendar).Lacks(j.vin, "VEVENT")
	b.Open("/")
	b.See(msg("portal.vehicles.none"))
	b.See(msg("notify.none"))

	next := j.AddOwner("Marc", j.vin)
	next.Get(car).Shows("84,210").Lacks("Odile", "312.40", "Squeaks", j.order)
	next.Try("/repairs/" + j.order).WantStatus(http.StatusNotFound)
	j.settle()
	next.Get("/").Lacks(msg("portal.repair.awaiting_approval"), msg("repair.event.approved"),
		msg("reminder.reader.link"))
}
