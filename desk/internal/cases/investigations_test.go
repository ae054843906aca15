package cases_test

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

var vin = desktest.VIN

func wantListed(t *testing.T, u *desktest.User, list, state string, want ...string) *desktest.Page {
	t.Helper()
	page := u.Get(list + "?state=" + state)
	if got := page.URLs(`/vehicles/(\w+)$`); !slices.Equal(got, want) {
		t.Fatalf("the state %s lists %v, want %v", state, got, want)
	}
	return page
}

func TestAnAnalystWorksThroughAList(t *testing.T) {
	t.Parallel()
	log := desktest.StartLog(t)
	desk := log.Desk(auditor)
	analyst, reader := desk.Hire("Ana", authz.Reception), desk.Hire("Rea", authz.Reader)
	trade(log, vin(1), 121_700)
	sale := trade(log, vin(2), 81_700)
	trade(log, vin(3), 143_200)
	trade(log, vin(4), 143_200)

	upload(analyst, "VIN\n"+vin(1)+"\nnot a VIN\n").WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("form.table.cell", "row", "3", "column", "VIN"))
	analyst.Get("/investigations").Shows(msg("investigation.none"))
	list := upload(analyst, fmt.Sprintf("VIN,Claim no,Mileage (km)\n%s,,\n%s,=1+1,\n%s,C-33,\"100,000\"\n%s,,143300\n%s,,\n",
		vin(1), vin(2), vin(3), vin(4), vin(5))).Path
	settle(desk)
	open := wantListed(t, analyst, list, "open", vin(2), vin(3), vin(1)).Shows(msg("investigation.unchecked", "count", "1"))
	for n, doubt := range map[int]string{1: "21,300 km", 2: "61,300 km", 3: "43,200 km"} {
		open.Row(vin(n)).Cell(msg("investigation.doubt")).ShowsExactly(doubt)
	}
	wantListed(t, analyst, list, "clear", vin(4))
	wantListed(t, analyst, list, "unchecked", vin(5)).Shows(msg("investigation.obstacle.no_readings"))
	analyst.Get("/").Row(msg("investigation.todo", "count", "3")).URL("^" + list + "$")
	analyst.Get("/search?q=c33").Shows(msg("investigation.claim.lower", "claimed", "100,000 km", "difference", "43,200 km"))
	analyst.Get("/search?q=renew").Shows(msg("investigation.basis", "count", "5"))

	finding := analyst.Get(list + "/vehicles/" + vin(2)).Shows(msg("investigation.position", "position", "1", "total", "3"))
	finding.Link(msg("investigation.next")).URL(vin(3) + "$")
	finding.Section(msg("evidence.holders")).Shows("Officina di Torino", msg("evidence.held.decrease")).Lacks("Garage de Lyon")
	entries := finding.Section(msg("evidence.entries"))
	entries.Row("81,700 km").Shows(msg("evidence.in_question"))
	entries.Row("131,000 km").Shows(msg("evidence.late", "count", "400")).Lacks(msg("evidence.in_question"))
	reader.Get(finding.Path).Lacks(msg("investigation.dismiss"), msg("dispute.open"))

	// A dismissal survives a routine record, but not a further decrease.
	send(analyst, finding, "dismiss", "note", " ").WantStatus(http.StatusUnprocessableEntity)
	send(analyst, finding, "dismiss", "note", "=Known <b>case</b>").Shows("=Known <b>case</b>", "Ana")
	send(analyst, finding, "dismiss", "note", "Again").Shows(msg("investigation.moved"), "Again")
	read(log, desktest.Lyon, vin(2), 81_900, "service_in", 1)
	settle(desk)
	wantListed(t, analyst, list, "dismissed", vin(2))
	exported, err := csv.NewReader(strings.NewReader(analyst.Get(list + "/export?format=csv").HTML)).ReadAll()
	desktest.Must(t, err)
	if row := exported[3]; len(exported) != 6 || row[0] != vin(2) || row[2] != "'=1+1" || row[5] != "61300" ||
		row[7] != "'=Known <b>case</b>" || exported[4][5] != "" {
		t.Errorf("the export is %q", exported)
	}
	reopened := send(analyst, analyst.Get(finding.Path), "reopen", "note", "Look again").Shows("Look again", "=Known")
	send(analyst, reopened, "dismiss", "note", "Still known")
	seen := analyst.Get(list + "/vehicles/" + vin(1))
	for _, n := range []int{1, 2} {
		read(log, desktest.Turin, vin(n), 52_400, "sale", 0)
	}
	rejected := send(analyst, seen, "dismiss", "note", "Too late").Shows(msg("investigation.evidence_changed"), "Too late")
	send(analyst, rejected, "dismiss").WantStatus(http.StatusOK)
	settle(desk)
	wantListed(t, analyst, list, "open", vin(2), vin(3)).Row(vin(2)).Shows(msg("investigation.note.new_evidence"))

	// A corrected claim removes the doubt, but only the analyst closes the finding.
	analyst.PostFiles(list, open.Form("do=extend", "unit", "SMI"),
		map[string][]byte{"file": []byte("VIN;Mileage\n" + vin(3) + ";89000\n" + vin(6) + ";\n")}).WantStatus(http.StatusOK)
	settle(desk)
	wantListed(t, analyst, list, "open", vin(2), vin(3)).Shows(msg("investigation.basis", "count", "6")).
		Row(vin(3)).Shows(msg("investigation.doubt_gone"))

	if pdf := analyst.Get(finding.Path + "/export").HTML; !strings.HasPrefix(pdf, "%PDF") {
		t.Errorf("the finding's export begins with %.8q", pdf)
	}
	dispute := analyst.Get(analyst.Get(finding.Path).Link(msg("dispute.open")).Attr("href"))
	if values := dispute.Form("do=dispute"); values.Get("claim") != "rolled_back" || !slices.Contains(values["targets"], sale) {
		t.Errorf("the dispute is prefilled with %v", values)
	}
	analyst.Get(list).Lacks(msg("investigation.disputed"))
	opened := send(analyst, dispute, "dispute", "for", "self", "arbitrator", desktest.Arbitration)
	settle(desk)
	worklist := analyst.Get(list)
	worklist.Row(vin(2)).Shows(msg("investigation.disputed"))
	worklist.Row(vin(3)).Lacks(msg("investigation.disputed"))
	analyst.Get(finding.Path).Section(msg("investigation.disputes")).URL("^" + opened.Path + "$")

	send(analyst, open, "delete").WantStatus(http.StatusUnprocessableEntity)
	send(analyst, open, "delete", "confirm", "yes").Shows(msg("investigation.none"))
	analyst.Try(finding.Path).WantStatus(http.StatusNotFound)
}

