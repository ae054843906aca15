package clients_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func TestMistypedReceiptIsQueriedAndCorrected(t *testing.T) {
	g, vin := openGarage(t), desktest.VIN(1)
	g.service(vin, 200) // at 70,000 km, 300 days ago
	g.Cluster.Reading(desktest.Lyon, vin, 82_000, 10)
	owner, car := g.AddOwner("Odile", vin), "/cars/"+vin
	file := map[string][]byte{"file:receipt": desktest.PDF("tyres")}
	before := len(g.Cluster.Records(vin))

	receipt := owner.Get(car+"/receipt").Form("issuer", "issuer", "Pneus Express", "issued", g.day(-100), "km", "780000")
	queried := owner.PostFiles(car+"/receipt", receipt, file).WantStatus(http.StatusUnprocessableEntity)
	confirmation := queried.Values("confirmed")[0]
	// The confirmation of one mileage does not cover another.
	owner.PostFiles(car+"/receipt", queried.Form("issuer", "km", "790000", "confirmed", confirmation), file).
		WantStatus(http.StatusUnprocessableEntity)
	if got := len(g.Cluster.Records(vin)); got != before {
		t.Fatalf("%d records were signed without confirmation", got-before)
	}
	owner.PostFiles(car+"/receipt", queried.Form("issuer", "confirmed", confirmation), file)
	g.settle()
	added := g.Cluster.Records(vin)[before]
	if added.Type != rectype.EvidenceExternal {
		t.Fatalf("the portal signed %s", added.Type)
	}

	leaf := verify.Hex(added.Hash)
	request := owner.Get(car+"/correction").Form("target", "target", leaf)
	owner.PostFiles(car+"/correction", request, nil).WantStatus(http.StatusUnprocessableEntity)
	owner.PostFiles(car+"/correction", desktest.Set(request, "km", "78000"), nil)
	ticket := g.ada.Get("/tickets/1").Shows("Pneus Express", "78,000 km")
	g.ada.Get(ticket.Link(msg("ticket.entry")).Attr("href")).URL("/record/amend.target=" + leaf)
	owner.Get("/tickets/1").Lacks(msg("ticket.entry"))

	edit := g.ada.Get(car + "/record/amend?target=" + leaf)
	review := g.ada.Post(edit.Path, edit.Form("do=amend", "km", "78000"))
	g.ada.Post(review.Path, review.Form("reviewed"))
	g.Drain()
	g.settle()
	owner.WaitFor("/", msg("reminder.entry", "state", msg("entry.state.amended")))
	owner.Get(car + "/history").Shows("78,000 km")
}

func TestOwnerIsToldTheDecisionOnACorrection(t *testing.T) {
	g := openGarage(t)
	support := g.Cluster.Desk(desktest.Manufacturer).Hire("Mia", authz.Support)
	for i, c := range []struct{ state, decision string }{
		{"in_force", `"outcome":"accepted","effective":{"value":82000}`},
		{"rejected", `"outcome":"rejected"`},
	} {
		vin := desktest.VIN(1 + i)
		g.service(vin, 200)
		target := g.Cluster.Reading(desktest.Turin, vin, 81_000, 10)
		g.Cluster.Reading(desktest.Lyon, vin, 83_000, 5)
		owner, car := g.AddOwner("Owner "+vin, vin), "/cars/"+vin
		owner.PostFiles(car+"/correction", owner.Get(car+"/correction").Form("target", "target", target, "km", "82000"),
			map[string][]byte{"file:proof": desktest.PDF("invoice")})
		g.Drain()
		g.settle()
		notice := msg("reminder.correction." + c.state)
		owner.Get("/").Lacks(notice)

		records := g.Cluster.Records(vin)
		request := verify.Hex(records[len(records)-1].Hash)
		body, err := jcs.Read(fmt.Appendf(nil, `{"case":%q,"prev":%[1]q,"reasons":"invoice","rules":1,%s}`, request, c.decision))
		desktest.Must(t, err)
		decision := submit.Change{FormID: drafts.NewID(g.Cluster.Now()), By: support.Principal, Action: "case.step"}
		desktest.Must(t, support.Desk.Submit.Commit(t.Context(), decision, func(w *submit.Writer) error {
			_, err := w.Sign(submit.Entry{Type: rectype.CorrectionDecided, Vehicle: vin, Body: body})
			return err
		}))
		support.Desk.Drain()
		g.settle()
		owner.Get("/").Shows(notice)
		g.wantMails(1, notice)
	}
}
