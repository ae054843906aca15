package demo

import (
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/verify/buyer"
)

var msg = desktest.Msg

// waitingWork is text that each role's first page must show.
var waitingWork = map[string][]string{
	"reception": {
		"AA-101-AA", "Camille Exemple", msg("repair.stage.awaiting_parts"), msg("board.arrives_at"),
		msg("damage.today"),
	},
	"mechanic": {"Renault Scenic", msg("board.due_today")},
	"owner":    {"AA-303-CC", msg("portal.repair.awaiting_approval")},
	"fleet_client": {
		msg("fleet.headline", "count", "40"), "Van 1", msg("repair.stage.awaiting_approval"), msg("fleet.tile.rate"),
	},
	"parts_buyer":                {"PO-", msg("parts.state.awaiting_approval")},
	"manufacturer":               {vin(2), msg("recall.progress", "done", "0", "total", "3")},
	"appeals":                    {vin(claimAppealed)},
	"warranty_payments":          {msg("todo.review"), vin(claimPayable)},
	"manufacturer_administrator": {msg("flows.rows", "rows", "2")},
	"appeal_arbitrator":          {vin(clocked)},
	"inspector":                  {"AA-303-CC", msg("follow_up.inspection")},
	"insurer":                    {"AA-707-GG", msg("follow_up.recovery")},
	"lessor":                     {vin(4), msg("follow_up.lease-end")},
	"arbitrator":                 {msg("todo.review"), vin(clocked)},
	"auditor":                    {"Officina di Torino"},
	"aftersales": {
		msg("flows.route", "from", msg("function.research"), "to", msg("function.marketing")),
		msg("flows.rows", "rows", "2"),
	},
	"administrator": {"Apprentice", "milepost desk register"},
}

// visitor is a browser that has opened the demo.
type visitor struct {
	t       *testing.T
	client  *http.Client
	chooser string // URL of the choice of roles
	site    string // origin of the latest page
}

// as chooses a role, and returns its first page.
func (v *visitor) as(role string) *desktest.Page {
	v.site = v.chooser
	return v.get("/as/" + role)
}

