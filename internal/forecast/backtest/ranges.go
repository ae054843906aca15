package backtest

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/forecast"
)

// RangeScore is the accuracy of estimates that come with a range.
type RangeScore struct {
	Forecasts   int     `json:"forecasts"`
	Withheld    int     `json:"withheld"`
	MedianError float64 `json:"median_error"` // median absolute error, as a fraction of the actual value
	Coverage    float64 `json:"coverage"`     // fraction of actual values within the range
}

type rangeTally struct {
	errors            []float64
	covered, withheld int
}

// add scores an estimate. Its relative error is the absolute error divided by max(1, actual-base).
func (t *rangeTally) add(estimate forecast.Range[float64], actual, base float64) {
	t.errors = append(t.errors, math.Abs(estimate.Likely-actual)/max(1, actual-base))
	if estimate.Low <= actual && actual <= estimate.High {
		t.covered++
	}
}

func (t *rangeTally) score() (RangeScore, error) {
	if len(t.errors) == 0 {
		return RangeScore{}, errTooThin
	}
	return RangeScore{
		Forecasts: len(t.errors), Withheld: t.withheld,
		MedianError: median(t.errors), Coverage: float64(t.covered) / float64(len(t.errors)),
	}, nil
}

// Distance scores forecasts of the distance driven. Each forecast is compared with the first reading taken at least
// the given number of months later.
func Distance(vehicles map[string][]forecast.Reading, months int) (RangeScore, error) {
	var tally rangeTally
	byTime := func(r forecast.Reading, at time.Time) int { return r.At.Compare(at) }
	for _, readings := range vehicles {
		for _, date := range halfYears(readings[0].At, readings[len(readings)-1].At) {
			known, _ := slices.BinarySearchFunc(readings, date.Add(time.Second), byTime)
			target, _ := slices.BinarySearchFunc(readings, date.AddDate(0, months, 0), byTime)
			if target == len(readings) {
				break
			}
			if pace, ok := forecast.MeasurePace(readings[:known], date); ok {
				tally.add(pace.DistanceAt(readings[target].At), readings[target].KM, pace.To.KM)
			} else {
				tally.withheld++
			}
		}
	}
	return tally.score()
}

// PriceScore is the accuracy of valuations.
type PriceScore struct {
	AllColumns RangeScore `json:"all_columns"`
	LogOnly    RangeScore `json:"log_only"` // without engine size and gearbox, which the log does not record
}

// Prices trains the price models on a random 80% of the listings and tests them on the rest.
func Prices(listings []forecast.Listing, seed uint64) (score PriceScore, err error) {
	listings = slices.Clone(listings)
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(listings), func(i, j int) {
		listings[i], listings[j] = listings[j], listings[i]
	})
	heldOut, models := listings[:len(listings)/5], forecast.FitPrices(listings[len(listings)/5:])
	if score.AllColumns, err = scorePrices(models, heldOut); err != nil {
		return PriceScore{}, err
	}
	for i := range heldOut {
		heldOut[i].Litres, heldOut[i].Gearbox = 0, ""
	}
	score.LogOnly, err = scorePrices(models, heldOut)
	return score, err
}

func scorePrices(models map[string]*forecast.PriceModel, listings []forecast.Listing) (RangeScore, error) {
	var tally rangeTally
	for _, l := range listings {
		if price, ok := models[l.Model].Value(l.Specification); ok {
			tally.add(price, l.Price, 0)
		} else {
			tally.withheld++
		}
	}
	return tally.score()
}
