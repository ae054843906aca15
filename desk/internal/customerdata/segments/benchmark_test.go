package segments

import (
	"bytes"
	"flag"
	"os"
	"regexp"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

var benchmarkCustomers = flag.Int("customers", 1_000_000, "number of customers in BenchmarkLargeDesk")

// newLargeDesk gives every customer a vehicle, a consent, a survey and a finance agreement. The agreements have been
// handed to Marketing. Facts are stored in an order unrelated to their customers, as after an import.
func newLargeDesk(b *testing.B) *fixture {
	f := newFixture(b, 1)
	f.rangeSize = defaultRangeSize
	f.deliver(leases) // the rows are inserted below, to avoid creating a million receipts
	f.exec(`WITH RECURSIVE n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO customers (name, phone, email) SELECT 'Name ' || i, '06' || i, i || '@example.org' FROM n`,
		*benchmarkCustomers)
	f.exec(`INSERT INTO consents SELECT c.id, 'marketing', value, 1, ?, 0 FROM customers c, json_each('["email", "phone"]')`,
		f.now.AddDate(1, 0, 0))
	f.exec(`INSERT INTO function_customers SELECT id, 'finance', true FROM customers`)
	f.addScatteredFacts("finance", `json_object('amount', '310.00 EUR', 'date', '2025-01-01',
		'ends', date('2027-03-01', '+' || (c % 1095) || ' days'),
		'product', iif(c % 2, 'Lease', 'Loan'), 'status', 'Active')`)
	f.insertInBatches(`INSERT INTO delivery_rows (delivery, series, fact, released)
		SELECT 1, x'00', id, 1 FROM facts WHERE id BETWEEN ? AND ?`)
	f.addScatteredFacts("survey", `json_object('comment', 'The car was ready two hours late.',
		'date', date('2027-03-01', '-' || (c % 181) || ' days'), 'score', '' || (c % 10 + 1), 'topic', 'Workshop')`)
	f.exec(`INSERT INTO vehicles (id, vin, customer_since) SELECT id, format('VF1%014d', id), 1 FROM customers;
		INSERT INTO registrations (vehicle, plate, customer) SELECT id, '', id FROM customers;
		INSERT INTO vehicle_facts (version, vin, refresh_at, facts) SELECT id, vin, 0, '{}' FROM vehicles;
		INSERT INTO log_facts SELECT 'vehicle', id, 0, id,
			json_object('due', date('2027-03-01', '+' || (id % 365) || ' days'),
			'make', 'Renault', 'mileage', '48200', 'model', 'Clio', 'year', '2021') FROM vehicles`)
	return f
}

// addScatteredFacts adds one fact for each customer c.
func (f *fixture) addScatteredFacts(kind, fields string) {
	f.insertInBatches(`INSERT INTO facts (kind, source, source_id, customer, fields)
		SELECT '` + kind + `', 'import', format('%08d', id), c, ` + fields + `
		FROM (SELECT id, id * 7919 % ` + strconv.Itoa(*benchmarkCustomers) + ` + 1 AS c FROM customers
		WHERE id BETWEEN ? AND ?)`)
}

// insertInBatches runs a statement for ranges of IDs, because SQLite holds a statement's journal in memory. It
// enlarges the page cache meanwhile.
func (f *fixture) insertInBatches(statement string) {
	const batch = 2000
	storetest.Update(f.t, f.db, func(tx *store.Tx) error {
		f.must(tx.Exec(`PRAGMA cache_size = -180000`))
		for first := 1; first <= *benchmarkCustomers; first += batch {
			f.must(tx.Exec(statement, first, first+batch-1))
		}
		return tx.Exec(`PRAGMA cache_size = -16384`)
	})
}

func BenchmarkLargeDesk(b *testing.B) {
	f := newLargeDesk(b)
	everyone := f.create(authz.Finance, consent.Marketing, "finance.status is active")
	leaseEnding := f.create(authz.Marketing, consent.Marketing, "finance.product contains leas", "finance.ends in_next 90")
	for _, segment := range []struct {
		name string
		id   int64
	}{
		{"service_due", f.create(AllFunctions, consent.ServiceCare, "vehicle.due due_within 30")},
		{"low_satisfaction", f.create(authz.Intelligence, consent.Research,
			"survey.score at_most 3", "survey.date in_last 90")},
		{"lease_ending", leaseEnding},
		{"two_kinds", f.create(AllFunctions, consent.Marketing, "finance.ends in_next 90", "survey.score at_most 3")},
		{"everyone", everyone},
		{"everyone_handed_over", f.create(authz.Marketing, consent.Marketing, "finance.product contains l")},
	} {
		measure(b, "count/"+segment.name, func() (int64, error) { return f.Count(b.Context(), admin, segment.id) })
	}
	measure(b, "page", func() (int64, error) {
		page, err := f.Members(b.Context(), admin, leaseEnding, "")
		return int64(len(page.Items)), err
	})
	campaign := f.start(leaseEnding, 10)
	measure(b, "outcomes", func() (int64, error) {
		results, err := f.Measure(b.Context(), admin, campaign)
		return results.Members.Contacted + results.Members.Control, err
	})
	measure(b, "export", func() (rows int64, err error) {
		write, err := f.Export(b.Context(), admin, everyone)
		if err != nil {
			return 0, err
		}
		err = write(writerFunc(func(data []byte) { rows += int64(bytes.Count(data, []byte("\n"))) }))
		return rows - 1, err
	})
}

// measure also reports processor time, which depends less on the machine's load, and the peak resident memory of the
// whole process.
func measure(b *testing.B, name string, run func() (members int64, err error)) {
	b.Run(name, func(b *testing.B) {
		if err := os.WriteFile("/proc/self/clear_refs", []byte("5"), 0); err != nil { // resets the peak
			b.Fatal(err)
		}
		began := processorTime()
		for b.Loop() {
			members, err := run()
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(members), "members")
		}
		b.ReportMetric((processorTime()-began).Seconds()/float64(b.N), "cpu-s/op")
		status, err := os.ReadFile("/proc/self/status")
		if err != nil {
			b.Fatal(err)
		}
		kilobytes, _ := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]))
		b.ReportMetric(float64(kilobytes)/1000, "peak-MB")
	})
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