func TestAnInvestigationFollowsTheRightToRead(t *testing.T) {
	t.Parallel()
	log := startLog(t, memberText(insurer, "INS"))
	desk := log.Desk(insurer)
	analyst := desk.Hire("Ana", authz.Reception)
	for n := 1; n <= 3; n++ {
		trade(log, vin(n), 81_700)
	}
	log.Enter(desktest.Lyon, "ownership.changed/1", vin(3), `{"kind":"inheritance"}`)
	grant(log, vin(1), `"all"`, 10*time.Minute)
	grant(log, vin(3), `["odometer.reading/1"]`, time.Hour)
	list := upload(analyst, "VIN\n"+vin(1)+"\n"+vin(2)+"\n"+vin(3)+"\n").Path
	settle(desk)
	wantListed(t, analyst, list, "open", vin(1))
	unchecked := wantListed(t, analyst, list, "unchecked", vin(3), vin(2))
	unchecked.Row(vin(2)).Shows(msg("investigation.obstacle.no_grant"))
	unchecked.Row(vin(3)).Shows(msg("investigation.obstacle.withheld"))
	analyst.Get(list+"/vehicles/"+vin(2)).Lacks("81,700", "Torino")
	analyst.Get(list + "/vehicles/" + vin(1)).Shows("Officina di Torino").Lacks(msg("pattern.caution"))
	analyst.Get("/members/patterns").Shows(msg("oversight.not_auditor"))
	analyst.Get("/members/vehicles?figure=held&member=" + desktest.Turin).Shows(msg("oversight.not_auditor"))

	access, _, err := log.As(auditor).History(t.Context(), record.VehicleSubject(vin(1)), url.Values{"with": {"access"}})
	desktest.Must(t, err)
	if !slices.ContainsFunc(access.Entries, func(e client.HistoryEntry) bool { return strings.Contains(e.Note, "access.used/1") }) {
		t.Error("the log does not record that the grant was used")
	}

	granted := grant(log, vin(2), `"all"`, time.Hour)
	log.Advance(11 * time.Minute)
	desktest.Must(t, desk.Investigations.CheckRights(t.Context()))
	settle(desk)
	analyst.SignIn()
	wantListed(t, analyst, list, "open", vin(2))

	log.Enter(desktest.Lyon, "access.revoked/1", vin(2), fmt.Sprintf(`{"grant":%q}`, granted))
	settle(desk)
	wantListed(t, analyst, list, "unchecked", vin(3), vin(2), vin(1))
	if retained := storetest.Value[int](t, desk.DB,
		`SELECT count(*) FROM investigation_vehicles WHERE doubt_km > 0 OR result LIKE '%km%'`); retained > 0 {
		t.Errorf("%d results have outlived the right to read", retained)
	}
}

