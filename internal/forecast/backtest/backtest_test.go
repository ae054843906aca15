package backtest

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
)

var start = time.Date(2016, 1, 1, 0, 0, 0, 0, time.UTC)

func publicData(t *testing.T, name string) *os.File {
	t.Helper()
	file, err := os.Open(filepath.Join("../../../../shared/data", name))
	if err != nil {
		t.Skipf("the public data set is not available: %v", err)
	}
	t.Cleanup(func() { file.Close() })
	return file
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestCincinnatiRepairs(t *testing.T) {
	jobTypes, err := dataset.JobTypes(publicData(t, "cincinnati_job_types.csv"), dataset.DefaultKinds)
	check(t, err)
	vehicles, err := dataset.WorkOrders(publicData(t, "cincinnati_work_orders_250_assets.csv"), jobTypes)
	check(t, err)
	score, err := Repairs(vehicles, []string{"wear", "road call", "damage", "accident", "tyres"}, start)
	check(t, err)
	t.Logf("%+v", score)
	if score.MeanAUC < 0.68 || score.MeanBrierSkill < 0.09 || score.CalibrationError > 0.03 {
		t.Error("want an AUC of at least 0.68, a skill of at least 0.09 and a calibration error of at most 0.03")
	}
	if !slices.Equal(score.Unscored, []string{"tyres"}) {
		t.Errorf("unscored kinds = %q, want only tyres, for which the city has no job type", score.Unscored)
	}
}

func TestMadisonDistance(t *testing.T) {
	vehicles, err := dataset.Odometers(publicData(t, "portal/madison_bus_odometers.csv"))
	check(t, err)
	for _, months := range []int{6, 12} {
		score, err := Distance(vehicles, months)
		check(t, err)
		t.Logf("%d months: %+v", months, score)
		if score.MedianError > 0.19 || score.Coverage < 0.75 {
			t.Error("want a median error of at most 19% and a coverage of at least 75%")
		}
	}
}

func TestUKPrices(t *testing.T) {
	listings, err := dataset.Prices(publicData(t, "portal/uk_used_cars_2020_asking_gbp.csv"), dataset.Miles, "")
	check(t, err)
	for seed := uint64(1); seed <= 3; seed++ {
		score, err := Prices(listings, seed)
		check(t, err)
		t.Logf("seed %d: %+v", seed, score)
		for _, s := range []RangeScore{score.AllColumns, score.LogOnly} {
			if s.MedianError > 0.09 || s.Coverage < 0.75 || s.Coverage > 0.85 {
				t.Error("want a median error of at most 9% and a coverage of 75 to 85%")
			}
		}
	}
}

func TestMetricsMatchHandCalculation(t *testing.T) {
	trials := []trial{{0.1, 0}, {0.4, 0}, {0.4, 1}, {0.8, 1}}
	for name, pair := range map[string][2]float64{
		"AUC":         {auc(trials), 3.5 / 4},
		"skill":       {brierSkill(trials), 1 - (0.01+0.16+0.36+0.04)/4/0.25},
		"calibration": {calibrationError(trials), (0.1 + 0.2 + 0.2) / 4},
		"median":      {median([]float64{9, 1, 2, 4}), 3},
	} {
		if math.Abs(pair[0]-pair[1]) > 1e-12 {
			t.Errorf("%s = %v, want %v", name, pair[0], pair[1])
		}
	}
}

// The vehicles have identical pasts, so any ability to rank them would have to come from later data.
func TestRepairsUseNoLaterData(t *testing.T) {
	vehicles := map[string][]forecast.Event{}
	for i := range 40 {
		events := []forecast.Event{{At: start.AddDate(-2, 0, 0)}, {At: start.AddDate(0, -3, 0), Kind: "wear"}}
		if i%2 == 0 {
			events = append(events, forecast.Event{At: start, Kind: "wear"}, forecast.Event{At: start.AddDate(0, 7, 0)})
		}
		vehicles[fmt.Sprint(i)] = events
	}
	score, err := Repairs(vehicles, []string{"wear"}, start)
	check(t, err)
	if wear := score.Kinds[0]; wear.AUC != 0.5 || wear.Forecasts != 40 || wear.BaseRate != 0.5 {
		t.Errorf("score = %+v, want 40 forecasts that are no better than chance", wear)
	}
}

func TestThinFilesAreNotScored(t *testing.T) {
	_, repairs := Repairs(map[string][]forecast.Event{"1": {{At: start}}}, []string{"wear"}, start)
	_, distance := Distance(map[string][]forecast.Reading{"1": {{At: start}}}, 6)
	_, prices := Prices(make([]forecast.Listing, 10), 1)
	for _, err := range []error{repairs, distance, prices} {
		if fault.Code(err) != "import_empty" {
			t.Errorf("error = %v, want import_empty", err)
		}
	}
}
