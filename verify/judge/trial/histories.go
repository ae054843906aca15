package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer"
)

// sample selects real histories, with their own entry errors, from a file in the folder "histories".
type sample struct {
	truth, name string
	file        string
	labels      []string
}

var (
	cleanSamples = sample{"honest", "six fuel-card readings", "urbana_six_visits.csv", []string{"clean"}}
	yearlyMOT    = sample{"honest", "MOT histories as of each yearly test", "mot_cars_each_year.csv", []string{"honest"}}
	singleErrors = sample{innocent, "six fuel-card readings with one real error", "urbana_six_visits.csv",
		[]string{"one_error_first", "one_error_middle", "one_error_last"}}
	severalErrors = sample{innocent, "the same with several real errors", "urbana_six_visits.csv", []string{"several_errors"}}
)

// evaluate returns the verdicts after an inspection body has imported each history on the day of its last reading.
func (s sample) evaluate(dir string) (verdicts, error) {
	histories, err := s.read(dir)
	counts := verdicts{}
	for _, h := range histories {
		counts[h.Answer(buyer.Question{}).State]++
	}
	return counts, err
}

// read parses the columns vehicle, date, value, unit, first_use and label.
func (s sample) read(dir string) (all []*simulate.History, err error) {
	f, err := os.Open(filepath.Join(dir, "histories", s.file))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	reader := csv.NewReader(f)
	reader.FieldsPerRecord = 7
	rows, err := reader.ReadAll()
	if err != nil {
		return nil, err
	}
	var vehicle string
	for _, row := range rows {
		if !slices.Contains(s.labels, row[5]) {
			continue
		}
		day, dayErr := time.Parse(time.DateOnly, row[1])
		value, valueErr := strconv.ParseInt(row[2], 10, 64)
		if err := errors.Join(dayErr, valueErr); err != nil {
			return nil, fmt.Errorf("%s, vehicle %s: %w", s.file, row[0], err)
		}
		if row[0] != vehicle {
			vehicle, all = row[0], append(all, &simulate.History{})
			if row[4] != "" {
				all[len(all)-1].Add("maker", day, rectype.VehicleCreated, jcs.Make().With("first_registration", jcs.Text(row[4])))
			}
		}
		h := all[len(all)-1]
		h.Now = day
		h.Read(simulate.Inspector, day, value, map[string]string{"km": "KMT", "mi": "SMI"}[row[3]])
	}
	return all, nil
}
