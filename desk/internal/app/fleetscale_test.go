package app_test

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
)

// fleetTotals holds what seedFleet generated within the last year, by worksheet, row and column heading. Values are
// in hundredths. It is computed without any of the code under test.
type fleetTotals map[[3]string]int64

// seedFleet gives a company vehicles with three years of quarterly two-line visits. Every 50th is in a workshop.
func seedFleet(t testing.TB, size int) (*desktest.User, fleetTotals) {
	d, want := desktest.Start(t), fleetTotals{}
	client, now := d.AddClient("Large fleet"), d.Cluster.Now()
	d.Sync()
	storetest.Update(t, d.DB, func(tx *store.Tx) (err error) {
		for n := range size {
			facts := syntheticFacts(n, now, want)
			err = errors.Join(err, clientaccounts.Assign(tx, authz.Principal{}, client, facts.VIN),
				d.Facts.Store.Save(tx, facts, now.AddDate(0, 0, 1)))
		}
		// The vehicles are not on the log, so the desk must not look for them there.
		return errors.Join(err, tx.Exec(`UPDATE vehicles SET check_at = ?`, now.AddDate(0, 0, 1)),
			tx.Exec(`UPDATE client_vehicles SET owned_from = 0, check_at = ?`, now.AddDate(0, 0, 1)))
	})
	return d.PortalUser(client, authz.ClientAdministrator), want
}

func sheetName(table string) string { return i18n.M("fleet.table." + table).String() }

func syntheticFacts(n int, now time.Time, want fleetTotals) *vehiclefacts.Facts {
	facts := &vehiclefacts.Facts{
		VIN: desktest.VIN(n), Model: fmt.Sprint("Model ", n%7), Verdict: buyer.Yes,
		Services: answers.Schedule{{State: answers.Ahead, KM: int64(62_000 + n%20*1000), Soon: n%20 == 0}},
		Covers:   []vehiclefacts.Cover{{Name: "powertrain", Ends: now.AddDate(0, 0, n%700).Format(time.DateOnly)}},
	}
	for quarter := range 12 {
		at, workshop := now.AddDate(0, 0, -20-(11-quarter)*91), fmt.Sprint("garage", (n+quarter)%9)
		facts.Readings = append(facts.Readings, forecast.Reading{At: at, KM: float64(5000 * (quarter + 1))})
		facts.Stays = append(facts.Stays, // two overlapping orders, 18 hours in all
			fleet.Stay{Workshop: workshop, From: at.Add(-18 * time.Hour), To: at.Add(-6 * time.Hour)},
			fleet.Stay{Workshop: workshop, From: at.Add(-12 * time.Hour), To: at})
		visit := vehiclefacts.Visit{At: at, Workshop: workshop, Repair: quarter%2 == 0}
		for i, currency := range []string{"EUR", "CHF"} {
			cost, work := int64(1000+(n*7919+quarter*104_729+i)%90_000), fmt.Sprint("part", (n*quarter+i)%11)
			amount := scalar.Amount{Hundredths: cost, Currency: currency}
			visit.Lines = append(visit.Lines, vehiclefacts.Line{Work: work, Cost: amount})
			if quarter < 8 {
				continue
			}
			for table, row := range map[string]string{
				"models": facts.Model, "components": work, "workshops": workshop, "vehicles": facts.VIN, "work": facts.VIN,
			} {
				want[[3]string{sheetName(table), row, i18n.M("fleet.column.cost", "currency", currency).String()}] += cost
			}
		}
		if facts.Visits = append(facts.Visits, visit); quarter >= 8 {
			want[[3]string{sheetName("workshops"), workshop, i18n.M("fleet.column.downtime").String()}] += 75
		}
	}
	if n%50 == 0 {
		stay := fleet.Stay{Workshop: desktest.Turin, From: now.Add(-48 * time.Hour), State: "in_progress"}
		facts.Stays = append(facts.Stays, stay)
		want[[3]string{sheetName("stays"), facts.VIN, i18n.M("fleet.column.downtime").String()}] = 200
	}
	return facts
}

// checkWorkbook reads the exported workbook back, and compares its sums with the expected ones.
func checkWorkbook(t testing.TB, user *desktest.User, want fleetTotals) {
	book, err := excelize.OpenReader(strings.NewReader(user.Get("/fleet/export").HTML))
	desktest.Must(t, err)
	defer book.Close()
	got := fleetTotals{}
	for _, sheet := range book.GetSheetList() {
		rows, err := book.GetRows(sheet, excelize.Options{RawCellValue: true})
		desktest.Must(t, err)
		for _, row := range rows[1:] {
			for i, cell := range row {
				if value, err := strconv.ParseFloat(cell, 64); err == nil {
					got[[3]string{sheet, row[0], rows[0][i]}] += int64(math.Round(value * 100))
				} else if rows[0][i] == i18n.M("fleet.column.date").String() {
					t.Fatalf("%s: the date %q is stored as text", sheet, cell)
				}
			}
		}
	}
	for key, sum := range want {
		if got[key] != sum {
			t.Fatalf("%q = %d, want %d", key, got[key], sum)
		}
	}
}

