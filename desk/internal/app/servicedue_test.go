package app_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/answers"
)

// The cards, check-in, reminders, forecast and both fleet reports agree on whether a vehicle at 50,000 km is overdue.
func TestEveryPageAgreesOnTheNextService(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	printer := i18n.NewPrinter(i18n.English, time.UTC)
	for n, test := range []struct {
		name                        string
		planKM, advisedKM, servedKM int64
		overdueKM                   int64 // 0 if no service is open
	}{
		{name: "the plan comes first", planKM: 40_000, advisedKM: 65_000, overdueKM: 40_000},
		{name: "the workshop's advice comes first", planKM: 120_000, advisedKM: 45_000, overdueKM: 45_000},
		{name: "serviced elsewhere since the advice", advisedKM: 35_000, servedKM: 36_000},
	} {
		// Each vehicle has its own model code, so that each plan applies to only one of them.
		vin := fmt.Sprintf("VF1MDL%dAAAA000001", n)
		p.log.EnterAt(p.log.Now().AddDate(-3, 0, 0), desktest.Manufacturer, "vehicle.created/1", vin,
			`{"make":"Example","model":"Porto","fuel":"diesel","imported":false,"model_year":2020}`)
		if test.planKM > 0 {
			p.log.Enter(desktest.Manufacturer, "service.plan/1", "", fmt.Sprintf(`{"plan":"p%d","intervals":
				[{"km":%d,"op_codes":["BELT"]}],"model_match":{"wmi":"VF1","vds_pattern":%q}}`, n, test.planKM, vin[3:9]))
		}
		maintain := func(member string, km int64, daysAgo int, advice string) {
			reading := p.log.Reading(member, vin, km, daysAgo)
			p.log.EnterAt(p.log.Now().AddDate(0, 0, -daysAgo), member, "service.visit/1", vin, fmt.Sprintf(
				`{"lines":[{"pay":"internal","work_type":"oil"}],"odometer_work":false,"order_no":"1","reading_in":%q,
				"service_type":"maintenance"%s}`, reading, advice))
		}
		maintain(desktest.Lyon, 30_000, 400, fmt.Sprintf(`,"next_service":{"km":%d}`, test.advisedKM))
		if test.servedKM > 0 {
			maintain(desktest.Turin, test.servedKM, 280, "")
		}
		p.log.Reading(desktest.Lyon, vin, 50_000, 0)
		company := p.garage.AddClient(fmt.Sprint("Fleet ", n), vin)
		manager := p.garage.PortalUser(company, authz.ClientAdministrator)
		p.garage.Sync()
		p.garage.Drain()

		overdue, limit := test.overdueKM > 0, i18n.Distance(test.overdueKM, "KMT")
		expect := func(place string, got bool) {
			t.Helper()
			if got != overdue {
				t.Errorf("%s: %s: overdue at %d km is %t", test.name, place, test.overdueKM, got)
			}
		}
		shows := func(text, id string, args ...any) bool { return strings.Contains(text, printer.T(id, args...)) }
		for place, page := range map[string]*desktest.Page{
			"staff card": p.clerk.Get("/cars/" + vin), "portal card": manager.Get("/cars/" + vin),
			"check-in": p.clerk.Post("/visit/check", p.clerk.NewVisit(vin, "50000")),
		} {
			expect(place, shows(page.Text(), "alert.service_overdue", "limit", limit))
			mentions := strings.Count(page.Text(), printer.Text(i18n.Distance(test.advisedKM, "KMT")))
			if test.servedKM > 0 && mentions != 0 {
				t.Errorf("%s: %s still presents the old advice", test.name, place)
			}
		}
		expect("forecast", shows(manager.Get("/cars/"+vin+"/forecast").Text(), "fleet.overdue"))

		reminders := storetest.Read(t, p.garage.DB, func(tx *store.Tx) ([]string, error) {
			return store.All(tx, store.Column[string], `SELECT texts ->> 'en' FROM notifications WHERE vin = ?`, vin)
		})
		expect("reminder", slices.Contains(reminders, printer.T("reminder.service.overdue", "limit", limit)))
		if len(reminders) > 1 || len(reminders) == 1 && !overdue {
			t.Errorf("%s: reminders %q", test.name, reminders)
		}

		due := manager.Get("/fleet/export?" + url.Values{"format": {"csv"}, "table": {"due"}}.Encode()).Text()
		expect("portal fleet report", strings.Contains(due, vin) && shows(due, "fleet.overdue"))
		if !overdue && strings.Contains(due, vin) {
			t.Errorf("%s: the portal's fleet report lists %s", test.name, due)
		}

		report, err := p.log.As(desktest.Lyon).Fleet(t.Context(), client.FleetRequest{
			Vehicles: []client.FleetVehicle{{VIN: vin}}, Ahead: answers.NoticeDays,
		})
		desktest.Must(t, err)
		expect("node's fleet report", report.Vehicles[0].Overdue)
		expect("node's due list", len(report.Due) > 0)
		if len(report.Due) > 1 || len(report.Due) == 1 && *report.Due[0].KM != test.overdueKM {
			t.Errorf("%s: the node lists %+v", test.name, report.Due)
		}
	}
}
