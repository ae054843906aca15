//go:build linux

package orders

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

const largeCatalogue = 500_000

func largeNumber(n int) string { return fmt.Sprintf("77 %08d-R", int64(n)*48_271%99_999_989) }

// largeFile returns a catalogue whose part numbers are in no order.
func largeFile(markup int) []byte {
	systems := strings.Fields("Brake Clutch Engine Exhaust Fuel Steering Door Cooling Gearbox Wiper Seat")
	kinds := strings.Fields("pad disc hose pump sensor gasket bracket seal cable bearing valve cover bolt")
	file := append(make([]byte, 0, 48<<20), "number,name,price,fits,group\n"...)
	for n := range largeCatalogue {
		file = fmt.Appendf(file, "%s,%s %s %s M%d,%d.%02d,Make Model%d:%d-%d|Make Van%d,G%d\n", largeNumber(n),
			systems[n%len(systems)], kinds[n%len(kinds)], []string{"left", "right"}[n%2], n%5003, n%900+markup, n%100,
			n%97, 2005+n%15, 2011+n%15, n%31, n%20)
	}
	return file
}

// usage returns the process's CPU time and peak resident memory in MB.
func usage() (time.Duration, float64) {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), float64(u.Maxrss) * 1024 / 1e6
}

// BenchmarkLargeCatalogue imports 500,000 parts while a client orders, and then searches them. Use -benchtime=1x.
// Further iterations of the import change every price.
func BenchmarkLargeCatalogue(b *testing.B) {
	f := newFixture(b)
	b.Run("import", func(b *testing.B) {
		for markup := 1; b.Loop(); markup++ {
			benchmarkImport(b, f, largeFile(markup))
		}
	})
	booking := Booking{Kind: parts.Received}
	for n := range StockLayout.MaxRows {
		booking.Items = append(booking.Items, BookedItem{Warehouse: "Local", Number: largeNumber(n * 49), Quantity: 3})
	}
	f.must(f.Book(f.ctx, supplier, "stock", booking))
	model := parts.Model{Make: "Make", Name: "Model7", Year: 2015}
	for name, q := range map[string]parts.Query{
		"all":       {},
		"number":    {Text: largeNumber(123_456)},
		"prefix":    {Text: "77"},
		"name":      {Text: "brake pad left"},
		"disjoint":  {Text: "left right"},
		"model":     {Model: model},
		"available": {Available: true},
		"combined":  {Text: "brake left", Model: model, Available: true},
	} {
		b.Run(name, func(b *testing.B) {
			start, _ := usage()
			for b.Loop() {
				found, err := f.catalogue.Search(f.ctx, buyer, q)
				if err != nil || (len(found.Items) == 0) != (name == "disjoint") {
					b.Fatalf("found %d parts: %v", len(found.Items), err)
				}
			}
			end, _ := usage()
			b.ReportMetric((end-start).Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
}

func benchmarkImport(b *testing.B, f fixture, file []byte) {
	start, _ := usage()
	done := make(chan error, 1)
	go func() {
		_, err := f.catalogue.Import(f.ctx, supplier, parts.Options{Mode: parts.Update}, file)
		done <- err
	}()
	var waits []time.Duration
	for tick := time.Tick(100 * time.Millisecond); len(done) == 0; <-tick {
		began := time.Now()
		if err := f.try(buyer, draftOf("oil1", 1)); err != nil {
			b.Fatal(err)
		}
		waits = append(waits, time.Since(began))
	}
	if err := <-done; err != nil {
		b.Fatal(err)
	}
	end, peak := usage()
	b.ReportMetric((end - start).Seconds(), "cpu-s")
	b.ReportMetric(peak, "peak-MB")
	b.ReportMetric(float64(len(waits)), "orders")
	b.ReportMetric(float64(slices.Max(waits).Milliseconds()), "slowest-order-ms")
}