// amountsIn returns a page's amounts in euros, in hundredths.
func amountsIn(page *desktest.Page) (amounts []int64) {
	for _, text := range regexp.MustCompile(`[\d,]+\.\d\d EUR`).FindAllString(page.Text(), -1) {
		amount, _ := scalar.ParseAmount(text, "")
		amounts = append(amounts, amount.Hundredths)
	}
	return amounts
}

func TestFleetChartsAgreeWithTheTables(t *testing.T) {
	t.Parallel()
	user, _ := seedFleet(t, 9)
	sum := func(rows []*desktest.Page) (total int64) {
		for _, row := range rows {
			for _, amount := range amountsIn(row) {
				total += amount
			}
		}
		return total
	}
	for chart, period := range map[string]string{"fleet.chart.months": "", "fleet.chart.years": "2000-01-01"} {
		drawn := sum(user.Get("/fleet?from=" + period).Section(msg(chart, "currency", "EUR")).Rows())
		if listed := sum(user.Get("/fleet?table=components&from=" + period).Rows()); drawn != listed || drawn == 0 {
			t.Errorf("%s adds up to %d, and the table to %d", chart, drawn, listed)
		}
	}

	overview := user.Get("/fleet")
	rate, models := msg("fleet.column.rate", "currency", "EUR"), user.Get("/fleet?table=models")
	for range 2 { // ascending, then descending
		models = user.Get("/fleet" + models.Link(rate).Attr("href"))
	}
	var listed []int64
	for _, row := range models.Row(verbatim("Model 0"), "EUR").Table().Rows() {
		listed = append(listed, amountsIn(row.Cell(rate))...)
	}
	_, euroCharts, _ := strings.Cut(overview.HTML, i18n.M("fleet.chart.months", "currency", "EUR").String())
	ranked := amountsIn(desktest.NewPage(t, "text/html", euroCharts).Section(msg("fleet.chart.models")))
	if !slices.Equal(ranked, listed) || len(ranked) != 7 {
		t.Errorf("the ranking shows %v, and the sorted table %v", ranked, listed)
	}
}

func TestFleetTotalsMatchIndependentSums_Long(t *testing.T) {
	t.Parallel()
	user, want := seedFleet(t, 130)
	user.Desk.Stop() // discards the cache, so that the stored facts are used
	user.Desk.Start()
	checkWorkbook(t, user, want)
	if listed := followPages(user, "/fleet?table=vehicles", vehicleLinks); len(slices.Compact(listed)) != 130 {
		t.Errorf("the pages list %d vehicles, want 130", len(listed))
	}
	user.Get("/cars/"+desktest.VIN(1)+"/forecast").
		Shows(msg("forecast.percent"), msg("forecast.repairs.peers", "vehicles", "130"))
	for _, language := range i18n.Languages {
		user.Header.Set("Accept-Language", string(language))
		user.Get("/fleet").WantLanguage(language)
	}
	if file := user.Get("/fleet/export?format=pdf").HTML; !strings.HasPrefix(file, "%PDF-") {
		t.Errorf("the PDF export begins with %.20q", file)
	}
}

// BenchmarkFleetPages measures whole requests for 5,000 vehicles, after checking their totals.
func BenchmarkFleetPages(b *testing.B) {
	user, want := seedFleet(b, 5000)
	checkWorkbook(b, user, want)
	for _, page := range []struct{ name, path string }{
		{"baseline", "/account"},
		{"overview", "/fleet"},
		{"all_years", "/fleet?from=2000-01-01"},
		{"last_page", "/fleet?table=vehicles&after=4960"},
		{"forecast", "/cars/" + desktest.VIN(1) + "/forecast"},
		{"xlsx", "/fleet/export"},
		{"pdf", "/fleet/export?format=pdf"},
	} {
		b.Run(page.name, func(b *testing.B) {
			for b.Loop() {
				user.Get(page.path)
			}
		})
	}
	b.Run("after_renaming", func(b *testing.B) {
		for b.Loop() {
			storetest.Update(b, user.Desk.DB, func(tx *store.Tx) error {
				return tx.Exec(`INSERT OR REPLACE INTO fleet_labels VALUES (?, 'Van', '')`, desktest.VIN(1))
			})
			user.Get("/fleet")
		}
	})
}
