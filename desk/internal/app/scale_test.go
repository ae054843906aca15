package app_test

import (
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

var scaleVisits = flag.Int("visits", 500_000, "size of the larger desk in BenchmarkScale; the smaller has a tenth")

// Proportions of the generated data. Each vehicle has a plate and its own customer.
const (
	visitsPerVehicle   = 4
	vehiclesPerAccount = 5   // one customer in five can sign in
	vehiclesPerOpen    = 100 // one vehicle in a hundred is still in the workshop
)

// generatedVehicle returns the nth vehicle. As in real data, VINs share prefixes and names repeat.
func generatedVehicle(n int) customers.CheckIn {
	models := []string{"VF1RJA009", "VF1KW0BB5", "VF1FL0002", "WVWZZZ1KZ"}
	firstNames := strings.Fields("Odile Marc Anna Luca Jean Marie Paul Sofia Karl Léa Hugo")
	syllables := strings.Fields("mar tin du bois le roy ber nard mo reau gar nier ros si mül ler schmi")
	scrambled := n * 7919 % 1_000_000
	surname := syllables[n%17] + syllables[n/17%17] + syllables[n/289%17]
	return customers.CheckIn{
		VIN:   fmt.Sprintf("%s6A%06d", models[n%len(models)], scrambled),
		Plate: fmt.Sprintf("%c%c-%03d-%c%c", 'A'+n%26, 'A'+n/26%26, scrambled%1000, 'A'+n/676%26, 'A'+n%23),
		Name:  firstNames[n%len(firstNames)] + " " + surname,
		Phone: fmt.Sprintf("06 39 %06d", n*104_729%1_000_000),
	}
}

func generatedOrder(vehicle, visit int) string {
	return fmt.Sprintf("OR-%07d", vehicle*visitsPerVehicle+visit)
}

// populate fills a desk's database through the desk's own storage functions. It signs and submits nothing.
func populate(b *testing.B, admin *desktest.User, visitCount int) {
	const batch = 2500
	d, vehicleCount := admin.Desk, visitCount/visitsPerVehicle
	for first := 0; first < vehicleCount; first += batch {
		storetest.Update(b, d.DB, func(tx *store.Tx) error {
			for n := first; n < min(first+batch, vehicleCount); n++ {
				if err := addGeneratedVehicle(tx, admin, n); err != nil {
					return err
				}
			}
			// The vehicles are not on the log, so the follower has nothing to fetch.
			return tx.Exec(`UPDATE vehicles SET check_at = ? WHERE check_at = 0`, tx.Now().AddDate(0, 0, 1))
		})
	}
}

func addGeneratedVehicle(tx *store.Tx, admin *desktest.User, n int) error {
	d, details := admin.Desk, generatedVehicle(n)
	_, err := d.Customers.CheckIn(tx, admin.Principal, details)
	for i := range visitsPerVehicle {
		at := time.Date(2020, 1, 1, 0, n*visitsPerVehicle+i, 0, 0, time.UTC)
		visit := &visits.Visit{
			ID: drafts.NewID(at), State: visits.Closed, Account: admin.Account, CreatedAt: at,
			Vehicle: details.VIN, VehicleName: "Renault Clio", Odometer: int64(15_000 * (i + 1)),
			Input: visits.Input{Unit: "KMT", Order: generatedOrder(n, i), Sheet: work.Sheet{Jobs: []work.Job{{Work: "Yearly service"}}}},
		}
		if n%vehiclesPerOpen == 0 && i == visitsPerVehicle-1 {
			visit.State = visits.Open
		}
		err = errors.Join(err, visits.Put(tx, visit))
		if i < visitsPerVehicle-1 { // an earlier visit leaves only its order number in the read model
			err = errors.Join(err, search.Vehicles.Add(tx, int64(n+1), search.Order, visit.Order))
		} else {
			err = errors.Join(err, visits.Index(tx, visit, &submit.Record{SignedAt: at}))
		}
	}
	if err != nil || n%vehiclesPerAccount != 0 {
		return err
	}
	account := auth.FullAccount{Email: fmt.Sprintf("customer%d@mail.example", n), Principal: authz.Principal{
		Account: int64(100 + n), Name: details.Name, Role: authz.Customer,
		Vehicles: map[string]time.Time{details.VIN: tx.Now()},
	}}
	rand.Read(account.Seed[:])
	return auth.ImportAccount(tx, d.Config.Member, account)
}

// timedHandler returns a function that serves a GET request in process, checks that the response or its redirect
// contains a text, and returns the time taken.
func timedHandler(b *testing.B, u *desktest.User) func(path, want string) time.Duration {
	handler := u.Desk.Handler()
	return func(path, want string) time.Duration {
		request, response := httptest.NewRequest(http.MethodGet, u.Desk.URL.String()+path, nil), httptest.NewRecorder()
		for _, cookie := range u.Client.Jar.Cookies(u.Desk.URL) {
			request.AddCookie(cookie)
		}
		start := time.Now()
		handler.ServeHTTP(response, request)
		elapsed := time.Since(start)
		if body := response.Body.String(); response.Code >= http.StatusBadRequest || !strings.Contains(body, want) {
			b.Errorf("%s has status %d and lacks %q", path, response.Code, want)
		}
		return elapsed
	}
}

// scaleRequest builds a request about the nth vehicle, with a text that the response must contain.
type scaleRequest struct {
	name  string
	build func(n int) (path, want string)
}

func scaleRequests() []scaleRequest {
	fixed := func(name, path, want string) scaleRequest {
		return scaleRequest{name, func(int) (string, string) { return path, want }}
	}
	searchFor := func(name, want string, query func(n int) string) scaleRequest {
		return scaleRequest{name, func(n int) (string, string) { return "/search?q=" + url.QueryEscape(query(n)), want }}
	}
	const fullPage = `rel="next"`
	return []scaleRequest{
		searchFor("search-plate", "/cars/", func(n int) string { return generatedVehicle(n).Plate }),
		searchFor("search-name", "/customers/", func(n int) string { return generatedVehicle(n).Name }),
		searchFor("search-phone", "/customers/", func(n int) string { return generatedVehicle(n).Phone }),
		searchFor("search-vin-end", "/cars/", func(n int) string { return generatedVehicle(n).VIN[11:] }),
		searchFor("search-vin-middle", "/cars/", func(n int) string { return generatedVehicle(n).VIN[7:15] }),
		searchFor("search-order", "/visit/", func(n int) string { return generatedOrder(n, 1) }),
		fixed("search-common-vin", "/search?q=VF1", fullPage),
		fixed("search-common-name", "/search?q=mar", fullPage),
		fixed("search-no-match", "/search?q=nobody", i18n.M("search.no_match").String()),
		fixed("vehicles", "/cars", fullPage),
		fixed("customers", "/customers", fullPage),
		fixed("customers-by-name", "/customers?sort_after=customer", fullPage),
		fixed("cases", "/cases", fullPage),
		fixed("suggestions", "/search/suggestions?q=mar", "/customers/"),
		fixed("today", "/", "/orders?stage="),
		fixed("orders", "/orders", fullPage),
		fixed("orders-finished", "/orders?stage=finished", fullPage),
		fixed("people", "/people", fullPage),
		fixed("account", "/account", "Ada"),
		{"customer", func(n int) (string, string) { return fmt.Sprintf("/customers/%d", n+1), generatedVehicle(n).VIN }},
	}
}

// BenchmarkScale compares two desks, one of which has ten times as much data. Requests alternate between the two,
// and each request includes the lookup of its session and account. Peak memory is measured for the whole process,
// which includes both desks, a node and the set-up.
func BenchmarkScale(b *testing.B) {
	log, sizes := desktest.StartLog(b), []int{*scaleVisits / 10, *scaleVisits}
	var admins []*desktest.User
	for _, size := range sizes {
		admin := log.Desk(desktest.Lyon).AddUser(authz.Principal{Name: "Ada", Role: authz.Administrator})
		admin.Register()
		populate(b, admin, size)
		admins = append(admins, admin)
	}
	admins[0].SignIn()
	openCorrections(log, admins[0], store.PageSize+1)
	var handlers []func(path, want string) time.Duration
	for _, admin := range admins {
		admin.SignIn()
		admin.Desk.Sync()
		handlers = append(handlers, timedHandler(b, admin))
	}
	for _, request := range scaleRequests() {
		b.Run(request.name, func(b *testing.B) {
			var times [2][]time.Duration
			for round := 0; b.Loop(); round++ {
				for i, serve := range handlers {
					times[i] = append(times[i], serve(request.build(round*48_271%(sizes[i]/visitsPerVehicle))))
				}
			}
			small, large := percentileMillis(times[0], 50), percentileMillis(times[1], 50)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(small, "small-ms")
			b.ReportMetric(large, "large-ms")
			b.ReportMetric(percentileMillis(times[1], 95), "large-p95-ms")
			b.ReportMetric(large/small, "ratio")
			reportPeakMemory(b)
		})
	}
}

func percentileMillis(times []time.Duration, percent int) float64 {
	slices.Sort(times)
	return times[(len(times)-1)*percent/100].Seconds() * 1000
}

// reportPeakMemory reports the peak resident set size, on systems that have /proc.
func reportPeakMemory(b *testing.B) {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kibibytes float64
	if _, err := fmt.Sscan(rest, &kibibytes); err == nil {
		b.ReportMetric(kibibytes*1024/1e6, "peak-MB")
	}
}

// BenchmarkCard serves the card of a vehicle with 500 records, first to one user and then to a hundred concurrent
// users. It measures the time until the last response, including the request to the node.
func BenchmarkCard(b *testing.B) {
	const records = 500
	d, vin := desktest.Start(b), desktest.VIN(1)
	for i := range records {
		d.Cluster.Reading(desktest.Lyon, vin, 20_000+90*int64(i), records-i)
	}
	serve, count := timedHandler(b, d.Hire("Ada", authz.Reception)), i18n.M("history.count", "count", records).String()
	d.Sync()
	for _, users := range []int{1, 100} {
		b.Run(fmt.Sprintf("users=%d", users), func(b *testing.B) {
			for b.Loop() {
				d.Model.Invalidate(vin)
				var requests sync.WaitGroup
				for range users {
					requests.Go(func() { serve("/cars/"+vin, count) })
				}
				requests.Wait()
			}
		})
	}
}
