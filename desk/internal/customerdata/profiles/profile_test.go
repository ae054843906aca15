package profiles_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles/profilestest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

const vin = "VF1RJA00000000001"

// describe returns the name, and each entry's day and either its kind and fields or its event type.
func describe(t *testing.T, f *profilestest.Fixture, by authz.Principal) string {
	profile, err := f.Profiles.Get(t.Context(), by, 1, time.UTC, "")
	if errors.Is(err, store.ErrNotFound) {
		return "not found"
	} else if errors.Is(err, authz.ErrForbidden) {
		return "forbidden"
	}
	f.Must(err)
	lines := []string{strings.TrimSpace(fmt.Sprint(profile.Name, " ", profile.Email, " ids:", len(profile.Identifiers)))}
	for _, entry := range profile.Timeline.Items {
		if entry.Fact == nil {
			lines = append(lines, fmt.Sprint(entry.Day, " ", entry.Vehicle.Type))
			continue
		}
		fields := slices.Sorted(maps.Keys(entry.Fact.Fields))
		lines = append(lines,
			strings.TrimSpace(fmt.Sprint(entry.Day, " ", entry.Fact.Kind, fields, " ", entry.Fact.Source)))
	}
	return strings.Join(lines, "; ")
}

func TestEachUserSeesOnlyTheirPart(t *testing.T) {
	f, member := profilestest.New(t), profilestest.Member
	const person, columns = "C-1,Odile,odile@owner.example,", "id,customer_id,name,email,date,"
	f.Import(member(authz.Intelligence), "survey", columns+"topic,score", "1,"+person+"2027-01-04,Workshop,2")
	f.Import(member(authz.Marketing), "campaign", columns+"campaign,response", "1,"+person+"2027-02-01,Winter,Opened")
	f.Must(f.Customers.Assign(t.Context(), profilestest.Admin, 1, vin, ""))
	storetest.Update(t, f.DB, func(tx *store.Tx) error {
		return f.Profiles.Vehicles.Save(tx, &vehiclefacts.Facts{VIN: vin, Visits: []vehiclefacts.Visit{
			{At: time.Date(2020, 1, 1, 9, 0, 0, 0, time.UTC), FormerOwner: true},
			{At: time.Date(2027, 1, 20, 9, 0, 0, 0, time.UTC)},
		}}, tx.Now())
	})
	want := func(by authz.Principal, want string) {
		t.Helper()
		if got := describe(t, f, by); got != want {
			t.Errorf("%s\n got %s\nwant %s", by.Role, got, want)
		}
	}
	want(profilestest.Admin, "Odile odile@owner.example ids:2; 2027-03-01 registered; "+
		"2027-02-01 campaign[campaign date response] crm; 2027-01-20 visited; 2027-01-04 survey[date score topic] crm")
	want(authz.Principal{Role: authz.Reception},
		"Odile odile@owner.example ids:0; 2027-03-01 registered; 2027-01-20 visited")
	want(authz.Principal{Role: authz.Workshop}, "forbidden")
	want(authz.Principal{Role: authz.Owner, Client: 1}, "forbidden")
	want(member(authz.Intelligence), "Odile  ids:1; 2027-01-04 survey[date score topic] crm")
	want(member(authz.AfterSales), "not found")

	f.Decide(1, consent.ServiceCare, 365, "email")
	f.Decide(1, consent.Marketing, 30, "email")
	f.Deliver("intelligence-aftersales")
	f.Deliver("marketing-commerce")
	want(member(authz.AfterSales), "Odile  ids:0; 2027-01-04 survey[date score]")
	want(member(authz.Commerce), "ids:0; 2027-03-01 campaign[campaign]") // neither the name nor the date is permitted
	want(member(authz.Finance), "not found")

	// Adding its own fact under the number does not reveal the name to the recipient.
	f.Import(member(authz.Commerce), "online_order", "id,date,customer,customer_id", "1,2027-01-02,1,X")
	f.Import(member(authz.Commerce), "online_order", "id,date,name,customer_id", "1,2027-01-02,A guess,X")
	f.Advance(30) // the marketing consent expires
	want(member(authz.Commerce), "ids:1; 2027-01-02 online_order[date] crm")
	f.Advance(60) // the survey's retention period ends
	want(member(authz.AfterSales), "not found")

	f.Exec(`UPDATE vehicles SET owner_changed_at = ?`, f.DB.Now())
	want(authz.Principal{Role: authz.Reception}, "Odile odile@owner.example ids:0; 2027-05-30 sold")
}

