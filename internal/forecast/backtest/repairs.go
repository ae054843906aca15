package backtest

import (
	"maps"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/forecast"
)

var errTooThin = fault.New("import_empty", "", "the file has too little data to test any forecast")

// KindScore is the accuracy for one kind of repair.
type KindScore struct {
	Kind             string  `json:"kind"`
	Forecasts        int     `json:"forecasts"`
	BaseRate         float64 `json:"base_rate"`
	AUC              float64 `json:"auc"`
	BrierSkill       float64 `json:"brier_skill"`
	CalibrationError float64 `json:"calibration_error"`
}

// RepairScore is the accuracy of repair forecasts.
type RepairScore struct {
	Kinds            []KindScore `json:"kinds"`
	Unscored         []string    `json:"unscored_kinds"` // kinds that are too rare, or whose outcome never varies
	Withheld         int         `json:"withheld"`       // vehicles without a forecast, summed over the dates
	MeanAUC          float64     `json:"mean_auc"`
	MeanBrierSkill   float64     `json:"mean_brier_skill"`
	CalibrationError float64     `json:"calibration_error"` // calculated over all kinds together
}

// halfYears lists every 1 January and 1 July in a period, including its ends.
func halfYears(from, to time.Time) (dates []time.Time) {
	for at := time.Date(from.Year(), 1, 1, 0, 0, 0, 0, time.UTC); !at.After(to); at = at.AddDate(0, 6, 0) {
		if !at.Before(from) {
			dates = append(dates, at)
		}
	}
	return dates
}

// Repairs scores repair forecasts from the given date onwards. It stops when the forecast period would extend beyond
// the end of the data.
func Repairs(vehicles map[string][]forecast.Event, kinds []string, from time.Time) (RepairScore, error) {
	var histories [][]forecast.Event
	var end time.Time
	for _, name := range slices.Sorted(maps.Keys(vehicles)) {
		events := vehicles[name]
		histories = append(histories, events)
		if last := events[len(events)-1].At; last.After(end) {
			end = last
		}
	}
	score, trials := RepairScore{Unscored: []string{}}, map[string][]trial{}
	for _, date := range halfYears(from, end.Add(-forecast.Horizon)) {
		score.Withheld += addTrials(trials, histories, date)
	}
	var pooled []trial
	for _, kind := range kinds {
		of := trials[kind]
		if len(of) == 0 || baseRate(of) == 0 || baseRate(of) == 1 {
			score.Unscored = append(score.Unscored, kind)
			continue
		}
		pooled = append(pooled, of...)
		score.Kinds = append(score.Kinds, KindScore{
			Kind: kind, Forecasts: len(of), BaseRate: baseRate(of),
			AUC: auc(of), BrierSkill: brierSkill(of), CalibrationError: calibrationError(of),
		})
	}
	if len(pooled) == 0 {
		return RepairScore{}, errTooThin
	}
	for _, k := range score.Kinds {
		score.MeanAUC += k.AUC / float64(len(score.Kinds))
		score.MeanBrierSkill += k.BrierSkill / float64(len(score.Kinds))
	}
	score.CalibrationError = calibrationError(pooled)
	return score, nil
}

// addTrials makes the forecasts for one date. The model receives only the events before that date.
func addTrials(trials map[string][]trial, histories [][]forecast.Event, date time.Time) (withheld int) {
	var fleet []forecast.Experience
	var futures [][]forecast.Event
	byTime := func(e forecast.Event, at time.Time) int { return e.At.Compare(at) }
	for _, events := range histories {
		start, _ := slices.BinarySearchFunc(events, date, byTime)
		end, _ := slices.BinarySearchFunc(events, date.Add(forecast.Horizon), byTime)
		if experience, ok := forecast.Observe(events[:start], date); ok {
			fleet, futures = append(fleet, experience), append(futures, events[start:end])
		} else if start > 0 {
			withheld++
		}
	}
	for kind, rate := range forecast.FitRepairRates(fleet) {
		for i, experience := range fleet {
			t := trial{chance: rate.Chance(experience)}
			if slices.ContainsFunc(futures[i], func(e forecast.Event) bool { return e.Kind == kind }) {
				t.outcome = 1
			}
			trials[kind] = append(trials[kind], t)
		}
	}
	return withheld
}
