package clients_test

import (
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify"
)

// repairRecall closes an order with the recall's job, and returns the leaf hash of its visit.
func (g *garage) repairRecall(vin, km string) (visit string) {
	g.t.Helper()
	g.ada.SaveVisit(g.ada.NewVisit(vin, km, "work0", "Booster", "campaign0", desktest.Campaign))
	g.Drain()
	for _, r := range g.Cluster.Records(vin) {
		if r.Type == rectype.ServiceVisit {
			visit = verify.Hex(r.Hash)
		}
	}
	return visit
}

// enter fills in a record form and confirms its review.
func enter(u *desktest.User, blank *desktest.Page, name string, fields ...string) {
	review := u.Post(blank.Path, blank.Form("do="+name, fields...))
	u.Post(review.Path, review.Form("reviewed"))
	u.Desk.Drain()
}

func TestWithdrawnRemedyIsReopenedAndRepeated(t *testing.T) {
	g, vin := openGarage(t), desktest.VIN(1)
	const campaign = "/recalls/" + desktest.Campaign
	maker := g.Cluster.Desk(desktest.Manufacturer).Hire("Mia", authz.Administrator)
	g.service(vin, 200)
	g.Cluster.Reading(desktest.Turin, vin, 80_000, 20)
	owner := g.AddOwner("Odile", vin)
	published := g.Cluster.Enter(desktest.Manufacturer, rectype.RecallPublished, "", `{"affected":2,"campaign":"26V-014",
		"component":"brakes","consequence":"longer braking distance","defect":"leak","remedy":"replace","safety":true}`)
	for _, affected := range []string{vin, desktest.VIN(2)} {
		g.Cluster.Enter(desktest.Manufacturer, rectype.RecallAffects, affected, fmt.Sprintf(`{"case":%q}`, published))
	}
	toReopen, notice := msg("recall.to_reopen", "count", "1"), msg("reminder.recall", "campaign", desktest.Campaign)
	wantProgress := func(done string, notices int) *desktest.Page {
		t.Helper()
		g.settle()
		maker.Desk.Sync()
		maker.Desk.Drain()
		g.wantMails(notices, notice)
		progress := msg("recall.progress", "done", done, "total", "2")
		maker.Get(campaign).Shows(progress)
		maker.Get("/recalls").Shows(progress)
		return maker.Get("/").Shows(progress)
	}
	correct := func(form, visit string, fields ...string) {
		enter(g.ada, g.ada.Get("/cars/"+vin+"/record/"+form+"?target="+visit), form, fields...)
	}
	wantProgress("0", 1)
	first := g.repairRecall(vin, "81000")
	wantProgress("1", 1).Lacks(toReopen)

	correct("withdraw", first, "reason", "work_not_done")
	wantProgress("0", 2).Shows(toReopen)
	maker.Get(campaign+"?state=open").Row(vin, msg("code.remedy_withdrawn"))
	notify := maker.Get("/record/recall-notified?campaign=" + desktest.Campaign)
	maker.Post(notify.Path, notify.Form("do=recall-notified", "vins", vin, "means", "post")).
		Shows(msg("record.error.reopen_first", "vin", vin))

	// Restoring the visit restores its remedy.
	correct("amend", first)
	wantProgress("1", 2).Lacks(toReopen)
	correct("withdraw", first, "reason", "work_not_done")

	// Two more visits precede the reopening. Only the one that stays in force may remedy the recall.
	correct("withdraw", g.repairRecall(vin, "81010"), "reason", "work_not_done")
	g.repairRecall(vin, "81020")
	g.ada.Get("/").Lacks(msg("outbox.refused_entry"))
	g.Stop()
	g.Start()
	today := wantProgress("0", 2)
	enter(maker, maker.Get(today.Link(msg("recall.reopen")).Attr("href")), "recall-reopen")
	wantProgress("1", 2).Lacks(toReopen)
	owner.Get("/cars/" + vin).Lacks(msg("visit.recall"))
	remedies := 0
	for _, r := range g.Cluster.Records(vin) {
		if r.Type == rectype.RecallRemedied {
			remedies++
		}
	}
	if remedies != 2 {
		t.Errorf("the log has %d remedies, want those of the first and the last visit", remedies)
	}
}
