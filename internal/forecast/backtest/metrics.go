package backtest

import (
	"cmp"
	"math"
	"slices"
)

// trial is a forecast probability and its outcome, which is 0 or 1.
type trial struct {
	chance, outcome float64
}

func baseRate(trials []trial) (rate float64) {
	for _, t := range trials {
		rate += t.outcome
	}
	return rate / float64(len(trials))
}

// auc returns the probability that a positive trial has a higher forecast than a negative one. Ties count as half.
func auc(trials []trial) float64 {
	sorted := slices.SortedFunc(slices.Values(trials), func(a, b trial) int { return cmp.Compare(a.chance, b.chance) })
	var wins, positives, negatives float64
	for len(sorted) > 0 {
		var tiedPositives, tiedNegatives float64
		for chance := sorted[0].chance; len(sorted) > 0 && sorted[0].chance == chance; sorted = sorted[1:] {
			tiedPositives += sorted[0].outcome
			tiedNegatives += 1 - sorted[0].outcome
		}
		wins += tiedPositives * (negatives + tiedNegatives/2)
		positives, negatives = positives+tiedPositives, negatives+tiedNegatives
	}
	return wins / (positives * negatives)
}

// brierSkill returns the relative reduction in squared error, compared with always forecasting the observed base
// rate.
func brierSkill(trials []trial) float64 {
	var squares float64
	for _, t := range trials {
		squares += (t.chance - t.outcome) * (t.chance - t.outcome)
	}
	rate := baseRate(trials)
	return 1 - squares/float64(len(trials))/(rate*(1-rate))
}

// calibrationError groups the trials by forecast probability into ten bins of equal width. It returns the mean gap
// between the forecast and the observed frequency, weighting each bin by its number of trials.
func calibrationError(trials []trial) (mean float64) {
	var gaps [10]float64
	for _, t := range trials {
		gaps[min(9, int(t.chance*10))] += t.chance - t.outcome
	}
	for _, gap := range gaps {
		mean += math.Abs(gap) / float64(len(trials))
	}
	return mean
}

func median(values []float64) float64 {
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}
