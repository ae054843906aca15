package app_test

import (
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// eraseDocuments erases every file and amount of a record on the log, without the desk.
func eraseDocuments(log *desktest.Log, vin string, r *record.Record) {
	for _, document := range documents.Of(r) {
		log.Enter(desktest.Lyon, "document.erased/1", vin,
			fmt.Sprintf(`{"basis":"request","digest":%q,"record":%q}`, document.Sum, document.Leaf))
	}
}

func copyDirectory(t *testing.T, dir string) string {
	t.Helper()
	copied := t.TempDir()
	desktest.Must(t, os.CopyFS(copied, os.DirFS(dir)))
	return copied
}

func TestVisitSurvivesOutageAndRestart(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	d.Cluster.Stop()
	form := ada.NewVisit(vin, "84210", "work0", "Brakes", "price0", "148")
	file := ada.Attach(form, desktest.PDF("Invoice")).HTML
	path := ada.SaveVisit(form).Shows(msg("visit.pending"), "148.00 EUR").
		Lacks(msg("visit.accepted"), msg("repair.checked_in")).Path
	ada.Get("/visit").Shows(msg("visit.save.offline"))
	ada.Try("/cars/" + vin).WantStatus(http.StatusServiceUnavailable)
	d.Stop()
	d.Start()
	ada.Get("/").Shows(msg("outbox.pending_entry"), vin).Lacks(msg("outbox.all_sent"))

	d.Cluster.Start()
	ada.WaitFor("/", msg("outbox.all_sent"))
	wantRecords(t, d.Cluster, vin, "odometer.reading", "service.visit")
	wantRows(t, d, 0, "attachment_chunks")
	ada.Get(path + "/papers/" + file).Shows(verbatim("Invoice"))
}

func TestRefusedVisitIsCorrectedAndThenErased(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk := d.AddUser(authz.Principal{Name: "Cy", Role: authz.Reception})
	form, duplicate := clerk.NewVisit(vin, "84210", "work0", "Brakes", "price0", "731.45"), clerk.NewVisit(vin, "84210")
	identityCard := desktest.PDF("Identity card")
	file := clerk.Attach(form, identityCard).HTML
	clerk.Attach(duplicate, identityCard)
	clerk.Attach(clerk.NewVisit("", ""), identityCard)
	clerk.Post("/visit", form).WantStatus(http.StatusUnprocessableEntity).Shows(msg("refusal.key_unknown"))
	d.Cluster.Stop()
	path := clerk.SaveVisit(form).Path
	clerk.SaveVisit(duplicate)
	d.Cluster.Start()
	clerk.Post("/send", nil)
	clerk.WaitFor(path, msg("visit.refused.hint"))
	clerk.Get("/").Shows(msg("refusal.key_unknown")).Lacks(msg("outbox.all_sent"))

	clerk.Register()
	clerk.SaveVisit(wantFields(t, clerk.Get("/visit?like="+form.Get("id")), "price0", "731.45"))
	d.Drain()
	clerk.Get(path).Shows(msg("visit.accepted"), "731.45", msg("visit.files.count", "count", "1"))
	work := wantRecords(t, d.Cluster, vin, "odometer.reading", "service.visit")[1]

	d.Stop()
	backup := copyDirectory(t, d.Config.Dir)
	eraseDocuments(d.Cluster, vin, work)
	for _, dir := range []string{d.Config.Dir, backup} {
		d.Config.Dir = dir
		d.Start()
		clerk.WaitFor(path, msg("visit.price.erased")).Lacks("731.45")
		clerk.Get("/cars/" + vin).Lacks("731.45")
		clerk.Try(path + "/papers/" + file).WantStatus(http.StatusGone).Shows(msg("attachment.erased"))
		wantRows(t, d, 0, "attachment_chunks")
		wantRows(t, d, 0, "amounts WHERE value <> '' OR commitment_key IS NOT NULL")
		wantRows(t, d, 0, "visits WHERE (input LIKE '%731.45%' OR input LIKE '%73145%') AND id = '"+form.Get("id")+"'")
		wantRows(t, d, 0, "visit_events WHERE amount || previous LIKE '%73145%' AND visit = '"+form.Get("id")+"'")
		d.Stop()
	}
}

func TestPriceIsErasedYearsAfterTheVisit(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	path := ada.CheckIn(vin, "84210", "work0", "Brakes", "price0", "731.45").Path
	d.Drain()
	work := verify.Hex(d.Cluster.Records(vin)[1].Hash)
	d.Cluster.Advance(4 * 365 * 24 * time.Hour)
	d.Cluster.Enter(desktest.Lyon, "personal.erased/1", vin, `{"basis":"request","fields":["cost"],"record":"`+work+`"}`)
	ada.SignIn()
	ada.WaitFor(path, msg("visit.price.erased")).Lacks("731.45")
}

func TestErasingACustomerClearsVisitDrafts(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Administrator)
	path := ada.CheckIn(vin, "84210", "customer", "Odile Exemple").Shows("Odile").Path
	ada.Post("/visit/check", ada.NewVisit(vin, "", "customer", "O. Exemple"))
	ada.Post("/visit/check", ada.NewVisit(desktest.VIN(2), "", "customer", "odile exemple"))
	ada.Post("/visit/check", ada.NewVisit("", "", "customer", "Marc Modele"))
	desktest.Must(t, d.Customers.Erase(t.Context(), ada.Principal, 1))
	ada.Get(path).Lacks("Odile")
	wantRows(t, d, 0, "visits WHERE input LIKE '%exemple%'")
	wantRows(t, d, 1, "visits WHERE input LIKE '%Modele%'")
}