func TestTimelineIsPaginated(t *testing.T) {
	f, lines := profilestest.New(t), []string{"id,date,customer_id,name"}
	const count = 2*store.PageSize + 1
	for i := range count {
		lines = append(lines, fmt.Sprintf("%d,2027-01-%02d,C-1,Odile", i, 1+i%3))
	}
	f.Import(profilestest.Admin, "subscription", lines...)
	seen, previous := map[int64]bool{}, "2028"
	for pages, after := 0, ""; pages == 0 || after != ""; pages++ {
		profile, err := f.Profiles.Get(t.Context(), profilestest.Admin, 1, time.UTC, after)
		f.Must(err)
		for _, entry := range profile.Timeline.Items {
			if seen[entry.Fact.ID] || entry.Day > previous || len(profile.Timeline.Items) > store.PageSize {
				t.Fatalf("page %d repeats or misplaces fact %d, or is too long", pages, entry.Fact.ID)
			}
			seen[entry.Fact.ID], previous = true, entry.Day
		}
		after = profile.Timeline.Next
	}
	if len(seen) != count {
		t.Errorf("the pages have %d facts, want %d", len(seen), count)
	}
}

// BenchmarkProfileMillion opens random profiles. Each customer has a source ID, two consents and a survey that was
// handed to AfterSales. Every tenth customer also has a fact of each other kind and a vehicle with ten visits, and only
// these customers are opened.
func BenchmarkProfileMillion(b *testing.B) {
	const customers, detailed = 1_000_000, 10
	f := profilestest.New(b)
	delivery := f.Deliver("intelligence-aftersales")
	f.Exec(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO customers (name, phone, email) SELECT format('Customer %07d', i), '', i || '@owner.example' FROM n`,
		customers)
	f.Exec(`INSERT INTO customer_identifiers SELECT 'intelligence', 'crm', 'id', format('%07d', id), id FROM customers`)
	f.Decide(1, consent.ServiceCare, 30, "email", "phone")
	f.Exec(`INSERT INTO consents SELECT id, purpose, channel, granted, expires_at, receipt
		FROM customers CROSS JOIN (SELECT * FROM consents WHERE customer = 1 LIMIT 2) WHERE id > 1`)
	const addFacts = `INSERT INTO facts (kind, source, source_id, customer, fields) SELECT ?, 'crm', format('%07d', id), id,
		'{"date":"2027-01-04","comment":"The car was ready two hours late."}' FROM customers WHERE id % ? = 0 ORDER BY id`
	f.Exec(addFacts, "survey", 1)
	f.Exec(`INSERT INTO delivery_rows (delivery, series, fact, released) SELECT ?, x'00', id, 1 FROM facts`, delivery)
	for name, kind := range facts.Kinds {
		if name != "survey" && !kind.Document {
			f.Exec(addFacts, name, detailed)
		}
	}
	visit := vehiclefacts.Visit{At: f.DB.Now(), Workshop: "dealer.example/lyon", Lines: []vehiclefacts.Line{{Work: "oil"}}}
	f.Exec(`INSERT INTO vehicles (id, vin, check_at, customer_since) SELECT id, format('VF1%014d', id), 0, 1
		FROM customers WHERE id % ? = 0 ORDER BY id`, detailed)
	f.Exec(`INSERT INTO registrations (vehicle, plate, customer) SELECT id, '', id FROM vehicles`)
	f.Exec(`INSERT INTO vehicle_facts (vin, refresh_at, facts) SELECT vin, 0, json_set(?, '$.vin', vin) FROM vehicles`,
		store.JSON(&vehiclefacts.Facts{Visits: slices.Repeat([]vehiclefacts.Visit{visit}, 10)}))

	for by, entries := range map[authz.Role]int{authz.Administrator: 20, authz.AfterSales.Role(): 2} {
		b.Run(string(by), func(b *testing.B) {
			var times []time.Duration
			for b.Loop() {
				customer, began := detailed*(1+rand.Int64N(customers/detailed)), time.Now()
				profile, err := f.Profiles.Get(b.Context(), authz.Principal{Role: by}, customer, time.UTC, "")
				if times = append(times, time.Since(began)); err != nil || len(profile.Timeline.Items) != entries {
					b.Fatalf("customer %d has %d entries: %v", customer, len(profile.Timeline.Items), err)
				}
			}
			slices.Sort(times)
			b.ReportMetric(times[len(times)/2].Seconds()*1000, "median-ms")
			b.ReportMetric(times[len(times)*99/100].Seconds()*1000, "p99-ms")
		})
	}
}
