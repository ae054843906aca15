package app_test

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func reportDamage(t *testing.T, user *desktest.User, vin string, values url.Values) *desktest.Page {
	return user.PostFiles("/cars/"+vin+"/damage", values, map[string][]byte{"photo": desktest.GeotaggedJPEG(t)})
}

func damageForm(user *desktest.User, vin, text string) url.Values {
	return user.Get("/cars/"+vin+"/damage").Form("do=report", "text", text)
}

// damageIDs creates a report for the permission test.
func damageIDs(t *testing.T, d *desktest.Desk) (report, photo string) {
	vin := desktest.VIN(30)
	owner := d.AddOwner("Noa", vin)
	page := reportDamage(t, owner, vin, damageForm(owner, vin, "Odile hit a post"))
	return page.Find(`/damage/([\w-]+)/photos`), page.Find(`/photos/(\w+)`)
}

func TestDamageIsClaimedAndAppealedThroughTheDealer(t *testing.T) {
	t.Parallel()
	s := startFleet(t)
	values := damageForm(s.manager, s.vin, "The <b>pump</b> leaks.")
	reported := reportDamage(t, s.manager, s.vin, values).Shows("The <b>pump</b> leaks.", "Waiting for the dealer.")
	reportDamage(t, s.manager, s.vin, values).WantStatus(http.StatusOK)
	reportDamage(t, s.manager, s.vin, desktest.Set(values, "text", "Another tab")).Shows("already sent", "Another tab")
	wantRows(t, s.garage, 1, "damage_reports")
	report := reported.Path
	s.manager.Post(report, reported.Form("do=note", "do", "appeal", "text", "Early")).Shows("no decision that can be")

	s.clerk.Get("/").Shows("1 damage report awaits a response")
	s.clerk.Get("/damage").Shows("Colis Express", "Waiting for the dealer.")
	draft := s.clerk.Post(report+"/claim", s.clerk.Get(report).Form("do=claim"))
	filed := sendCaseForm(s.clerk, s.card+"/open/claim", draft.Form("do=claim"),
		"work0", "Pump", "group0", "cooling", "price0", "186.40", "order", "W-1").Shows("The <b>pump</b> leaks.")
	s.garage.Drain()
	s.support.Get(documentLink(filed, "Photo")).Lacks(desktest.Latitude)
	takeStep(s.support, filed.Path, "decide", "line0", "no", "reason", "wear", "why", "Between us.")
	s.garage.Sync()
	s.manager.Get(report).Shows("Warranty claim: Refused", "Reason:", "can appeal until").
		Lacks("186.40", "Between us.", "Waiting for the dealer.")

	takeStep(s.manager, report, "appeal", "text", "It is new.").Shows("Waiting for the dealer.")
	s.clerk.Get(report).Shows("The client asked for an appeal", "It is new.")
	takeStep(s.clerk, filed.Path, "appeal", "why", "It is new.", "file:examination", evidencePDF)
	s.garage.Sync()
	s.manager.Get(report).Shows("Warranty claim: Under appeal").Lacks("can appeal until", "Waiting for the dealer.")
	wantRows(t, s.garage, 1, `notifications WHERE texts LIKE '%claim: Refused%'`)

	second := reportDamage(t, s.manager, s.vin, damageForm(s.manager, s.vin, "The same leak.")).Path
	s.clerk.Post(second+"/claim", url.Values{"claim": {"unknown"}}).WantStatus(http.StatusNotFound)
	s.clerk.Post(second+"/claim", url.Values{"claim": {s.clerk.Get(second).Find(`option value="(\w{64})"`)}})
	s.manager.Get(second).Shows("Warranty claim: Under appeal")
}

func TestDamageReportsArePrivateAndErasable(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	admin, owner := d.Hire("Ada", authz.Administrator), d.AddOwner("Odile", vin)
	d.Cluster.Reading(desktest.Lyon, vin, 1000, 0)
	values := damageForm(owner, vin, "A dent.")
	owner.PostFiles("/cars/"+vin+"/damage", values, map[string][]byte{"photo": []byte("<html>")}).
		WantStatus(http.StatusUnprocessableEntity).Shows("A dent.")
	wantRows(t, d, 0, "damage_reports")
	page := reportDamage(t, owner, vin, values)
	photo := page.Find(`img src="([^"]+)"`)
	owner.Get(photo).Lacks(desktest.Latitude)

	stranger := d.AddOwner("Marc", desktest.VIN(2))
	stranger.Get("/damage").Lacks(vin)
	stranger.Try(page.Path).WantStatus(http.StatusNotFound)
	stranger.Try(photo).WantStatus(http.StatusNotFound)
	stranger.Post(page.Path, page.Form("do=note", "text", "Hello")).WantStatus(http.StatusNotFound)
	reportDamage(t, stranger, desktest.VIN(2), values).WantStatus(http.StatusForbidden)
	owner.Post(page.Path, page.Form("do=note", "do", "reply", "text", "We will pay."))
	wantRows(t, d, 0, "damage_messages")

	admin.Post(page.Path+"/claim", admin.Get(page.Path).Form("do=claim")).Shows("A dent.")
	takeStep(admin, page.Path, "close", "text", "Please ask your insurer.")
	owner.Get(page.Path).Shows("Closed without a warranty claim", "Please ask your insurer.")
	owner.Get("/settings/export").Shows("A dent.", "Please ask your insurer.", photo)
	stranger.Get("/settings/export").Lacks("damage_reports", vin)

	desktest.Must(t, d.Customers.Erase(t.Context(), admin.Principal, owner.Principal.Client))
	for _, table := range []string{"damage_reports", "damage_messages", "attachment_chunks", "drafts"} {
		wantRows(t, d, 0, table)
	}
}