func TestAdministratorDiscardsDraftsOfAClosedAccount(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, leaver := d.Hire("Ada", authz.Administrator), d.Hire("Leo", authz.Reception)
	visit := leaver.Post("/visit/check", leaver.NewVisit(desktest.VIN(1), "", "customer", "Odile")).Form("editor")
	letter := desktest.Set(nil, "id", d.Visits.NewEditor(), "do", "dispute", "say", "Odile doubts it")
	leaver.Post("/cars/"+desktest.VIN(2)+"/open/dispute?keep=on", letter)
	discardLetter := "/drafts/" + letter.Get("id") + "/discard"
	ada.Get("/").Lacks(desktest.VIN(1), desktest.VIN(2))
	ada.Post(discardLetter, nil).WantStatus(http.StatusNotFound)

	desktest.Must(t, d.Auth.As(ada.Principal).Close(t.Context(), leaver.Account))
	ada.Get("/").Shows(msg("outbox.closed_account"), desktest.VIN(1), desktest.VIN(2))
	ada.Post(discardLetter, nil)
	ada.Post("/visit/"+visit.Get("id")+"/discard", visit)
	wantRows(t, d, 0, "drafts")
	wantRows(t, d, 0, "visits")
}

func TestRestoredDeskDoesNotRepeatAVisit(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	form := ada.Get(ada.CheckIn(vin, "84210").Path+"?go=on").Form("editor", "work0", "Brakes", "price0", "100")
	d.Stop()
	backup := copyDirectory(t, d.Config.Dir)
	d.Start()
	ada.SaveVisit(form)
	d.Drain()
	d.Stop()

	d.Config.Dir = backup
	d.Start()
	refused := ada.WaitFor(ada.SaveVisit(form).Path, msg("refusal.id_reused"))
	wantRecords(t, d.Cluster, vin, "odometer.reading", "service.visit")
	ada.Post(refused.Path+"/discard", refused.Form("revision")).Lacks(msg("outbox.refused_entry"), msg("visit.refused.hint"))
}

func TestFullDiskSavesNoPartOfAVisit(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	form := ada.NewVisit(vin, "84210", "work0", "Brakes", "price0", "148", "customer", "Odile Exemple")
	form = ada.Post("/visit", form).Form("editor")
	exec := func(sql string) { storetest.Update(t, d.DB, func(tx *store.Tx) error { return tx.Exec(sql) }) }
	// The customer is stored after the records are signed. That is where the database reaches its size limit.
	exec(`CREATE TABLE filler (data BLOB); PRAGMA max_page_count = 500;
		CREATE TRIGGER fill AFTER INSERT ON customers BEGIN INSERT INTO filler VALUES (zeroblob(4000000)); END`)
	response, err := ada.Client.PostForm(d.URL.String()+"/visit", form)
	desktest.Must(t, err)
	response.Body.Close()
	if response.StatusCode < http.StatusInternalServerError {
		t.Errorf("status %d on a full disk", response.StatusCode)
	}
	for _, table := range []string{"records", "amounts", "jobs", "customers", "audit_events WHERE action LIKE 'visit%'"} {
		wantRows(t, d, 0, table)
	}
	exec(`DROP TRIGGER fill`)
	ada.SaveVisit(form)
	d.Drain()
	wantRecords(t, d.Cluster, vin, "odometer.reading", "service.visit")
}

