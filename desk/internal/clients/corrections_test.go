package clients_test

import (
	"net/http"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/internal/rectype"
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
	g.ada.Get("/tickets/1").Shows("Pneus Express", "78,000 km")

	edit := g.ada.Get(car + "/record/amend?target=" + leaf)
	review := g.ada.Post(edit.Path, edit.Form("do=amend", "km", "78000"))
	g.ada.Post(review.Path, review.Form("reviewed"))
	g.Drain()
	g.settle()
	owner.WaitFor("/", msg("reminder.entry", "state", msg("entry.state.amended")))
	owner.Get(car + "/history").Shows("78,000 km")
}
