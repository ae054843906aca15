package demo

import (
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

// waitingWork is text that each role's first page must show.
var waitingWork = map[string][]string{
	"reception":     {"AA-101-AA", "Camille Exemple", "Awaiting parts", "Booked", "1 damage report"},
	"mechanic":      {"Renault Scenic", "In progress"},
	"owner":         {vin(3), "An estimate is waiting"},
	"fleet_client":  {"Fleet: 4 vehicles", "Van 1", "Awaiting approval", "per km"},
	"parts_buyer":   {"P-2", "Awaiting approval"},
	"manufacturer":  {"Waiting for you (1)", "Remedied: 0 of 3"},
	"inspector":     {vin(3), "awaiting a retest"},
	"insurer":       {vin(7), "Stolen"},
	"lessor":        {vin(4), "On lease"},
	"arbitrator":    {"Waiting for you (1)", vin(clocked)},
	"auditor":       {"Officina di Torino"},
	"aftersales":    {"Market Research to Marketing", "Rows: 6", "Rows: 1"},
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
	shows := func(path string, texts ...string) error {
		response, err := browser.Get(address + path)
		desktest.Must(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		page := &desktest.Page{HTML: string(body)}
		for _, text := range texts {
			if !strings.Contains(page.HTML, text) || strings.Contains(page.HTML, "⟦") {
				return fmt.Errorf("%s lacks %q or a translation: %s", path, text, page.Text())
			}
		}
		return err
	}
	for _, r := range roles {
		if len(waitingWork[r.ID]) == 0 {
			t.Errorf("add the role %s to waitingWork", r.ID)
		}
		desktest.Must(t, shows("/", `href="/as/`+r.ID+`"`))
		desktest.Eventually(t, func() error { return shows("/as/"+r.ID, waitingWork[r.ID]...) })
	}
	for _, function := range authz.Functions {
		desktest.Must(t, shows("/", `href="/as/function_`+string(function)+`"`))
		desktest.Must(t, shows("/as/function_"+string(function), "Unchanged: 0"))
	}
	desktest.Must(t, shows("/as/function_loyalty", "New customers: 1. To be reviewed: 1."))
	desktest.Must(t, shows("/as/function_finance", "New customers: 0."))

	// The chooser redirects to the role's own desk.
	response, err := browser.Get(address + "/as/administrator")
	desktest.Must(t, err)
	response.Body.Close()
	address = "http://" + response.Request.URL.Host
	desktest.Must(t, shows("/segments", "Service due", "Lease ending", "Low satisfaction"))
	desktest.Must(t, shows("/segments/1", "Service due", "Customer number")) // a vehicle from the log is due
	desktest.Must(t, shows("/segments/6", "Low satisfaction", "AfterSales", "Alice Exemple"))
	desktest.Eventually(t, func() error { return shows("/campaigns/6", "6 customers (100%)") })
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
