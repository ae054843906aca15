package demo

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

var msg = desktest.Msg

// waitingWork is text that each role's first page must show.
var waitingWork = map[string][]string{
	"reception": {
		"AA-101-AA", "Camille Exemple", msg("repair.stage.awaiting_parts"), msg("repair.stage.booked"),
		msg("damage.today", "count", "1"),
	},
	"mechanic": {"Renault Scenic", msg("repair.stage.in_progress")},
	"owner":    {vin(3), msg("portal.repair.awaiting_approval")},
	"fleet_client": {
		msg("fleet.headline", "count", "4"), "Van 1", msg("repair.stage.awaiting_approval"), msg("fleet.tile.rate"),
	},
	"parts_buyer":  {"P-2", msg("parts.state.awaiting_approval")},
	"manufacturer": {msg("agenda.mine") + " (1)", msg("recall.progress", "done", "0", "total", "3")},
	"inspector":    {vin(3), msg("follow_up.inspection")},
	"insurer":      {vin(7), msg("follow_up.recovery")},
	"lessor":       {vin(4), msg("follow_up.lease-end")},
	"arbitrator":   {msg("agenda.mine") + " (1)", vin(clocked)},
	"auditor":      {"Officina di Torino"},
	"aftersales": {
		msg("flows.route", "from", msg("function.research"), "to", msg("function.marketing")),
		msg("flows.rows", "rows", "6"), msg("flows.rows", "rows", "1"),
	},
	"administrator": {"Apprentice", "milepost desk register"},
}

func TestEveryRoleHasWorkWaiting(t *testing.T) {
	if testing.Short() {
		t.Skip("runs four nodes and six desks")
	}
	address := startDemo(t)
	jar, err := cookiejar.New(nil)
	desktest.Must(t, err)
	browser := &http.Client{Jar: jar, Timeout: time.Minute}
	get := func(path string) *desktest.Page {
		response, err := browser.Get(address + path)
		desktest.Must(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		desktest.Must(t, err)
		page := desktest.NewPage(t, "text/html", string(body))
		page.Path = path
		return page.WantTranslated()
	}
	shows := func(path string, texts ...string) error {
		return get(path).Check(func(page *desktest.Page) { page.Shows(texts...) })
	}
	for _, r := range roles {
		if len(waitingWork[r.ID]) == 0 {
			t.Errorf("add the role %s to waitingWork", r.ID)
		}
		get("/").URL("^/as/" + r.ID + "$")
		desktest.Eventually(t, func() error { return shows("/as/"+r.ID, waitingWork[r.ID]...) })
	}
	for _, function := range authz.Functions {
		get("/").URL("^/as/function_" + string(function) + "$")
		desktest.Must(t, shows("/as/function_"+string(function), msg("factimport.rows", "unchanged", "0")))
	}
	desktest.Must(t, shows("/as/function_loyalty", msg("factimport.customers", "created", "1", "uncertain", "1")))
	desktest.Must(t, shows("/as/function_finance", msg("factimport.customers", "created", "0")))

	// The chooser redirects to the role's own desk.
	response, err := browser.Get(address + "/as/administrator")
	desktest.Must(t, err)
	response.Body.Close()
	address = "http://" + response.Request.URL.Host
	desktest.Must(t, shows("/segments", msg("segments.example.service_due"), msg("segments.example.lease_ending"),
		msg("segments.example.low_satisfaction")))
	desktest.Must(t, shows("/segments/1", msg("segments.example.service_due"),
		msg("fact.field.customer"))) // a vehicle from the log is due
	desktest.Must(t, shows("/segments/6", msg("segments.example.low_satisfaction"), msg("function.aftersales"),
		"Alice Exemple"))
	desktest.Eventually(t, func() error {
		return shows("/campaigns/6", msg("segments.outcome.customers", "count", "6", "percent", "100"))
	})
}

func startDemo(t *testing.T) (address string) {
	dir, ready, stopped := t.TempDir(), make(chan string, 1), make(chan error, 1)
	go func() {
		stopped <- Run(t.Context(), Config{Dir: dir, Ready: func(url string) { ready <- url }})
		close(ready)
	}()
	t.Cleanup(func() { desktest.Must(t, <-stopped) })
	if address = <-ready; address == "" {
		t.FailNow()
	}
	return address
}
