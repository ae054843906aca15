package app_test

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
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
	return page.URL(`/damage/([\w-]+)/photos`), page.URL(`/photos/(\w+)`)
}

func TestDamageIsClaimedAndAppealedThroughTheDealer(t *testing.T) {
	t.Parallel()
	s := startFleet(t)
	values := damageForm(s.manager, s.vin, "The <b>pump</b> leaks.")
	reported := reportDamage(t, s.manager, s.vin, values).Shows(verbatim("The <b>pump</b> leaks."), msg("damage.waiting"))
	reportDamage(t, s.manager, s.vin, values).WantStatus(http.StatusOK)
	reportDamage(t, s.manager, s.vin, desktest.Set(values, "text", "Another tab")).
		Shows(msg("damage.already_sent"), "Another tab")
	wantRows(t, s.garage, 1, "damage_reports")
	report := reported.Path
	s.manager.Post(report, reported.Form("do=note", "do", "appeal", "text", "Early")).Shows(msg("damage.appeal.closed"))

	s.clerk.Get("/").Shows(msg("damage.today", "client", "Colis Express")).URL("^" + report + "$")
	s.clerk.Get("/damage").Shows("Colis Express", msg("damage.waiting"))
	draft := s.clerk.Post(report+"/claim", s.clerk.Get(report).Form("do=claim"))
	filed := sendCaseForm(s.clerk, s.card+"/open/claim", draft.Form("do=claim"),
		"work0", "Pump", "group0", "cooling", "price0", "186.40", "order", "W-1").
		Shows(verbatim("The <b>pump</b> leaks."))
	s.garage.Drain()
	s.support.Get(documentLink(filed, msg("document.kind.photo"))).Lacks(desktest.Latitude)
	takeStep(s.support, filed.Path, "decide", "line0", "no", "reason", "wear", "why", "Between us.")
	s.garage.Sync()
	s.manager.Get(report).Shows(msg("damage.state.claim", "state", msg("case.state.refused")),
		msg("case.statement.reason"), msg("damage.appeal.until")).
		Lacks("186.40", "Between us.", msg("damage.waiting"))

	takeStep(s.manager, report, "appeal", "text", "It is new.").Shows(msg("damage.waiting"))
	s.clerk.Get(report).Shows(msg("damage.message.appeal"), "It is new.")
	takeStep(s.clerk, filed.Path, "appeal", "why", "It is new.", "file:examination", evidencePDF)
	s.garage.Sync()
	s.manager.Get(report).Shows(msg("damage.state.claim", "state", msg("case.state.appealed"))).
		Lacks(msg("damage.appeal.until"), msg("damage.waiting"))
	wantRows(t, s.garage, 1, fmt.Sprintf(`notifications WHERE instr(texts, '%s')`,
		i18n.M("damage.state.claim", "state", i18n.M("case.state.refused"))))

	second := reportDamage(t, s.manager, s.vin, damageForm(s.manager, s.vin, "The same leak.")).Path
	s.clerk.Post(second+"/claim", url.Values{"claim": {"unknown"}}).WantStatus(http.StatusNotFound)
	offered := s.clerk.Get(second).Values("claim")
	s.clerk.Post(second+"/claim", url.Values{"claim": offered[len(offered)-1:]})
	s.manager.Get(second).Shows(msg("damage.state.claim", "state", msg("case.state.appealed")))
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
	photo := page.Link(msg("damage.photo")).Attr("href")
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
	owner.Get(page.Path).Shows(msg("damage.state.closed"), "Please ask your insurer.")
	owner.Get("/settings/export").Shows("A dent.", "Please ask your insurer.", photo)
	stranger.Get("/settings/export").Lacks("damage_reports", vin)

	desktest.Must(t, d.Customers.Erase(t.Context(), admin.Principal, owner.Principal.Client))
	for _, table := range []string{"damage_reports", "damage_messages", "attachment_chunks", "drafts"} {
		wantRows(t, d, 0, table)
	}
}