func (v *visitor) get(path string) *desktest.Page {
	v.t.Helper()
	response, err := v.client.Get(v.site + path)
	desktest.Must(v.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	desktest.Must(v.t, err)
	if response.StatusCode != http.StatusOK {
		v.t.Errorf("%s: %s", path, response.Status)
	}
	v.site = "http://" + response.Request.URL.Host
	page := desktest.NewPage(v.t, "text/html", string(body))
	page.Path = path
	return page.WantTranslated()
}

func shows(page *desktest.Page, texts ...string) error {
	return page.Check(func(page *desktest.Page) { page.Shows(texts...) })
}

func TestDemo_Long(t *testing.T) {
	w, address := startDemo(t)
	for _, test := range []struct {
		name string
		run  func(*testing.T, *world, *visitor)
	}{
		{"every role has work waiting", testWaitingWork},
		{"every page of every menu opens", testMenus},
		{"business is large and varied", testBusiness},
		{"most vehicles get Yes", testVerdicts},
		{"customer data flows into campaigns", testCustomerData},
		{"every page works for every role", testEveryPage},
		{"the tutorial works", testTutorial},
		{"a refused claim can be appealed and paid", testAppeal},
	} {
		t.Run(test.name, func(t *testing.T) {
			jar, err := cookiejar.New(nil)
			desktest.Must(t, err)
			test.run(t, w, &visitor{t: t, client: &http.Client{Jar: jar, Timeout: time.Minute}, chooser: address})
		})
	}
}

func testWaitingWork(t *testing.T, _ *world, v *visitor) {
	v.site = v.chooser
	chooser := v.get("/")
	for _, r := range slices.Concat(roles, functionRoles()) {
		chooser.URL("^/as/" + r.ID + "$")
	}
	for _, r := range roles {
		if len(waitingWork[r.ID]) == 0 {
			t.Errorf("add the role %s to waitingWork", r.ID)
		}
		desktest.Eventually(t, func() error { return shows(v.as(r.ID), waitingWork[r.ID]...) })
	}
}

func testMenus(t *testing.T, _ *world, v *visitor) {
	for _, id := range customerDataRoles {
		v.as(id)
		desktest.Eventually(t, func() error { return shows(v.get("/mail"), unknownMailbox, "550 5.1.1") })
	}
	for _, r := range slices.Concat(roles, functionRoles()) {
		for _, path := range v.as(r.ID).Menu().URLs("^/") {
			if page := v.get(path); page.Has(msg("agenda.empty")) {
				t.Errorf("%s has no cases at %s", r.ID, path)
			}
		}
	}
}

func testBusiness(t *testing.T, w *world, _ *visitor) {
	for _, want := range []struct {
		member, query string
		atLeast       int
	}{
		{garage, `SELECT count(*) FROM registrations WHERE plate <> '' AND customer IS NOT NULL`, vehicleCount},
		{garage, `SELECT count(*) FROM client_vehicles`, 41},
		{garage, `SELECT count(*) FROM webhook_destinations`, 1},
		{garage, `SELECT count(DISTINCT stage) FROM visits`, 7},
		{garage, `SELECT count(*) FROM applications`, 1},
		{garage, `SELECT count(*) FROM part_requests`, 2},
		{garage, `SELECT count(*) FROM price_models`, 6 * len(models)},
		{garage, `SELECT count(DISTINCT substr(day, 1, 7)) FROM account_entries`, 12},
		{maker, `SELECT count(DISTINCT substr(day, 1, 7)) FROM account_entries`, 12},
		{maker, `SELECT count(*) FROM part_requests`, 2},
		{maker, `SELECT count(*) FROM cases`, 6},
	} {
		if got := storetest.Value[int](t, w.desks[want.member].DB, want.query); got < want.atLeast {
			t.Errorf("%s at %s = %d, want at least %d", want.query, want.member, got, want.atLeast)
		}
	}
	for member, d := range w.desks {
		if refused := storetest.Value[int](t, d.DB, `SELECT count(*) FROM records WHERE state = 'refused'`); refused > 0 {
			t.Errorf("the log refused %d records of %s", refused, member)
		}
	}
}

func testVerdicts(t *testing.T, w *world, _ *visitor) {
	d, verdicts := w.desks[garage], map[buyer.State][]int{}
	desktest.Must(t, d.DB.View(t.Context(), func(tx *store.Tx) error {
		for _, v := range w.vehicles {
			facts, err := d.Facts.Store.Get(tx, v.vin)
			if err != nil {
				return fmt.Errorf("vehicle %d: %w", v.number, err)
			}
			verdicts[facts.Verdict] = append(verdicts[facts.Verdict], v.number)
		}
		return nil
	}))
	yes, careful := verdicts[buyer.Yes], verdicts[buyer.Careful]
	if len(yes) < vehicleCount*9/10 || !slices.Contains(yes, ownersCar) || !slices.Contains(yes, 4) {
		t.Errorf("only the vehicles %v get Yes", yes)
	}
	if !slices.Contains(careful, mistyped) || !slices.Contains(careful, typedLow) {
		t.Errorf("the vehicles %v get Careful", careful)
	}
	if no := verdicts[buyer.No]; !slices.Equal(no, []int{clocked}) {
		t.Errorf("the vehicles %v get No", no)
	}
}

func testCustomerData(t *testing.T, _ *world, v *visitor) {
	for _, function := range authz.Functions {
		v.as(string(function.Role())).Shows(msg("factimport.rows", "unchanged", "0"))
	}
	v.as("function_loyalty").Shows(msg("factimport.customers", "created", "3", "uncertain", "3"))
	v.as("function_finance").Shows(msg("factimport.customers", "created", "0"))
	for _, role := range customerDataRoles {
		v.as(role)
		list := v.get("/segments").Shows(msg("segments.example.low_satisfaction"))
		v.get(list.Row(msg("function.aftersales"), msg("segments.example.low_satisfaction")).URL(`^/segments/\d+`)).
			Shows("Dominique Modèle")
		campaign := v.get(list.Row("Gold members").URL(`^/segments/\d+`)).Row("Tyre offer").URL(`^/campaigns/\d+`)
		desktest.Eventually(t, func() error { return shows(v.get(campaign), msg("segments.outcome.customers")) })
	}
	v.as("administrator")
	v.get("/segments").Shows(msg("segments.example.lease_ending"))
	v.get("/segments/1").Shows(msg("segments.example.service_due"), msg("fact.field.customer")) // a vehicle from the log is due
}

func testAppeal(t *testing.T, w *world, v *visitor) {
	car := vin(claimRefused)
	history, err := w.desks[garage].Model.History(t.Context(), car)
	desktest.Must(t, err)
	claim := history.Meaning.Cases[0].Case
	submit := func(s caseStep) error {
		_, err := w.users[s.role].submitCaseForm(t.Context(), car, claim, s)
		return err
	}
	grant := []string{"outcome", "granted", "reasons", "The examination shows a casting fault."}
	desktest.Must(t, submit(appealClaim(0)))
	if submit(caseStep{role: "manufacturer", action: "decide", fields: grant}) == nil {
		t.Error("the user who refused the claim has also decided the appeal")
	}
	for _, s := range []caseStep{{role: "appeals", action: "decide", fields: grant}, reportRepair(0), payClaim(0)} {
		desktest.Must(t, submit(s))
	}
	v.as("reception")
	desktest.Eventually(t, func() error {
		return shows(v.get(casework.CasePath(car, claim)), msg("case.statement.warranty.paid"), "538.20")
	})
}

func startDemo(t *testing.T) (w *world, address string) {
	var page []byte
	if *checkerPage != "" {
		var err error
		page, err = os.ReadFile(*checkerPage)
		desktest.Must(t, err)
	}
	dir, ready, stopped := t.TempDir(), make(chan string, 1), make(chan error, 1)
	go func() {
		stopped <- run(t.Context(), Config{Dir: dir, Page: page}, func(started *world, url string) {
			w = started
			ready <- url
		})
		close(ready)
	}()
	t.Cleanup(func() { desktest.Must(t, <-stopped) })
	if address = <-ready; address == "" {
		t.FailNow()
	}
	return w, address
}

func TestMain(m *testing.M) {
	defer desktest.StopChromium()
	m.Run()
}
