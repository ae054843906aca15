package bench

import (
	"flag"
	"testing"
)

var growthRecords = flag.Int("growth.records", 10_000_000, "size of the larger log in BenchmarkTenfoldGrowth")

// BenchmarkTenfoldGrowth compares the cost of appending to two logs, one of which has ten times the records and
// vehicles of the other. The logs take turns, so that a change in the machine's speed affects both.
func BenchmarkTenfoldGrowth(b *testing.B) {
	const recordsPerVehicle, turns = 10, 20
	ctx := b.Context()
	measured := min(2*measuredRecords, *growthRecords/20)
	logs := map[string]*growing{}
	for name, size := range map[string]int{"small": *growthRecords / 10, "large": *growthRecords} {
		g, err := newGrowing(ctx, b.TempDir(), size)
		if err != nil {
			b.Fatal(err)
		}
		defer g.cluster.Stop()
		g.generator.vehicles = size / recordsPerVehicle
		if _, err := g.fill(ctx, size-measured/2); err != nil {
			b.Fatal(err)
		}
		logs[name] = g
	}
	costs := map[string]cost{}
	for range turns {
		for name, g := range logs {
			c, err := g.fill(ctx, g.records+measured/turns)
			if err != nil {
				b.Fatal(err)
			}
			costs[name] = costs[name].plus(c)
		}
	}
	small, large := costs["small"].each(0), costs["large"].each(0)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(small.Wall, "small-µs/record")
	b.ReportMetric(large.Wall, "large-µs/record")
	b.ReportMetric(large.Wall/small.Wall, "elapsed-ratio")
	b.ReportMetric(large.CPU/small.CPU, "cpu-ratio")
	b.ReportMetric(heapAndStacks()/1e6, "heap-MB")
}