func TestACheckResumesAfterARestart(t *testing.T) {
	t.Parallel()
	log := desktest.StartLog(t)
	desk := log.Desk(auditor)
	analyst := desk.Hire("Ana", authz.Reception)
	trade(log, vin(230), 81_700)
	file := "VIN\nshort/AB12345\n"
	for n := range 230 { // more than one batch
		file += vin(n+1) + "\n"
	}
	log.Stop()
	values := analyst.Get("/investigations/new").Form("do=upload", "name", "Renewals")
	for range 2 { // a double click starts one investigation
		analyst.PostFiles("/investigations/new", values, map[string][]byte{"file": []byte(file)}).
			Shows(msg("investigation.progress", "done", "0", "total", "231"))
	}
	desk.Stop()
	log.Start()
	desk.Start()
	desk.Drain()
	lists := analyst.Get("/investigations").URLs(`^/investigations/\d+$`)
	if len(lists) != 1 {
		t.Fatalf("the investigations are %v", lists)
	}
	wantListed(t, analyst, lists[0], "open", vin(230)).
		Shows(msg("investigation.unchecked", "count", "230")).Lacks(msg("investigation.running"))
}

// A previous version stored totals without the vehicles behind them.
func TestACountByAPreviousVersion(t *testing.T) {
	t.Parallel()
	desk := desktest.StartLog(t).Desk(auditor)
	user := desk.AddUser(authz.Principal{Name: "Rea", Role: authz.Reader})
	trade(desk.Cluster, vin(1), 81_700)
	var rows, want, got []string
	for n := range store.PageSize + 5 {
		rows = append(rows, fmt.Sprintf(`%[1]q: {"member": %[1]q, "vehicles": 1, "readings": 1}`, dealer(n)))
		want = append(want, dealer(n))
	}
	setReport := func(running bool) {
		storetest.Update(t, desk.DB, func(tx *store.Tx) error {
			return tx.SetSetting("oversight.report", fmt.Sprintf(`{"started": "2026-01-02T03:04:05Z", "running": %t,
				"after": %q, "vehicles": 45, "members": {%s}}`, running, vin(9), strings.Join(rows, ",")))
		})
	}
	setReport(false)
	first := user.Get("/members").Shows(msg("oversight.count_again"))
	for _, page := range []*desktest.Page{first, user.Get(first.Link(msg("list.next")).Attr("href"))} {
		got = append(got, regexp.MustCompile(`dealer\d+\.example`).FindAllString(page.Text(), -1)...)
	}
	if links := first.URLs(`^/members/vehicles.*`); !slices.Equal(got, want) || len(links) > 0 {
		t.Errorf("the pages list %v, and link to %v", got, links)
	}

	setReport(true) // an interrupted count begins again
	user.Post("/members", nil)
	desk.Drain()
	user.Get("/members/patterns").Shows(msg("oversight.basis", "vehicles", "1"), "Torino").Lacks(msg("oversight.count_again"))
}

func TestFiguresLeadToTheirVehicles(t *testing.T) {
	t.Parallel()
	log := desktest.StartLog(t)
	desk := log.Desk(auditor)
	user := desk.Hire("Ana", authz.Reception)
	trade(log, vin(1), 81_700)
	trade(log, vin(2), 143_200)
	read(log, desktest.Lyon, vin(2), 137_000, "service_in", 200)
	read(log, desktest.Lyon, vin(3), 50_000, "sale", 0)
	plate := log.Enter(desktest.Lyon, "ownership.changed/1", vin(3), `{"kind":"inheritance"}`)
	log.Enter(desktest.Lyon, "correction.withdrawn/1", vin(3), fmt.Sprintf(`{"reason":"wrong_vehicle","target":%q}`, plate))
	for range 2 { // the second count replaces the first
		user.Post("/members", nil)
		desk.Drain()
	}
	for _, test := range []struct {
		page, member, column, figure string
		vehicles                     []string
	}{
		{"/members", "Lyon", "column.readings", "4", []string{vin(1), vin(2), vin(3)}},
		{"/members", "Torino", "column.contradicted", "2", []string{vin(1)}},
		{"/members/patterns", "Torino", "pattern.held", "2", []string{vin(1), vin(2)}},
		{"/members/patterns", "Torino", "pattern.affected", "1", []string{vin(1)}},
		{"/members/patterns?figure=backdated", "Lyon", "pattern.affected", "1", []string{vin(2)}},
		{"/members/patterns?figure=withdrawn", "Lyon", "pattern.affected", "1", []string{vin(3)}},
	} {
		cell := user.Get(test.page).Row(test.member).Cell(msg(test.column)).Shows(test.figure)
		if got := user.Get(cell.URL(`.+`)).URLs(`^/cars/(\w+)$`); !slices.Equal(got, test.vehicles) {
			t.Errorf("%+v leads to %v", test, got)
		}
	}
	user.Get("/members/patterns").Shows(msg("pattern.caution")).Row("Torino").Shows(msg("pattern.no_excess"),
		msg("pattern.interval", "low", "1.3", "high", "98.7"), msg("pattern.peers.share", "affected", "0", "total", "1"))
	user.Try("/members/patterns?figure=held").WantStatus(http.StatusNotFound)
	user.Get(upload(user, "VIN\n"+vin(1)+"\n").Path+"/vehicles/"+vin(1)).
		Shows(msg("pattern.holder", "affected", "1", "total", "2"), msg("pattern.caution"))
}
