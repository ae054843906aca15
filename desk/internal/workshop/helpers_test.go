package workshop_test

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/trade/billing/billingtest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

var msg = desktest.Msg

// garage is a desk with billing details, an hourly rate of 80 and 20% VAT. Odile owns the vehicle and uses the portal.
type garage struct {
	*desktest.Desk
	t                    testing.TB
	ada, mechanic, odile *desktest.User
	vin                  string
}

func openGarage(t testing.TB) *garage {
	g := &garage{Desk: desktest.Start(t), t: t, vin: desktest.VIN(1)}
	g.ada, g.mechanic = g.Hire("Ada", authz.Administrator), g.Hire("Max", authz.Workshop)
	g.RegisterPortalKey()
	g.Cluster.Reading(desktest.Lyon, g.vin, 40_000, 200)
	g.odile = g.AddOwner("Odile", g.vin)
	billingtest.Configure(t, g.DB, g.odile.Principal.Client)
	g.ada.Post("/workshop/rates", g.ada.Get("/workshop/rates").Form("do=rates", "rate0", "80", "vat0",
		"0")).Shows(msg("workshop.saved"))
	return g
}

// checkIn opens an order for the vehicle, and returns its path.
func (g *garage) checkIn(fields ...string) string {
	g.t.Helper()
	return g.ada.SaveVisit(desktest.Set(g.ada.NewVisit(g.vin, "50000", fields...), "do", "save")).Path
}

func editForm(u *desktest.User, order string, fields ...string) url.Values {
	return desktest.Set(u.Get(order+"?go=on").Form("editor", "do", "save"), fields...)
}

// press submits the order's form with one of the buttons that show it again.
func press(u *desktest.User, form url.Values, button, value string) *desktest.Page {
	return u.Post("/visit/check", desktest.Set(maps.Clone(form), button, value)).WantStatus(http.StatusOK)
}

func (g *garage) order(path string) *visits.Visit {
	g.t.Helper()
	v, err := g.Visits.Get(context.Background(), g.ada.Principal, strings.TrimPrefix(path, "/visit/"))
	desktest.Must(g.t, err)
	return v
}

// verdict returns the name of the field for the decision about a job.
func (g *garage) verdict(order string, job int) string { return "job." + g.order(order).Jobs[job].ID }

func (g *garage) sendEstimate(order string) *desktest.Page {
	return g.ada.Post(order+"/progress", g.ada.Get(order).Form("do=progress", "stage", "awaiting_approval"))
}

func (g *garage) record(order string, fields ...string) *desktest.Page {
	return g.ada.Post(order+"/decision", g.ada.Get(order).Form("estimate", fields...))
}

func (g *garage) finish(order string) *desktest.Page {
	g.t.Helper()
	return g.ada.Post(order+"/finish", g.ada.Get(order+"/review").Form("revision", "collected",
		"yes")).Shows(msg("visit.accepted"))
}

func (g *garage) amend(order string, fields ...string) *desktest.Page {
	form := g.ada.Get(order+"/amend").Form("editor", "do", "amend", "reason", "Mistyped figure")
	return g.ada.Post(order+"/amend", desktest.Set(form, fields...))
}

func (g *garage) invoice(order string) *desktest.Page {
	g.t.Helper()
	return g.ada.Post(order+"/invoice", g.ada.Get(order+"/invoice").Form("do=invoice")).WantStatus(http.StatusOK)
}

func inPortal(order string) string { return strings.Replace(order, "/visit/", "/repairs/", 1) }

// inForce returns the records of a type as another member finds them in the vehicle's proof file, after corrections.
func (g *garage) inForce(vin, recordType string) (records []*record.Record) {
	g.t.Helper()
	g.Drain()
	file, err := g.Cluster.As(desktest.Manufacturer).Proof(context.Background(), record.VehicleSubject(vin))
	desktest.Must(g.t, err)
	var in effective.Input
	in.Vehicle = client.EntriesOf(g.Cluster.Verify(vin, file).Results, record.VehicleSubject(vin))
	for _, entry := range effective.Of(in).InForce(in.Vehicle) {
		if entry.Record != nil && entry.Record.Type == recordType {
			records = append(records, entry.Record)
		}
	}
	return records
}

// wantLogged checks the jobs and payers of the vehicle's visits on the log.
func (g *garage) wantLogged(want ...string) {
	g.t.Helper()
	var got []string
	for _, visit := range g.inForce(g.vin, rectype.ServiceVisit) {
		for _, line := range recbody.LinesOf(visit.Body) {
			got = append(got, line.Correction+"/"+line.Pay)
		}
	}
	if !slices.Equal(got, want) {
		g.t.Errorf("the log has the work %q, want %q", got, want)
	}
}