// recoverLog continues a stopped log from a node's data directory, as in docs/guides/operator/recovery.md.
func recoverLog(t *testing.T, old *desktest.Log, survivorDir string) *desktest.Log {
	const id = "lyon2"
	config := *old.Config()
	config.Founding, config.Trust = "founding-2.json", "trust-2.policy"
	config.Nodes = []cluster.NodeConfig{{ID: id, Member: desktest.Lyon, Address: config.Nodes[0].Address, Votes: true}}
	key := func(holder, use, name string) (*keyfile.Key, error) {
		k, _, err := cluster.KeyAt(config.KeyPath(holder, use), use, name, nil)
		return k, err
	}
	survivor, err := datadir.ReadSurvivor(t.Context(), survivorDir, old.Now(), nil)
	desktest.Must(t, err)
	terms, origin, err := survivor.Founding(&config)
	desktest.Must(t, err)
	request, err := cluster.NewRequest(cluster.AskNode, id, origin, config.Nodes[0].Details(), nil, key)
	desktest.Must(t, err)
	proposal, err := survivor.Genesis(&config, terms, id, []*cluster.Request{request}, old.Now())
	desktest.Must(t, err)
	for _, governor := range proposal.Records[0].Missing() {
		k, err := key(governor, keyfile.UseGovernor, governor)
		desktest.Must(t, err)
		signer, err := k.Signer()
		desktest.Must(t, err)
		_, err = proposal.Sign(signer)
		desktest.Must(t, err)
	}
	founding, err := cluster.Founded(proposal)
	desktest.Must(t, err)
	desktest.Must(t, founding.Write(&config))
	_, err = datadir.Recover(t.Context(), datadir.RecoverOptions{
		Cluster: &config, ID: id, From: survivorDir, Now: old.Now(),
	})
	desktest.Must(t, err)
	recovered := desktest.OpenLog(t, &config)
	recovered.Start()
	return recovered
}

func TestDeskResubmitsToARecoveredLog(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, old := d.Hire("Ada", authz.Reception), d.Cluster
	retained, lost, queued := desktest.VIN(1), desktest.VIN(2), desktest.VIN(3)
	work := []string{"work0", "Brakes", "price0", "148"}
	ada.CheckIn(retained, "10000", work...)
	d.Drain()
	old.Stop()
	survivor := copyDirectory(t, old.Config().DataPath("lyon"))
	old.Start()
	ada.CheckIn(lost, "20000", work...)
	d.Drain()
	original := old.Records(lost)[1]
	old.Stop()
	form := ada.NewVisit(queued, "30000", work...)
	file := ada.Attach(form, desktest.PDF("Invoice")).HTML
	path := ada.SaveVisit(form).Path
	d.Stop()

	recovered := recoverLog(t, old, survivor)
	d.Config.Cluster = recovered.Config()
	d.Start()
	ada.WaitFor("/", msg("outbox.all_sent"))
	for _, vin := range []string{retained, lost, queued} {
		wantRecords(t, recovered, vin, "odometer.reading", "service.visit")
		if prices, err := recovered.As(desktest.Lyon).Openings(t.Context(), "vehicle/"+vin, "cost"); len(prices) != 1 {
			t.Errorf("the node has the prices %v for %s (%v)", prices, vin, err)
		}
		ada.Get("/cars/" + vin).Shows("148.00 EUR")
	}
	if again := recovered.Records(lost)[1]; again.ID != original.ID || !again.EventTime.Equal(original.EventTime) {
		t.Errorf("the record changed from %s to %s", original.Text, again.Text)
	}
	ada.Get(path + "/papers/" + file).Shows(verbatim("Invoice"))

	d.Stop()
	d.Config.Cluster = old.Config()
	if _, err := app.Open(t.Context(), d.Config); fault.Code(err) != "outbox_other" {
		t.Errorf("opening the desk on the abandoned log: %v", err)
	}
}
