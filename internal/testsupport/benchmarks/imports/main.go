//go:build linux

// Command imports compares the speed of `milepost record import` with that of a previous release.
//
// Each binary imports the same file into a new log on one node, which runs the same binary. One node is the least
// favourable case for the importer, because the importer then does the largest share of the work.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const readingsPerVehicle = 10

func main() {
	baseline := flag.String("baseline", "", "absolute `path` of a released milepost binary")
	current := flag.String("current", "", "absolute `path` of the milepost binary to measure")
	rows := flag.Int("rows", 100_000, "number of rows in the file")
	pairs := flag.Int("pairs", 3, "number of imports by each binary")
	flag.Parse()
	if *baseline == "" || *current == "" || *rows < readingsPerVehicle || *pairs < 1 {
		flag.Usage()
		os.Exit(2)
	}
	if err := compare(context.Background(), *baseline, *current, *rows, *pairs); err != nil {
		log.Fatal(err)
	}
}

// compare alternates between the binaries, so that a change in the machine's speed affects both.
func compare(ctx context.Context, baseline, current string, rows, pairs int) (err error) {
	dir, err := os.MkdirTemp("", "milepost-imports-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	file := filepath.Join(dir, "readings.csv")
	if err := writeReadings(file, rows); err != nil {
		return err
	}
	var ratios []float64
	for range pairs {
		var elapsed [2]time.Duration
		for i, binary := range []string{baseline, current} {
			cost, err := measure(ctx, binary, filepath.Join(dir, "log"), file, rows)
			if err != nil {
				return fmt.Errorf("%s: %w", binary, err)
			}
			elapsed[i] = cost.elapsed
			fmt.Printf("%-18s %6.0f rows/s, %3.0f µs of CPU per row, %3d MB\n", filepath.Base(binary),
				float64(rows)/cost.elapsed.Seconds(), float64(cost.cpu.Microseconds())/float64(rows), cost.peakBytes/1e6)
		}
		ratios = append(ratios, elapsed[0].Seconds()/elapsed[1].Seconds())
	}
	slices.Sort(ratios)
	fmt.Printf("%d rows: %.2f times the baseline's speed (median of %d pairs)\n", rows, ratios[pairs/2], pairs)
	return nil
}

// writeReadings writes a table of readings in date order, so that the rows of each vehicle are far apart.
func writeReadings(path string, rows int) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f) // Flush reports a failed write
	fmt.Fprintln(w, "vin,date,km")
	vehicles := rows / readingsPerVehicle
	for row := range rows {
		vehicle, visit := row%vehicles, row/vehicles
		day := time.Date(2015+visit, time.January, 2+vehicle*300/vehicles, 0, 0, 0, 0, time.UTC)
		fmt.Fprintf(w, "VF1BENCHMK%07d,%s,%d\n", vehicle, day.Format(time.DateOnly), 5000+visit*15_000+row%997)
	}
	return errors.Join(w.Flush(), f.Close())
}
