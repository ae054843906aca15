package handovers

import (
	"bytes"
	"flag"
	"strconv"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
)

var exportSize = flag.Int("customers", 2*batchSize+1, "number of customers in TestExportIsStreamed")

// measuringWriter counts lines, and notes the largest write.
type measuringWriter struct{ lines, escaped, largest int }

func (w *measuringWriter) Write(data []byte) (int, error) {
	w.lines += bytes.Count(data, []byte("\n"))
	w.escaped += bytes.Count(data, []byte("'"))
	w.largest = max(w.largest, len(data))
	return len(data), nil
}

func TestExportIsStreamed(t *testing.T) {
	f := newFixture(t)
	if _, err := f.Export(t.Context(), admin, f.deliver(surveys)); err == nil {
		t.Error("a delivery to the inbox can be downloaded")
	}
	f.addCustomers(*exportSize, consent.ServiceCare)
	f.addFacts("survey")
	f.exec(`UPDATE customers SET name = '=1+1' WHERE id = 1`)
	f.wantColumn(f.deliver("intelligence-marketing"), "customers", strconv.Itoa(*exportSize))
	f.must(f.edit(surveys, func(flow *Flow) { flow.Method = File }))
	began := time.Now()
	delivery := f.deliver(surveys)
	t.Log("delivery:", time.Since(began))
	write, err := f.Export(t.Context(), admin, delivery)
	f.must(err)
	f.decide(2, consent.ServiceCare, false, consent.Channels...)

	began = time.Now()
	var out measuringWriter
	f.must(write(&out))
	t.Log("export:", time.Since(began))
	// The header replaces the customer who withdrew.
	if out.lines != *exportSize || out.escaped != 1 || out.largest > 64<<10 {
		t.Errorf("exported %+v for %d customers", out, *exportSize)
	}
}

// BenchmarkExportMillion inserts the delivery's rows directly, to avoid creating a million receipts.
func BenchmarkExportMillion(b *testing.B) {
	const customers = 1_000_000
	f := newFixture(b)
	f.must(f.edit(surveys, func(flow *Flow) { flow.Method = File }))
	delivery := f.deliver(surveys)
	f.addCustomers(customers, consent.ServiceCare)
	f.addFacts("survey")
	f.exec(`INSERT INTO delivery_rows (delivery, series, fact, released) SELECT ?, x'00', id, 1 FROM facts ORDER BY id`,
		delivery)
	write, err := f.Export(b.Context(), admin, delivery)
	f.must(err)
	for b.Loop() {
		var out measuringWriter
		if f.must(write(&out)); out.lines != customers+1 {
			b.Fatalf("exported %d lines", out.lines)
		}
	}
}
