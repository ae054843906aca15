package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer"
)

// buses reads the monthly odometer readings of Madison's buses, dated the first of each month.
func buses(dir string) (all []series, err error) {
	f, err := os.Open(filepath.Join(dir, "portal", "madison_bus_odometers.csv"))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	reader := csv.NewReader(f)
	reader.FieldsPerRecord = 4
	rows, err := reader.ReadAll()
	if err != nil {
		return nil, err
	}
	for _, row := range rows[min(1, len(rows)):] {
		day, dayErr := time.Parse("2006-01", row[2])
		value, valueErr := strconv.ParseInt(row[3], 10, 64)
		if err := errors.Join(dayErr, valueErr); err != nil {
			return nil, fmt.Errorf("bus %s: %w", row[0], err)
		}
		if len(all) == 0 || all[len(all)-1].name != row[0] {
			all = append(all, series{name: row[0], unit: "SMI"})
		}
		bus := &all[len(all)-1]
		bus.readings = append(bus.readings, reading{day, value})
	}
	return all, nil
}

// attribution supplies the authors and log times that the real series lack.
type attribution struct {
	authors []string // assigned to the readings in rotation
	prompt  bool     // if true, each reading is logged on its own day; if false, all are logged on the last day
}

var (
	depotLive       = attribution{[]string{"garage"}, true}
	twoLive         = attribution{[]string{"garage", simulate.Inspector}, true}
	twoImported     = attribution{[]string{"garage", simulate.Inspector}, false}
	archiveImported = attribution{[]string{simulate.Inspector}, false}
)

// visit is a reading with its author and any further fields.
type visit struct {
	entered
	author string
	fields []jcs.Field
}

func (a attribution) visits(s series) (all []visit) {
	for i, r := range s.entered() {
		all = append(all, visit{entered: r, author: a.authors[i%len(a.authors)]})
	}
	return all
}

// history returns the history as of its last reading.
func (a attribution) history(visits []visit) *simulate.History {
	h := &simulate.History{Now: visits[len(visits)-1].day, Prompt: a.prompt}
	for _, v := range visits {
		h.Read(v.author, v.day, v.value, v.unit, v.fields...)
	}
	return h
}

func (a attribution) verdict(visits []visit) buyer.State {
	return a.history(visits).Answer(buyer.Question{}).State
}

// verdicts is one row of the confusion table.
type verdicts map[buyer.State]int

func (v verdicts) total() int { return v[buyer.Yes] + v[buyer.Careful] + v[buyer.No] }

func (a attribution) evaluate(all []series) verdicts {
	counts := verdicts{}
	for _, s := range all {
		counts[a.verdict(a.visits(s))]++
	}
	return counts
}

// annual reduces each series to about one reading a year, as a private car would have. It drops any series left with
// fewer than five readings.
func annual(all []series) (out []series) {
	for _, s := range all {
		reduced := series{name: s.name, unit: s.unit}
		for _, r := range s.readings {
			if n := len(reduced.readings); n == 0 || r.day.After(reduced.readings[n-1].day.AddDate(0, 0, 340)) {
				reduced.readings = append(reduced.readings, r)
			}
		}
		if len(reduced.readings) >= 5 {
			out = append(out, reduced)
		}
	}
	return out
}

// apply injects the pattern at one position of a series. It returns nil if the pattern does not fit there.
func (p pattern) apply(rng *rand.Rand, s series, at int) []visit {
	visits := p.inject(rng, twoImported.visits(s), at)
	if slices.ContainsFunc(visits, func(v visit) bool { return v.value < 2 }) {
		return nil
	}
	return visits
}

// evaluate injects the pattern at every position of every series.
func (p pattern) evaluate(all []series) verdicts {
	counts, rng := verdicts{}, rand.New(rand.NewPCG(1, 1))
	for _, s := range all {
		for at := range s.readings {
			if visits := p.apply(rng, s, at); visits != nil {
				counts[twoImported.verdict(visits)]++
			}
		}
	}
	return counts
}

// confusionTable prints the buyer's verdict on real series, unchanged and with each pattern injected.
func confusionTable(out io.Writer, dir string) error {
	cars, err := quoted()
	if err != nil {
		return err
	}
	mot := cars[1:] // skip the first series, which is the fuel log of a Toyota Tundra
	fleet, err := buses(dir)
	if errors.Is(err, fs.ErrNotExist) {
		fmt.Fprintf(out, "The Madison bus data is not in %s; only the MOT histories are used.\n", dir)
	} else if err != nil {
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	row := func(truth, name string, v verdicts) {
		if v.total() > 0 {
			fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\n", truth, name, v.total(), v[buyer.Yes], v[buyer.Careful], v[buyer.No])
		}
	}
	base := annual(slices.Concat(fleet, mot))
	fmt.Fprintln(w, "truth\tpattern\thistories\tYes\tCareful\tNo")
	row("honest", "buses, one depot logging at the time", depotLive.evaluate(fleet))
	row("honest", "buses, two members, imported", twoImported.evaluate(fleet))
	row("honest", "MOT histories, inspection body, imported", archiveImported.evaluate(mot))
	for _, s := range []sample{cleanSamples, yearlyMOT, singleErrors, severalErrors} {
		v, err := s.evaluate(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		row(s.truth, s.name, v)
	}
	row("honest", "annual series, the base of all rows below", twoImported.evaluate(base))
	for _, p := range patterns() {
		row(p.truth, p.name, p.evaluate(base))
	}
	fmt.Fprintln(w)
	if err := w.Flush(); err != nil {
		return err
	}
	return adversaryTable(out, base)
}
