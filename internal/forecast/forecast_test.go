package forecast

import (
	"math"
	"slices"
	"testing"
	"time"
)

var today = time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)

func daysAgo(n int) time.Time { return today.AddDate(0, 0, -n) }

func TestPaceUsesOnlyTheLastYear(t *testing.T) {
	readings := []Reading{{daysAgo(900), 0}, {daysAgo(365), 10_000}, {today, 46_500}, {daysAgo(-1), 900_000}}
	pace, ok := MeasurePace(readings, today)
	if !ok || pace.PerYear() != 36_500 || math.Round(pace.DistanceAt(daysAgo(-10)).Likely) != 47_500 {
		t.Fatalf("pace = %+v, want 100 km a day", pace)
	}
	dates, ok := pace.Reaches(56_500)
	if !ok || !dates.Likely.Round(day).Equal(daysAgo(-100)) || !dates.Low.Before(dates.Likely) ||
		!dates.High.After(dates.Likely) {
		t.Errorf("dates = %v, want a range around 100 days from now", dates)
	}
	for _, km := range []float64{46_500, 1e9} {
		if _, ok := pace.Reaches(km); ok {
			t.Errorf("a date was estimated for %v km", km)
		}
	}
}

func TestPaceIsWithheld(t *testing.T) {
	for name, readings := range map[string][]Reading{
		"none":       nil,
		"one":        {{today, 5}},
		"short span": {{daysAgo(59), 0}, {today, 5000}},
		"stale":      {{daysAgo(1200), 0}, {daysAgo(731), 5000}},
		"decrease":   {{daysAgo(365), 9000}, {today, 5000}},
	} {
		if _, ok := MeasurePace(readings, today); ok {
			t.Errorf("%s: a pace was measured", name)
		}
	}
}

func withRepairs(ages ...int) Experience {
	events := []Event{{At: daysAgo(1500)}}
	for _, age := range ages {
		events = append(events, Event{At: daysAgo(age), Kind: "brakes"})
	}
	experience, _ := Observe(append(events, Event{At: today}, Event{At: daysAgo(-1), Kind: "brakes"}), today)
	return experience
}

func TestRepairChanceRisesWithRecentRepairs(t *testing.T) {
	ranked := []Experience{withRepairs(), withRepairs(1400), withRepairs(40), withRepairs(300, 200, 100, 40)}
	rate, previous := FitRepairRates(slices.Repeat(ranked, 5))["brakes"], 0.0
	for i, experience := range ranked {
		chance := rate.Chance(experience)
		if !(chance > previous && chance < 1) {
			t.Errorf("vehicle %d: chance = %v, want more than %v", i, chance, previous)
		}
		previous = chance
	}
	if n := withRepairs(50, 45, 40).Repairs("brakes"); n != 1 {
		t.Errorf("three visits in ten days count as %d repairs, want 1", n)
	}
}

func TestRepairChanceIsWithheld(t *testing.T) {
	for _, age := range []int{364, 541} {
		if _, ok := Observe([]Event{{At: daysAgo(age)}}, today); ok {
			t.Errorf("one record from %d days ago was enough", age)
		}
	}
	small := slices.Repeat([]Experience{withRepairs(40)}, 19)
	rare := slices.Repeat([]Experience{withRepairs(40), withRepairs(), withRepairs()}, 9)
	if len(FitRepairRates(small))+len(FitRepairRates(rare)) > 0 {
		t.Error("a rate was fitted to 19 vehicles or to 9 repairs")
	}
}

func TestPricesRecoverAKnownDepreciation(t *testing.T) {
	truth := func(s Specification) float64 { return 30_000 * math.Exp(-0.1*(2025-s.Year)-s.KM/400_000) }
	var listings []Listing
	for i := range 70 {
		s := Specification{Year: float64(2025 - i%7), KM: float64(i % 10 * 15_000), Fuel: "petrol"}
		listings = append(listings, Listing{Model: ModelKey("VW", "T-Roc"), Specification: s, Price: truth(s)})
	}
	model := FitPrices(listings)[ModelKey("Volkswagen", "t roc")]
	car := Specification{Year: 2020.5, KM: 40_000, Fuel: "petrol", Litres: 1.5, Gearbox: "manual"}
	if price, ok := model.Value(car); !ok || math.Abs(price.Likely/truth(car)-1) > 0.005 {
		t.Errorf("value = %v, want %v", price, truth(car))
	}
	for _, unlike := range []Specification{{Year: 2010}, {Year: 2022, KM: 300_000}, {Year: 2022, Fuel: "electric"}} {
		if _, ok := model.Value(unlike); ok {
			t.Errorf("%+v was valued without comparable listings", unlike)
		}
	}
	if len(FitPrices(listings[:19])) > 0 {
		t.Error("a model was fitted to 19 listings")
	}
}
