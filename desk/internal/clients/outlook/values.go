package outlook

import (
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/buyer"
)

const (
	monthLayout = "2006-01"
	valueMonths = 12 // length of the value history and maximum age of a price file, in months

	// recentReading applies to vehicles whose daily distance is unknown. Their latest reading is used as the current
	// mileage if it is no older than this.
	recentReading = 60 * 24 * time.Hour
)

// Engine holds optional details that improve a valuation, and that the log does not record.
type Engine struct {
	Litres  float64
	Gearbox string // manual or automatic
}

// Value is the estimated market value at the end of a month. For the current month, it is the value today.
type Value struct {
	At       time.Time
	Price    forecast.Range[scalar.Amount]
	File     PriceFile
	Listings int // number of listings for the vehicle's model
}

// monthlyValues estimates a vehicle's value in each recent month, using only the data that existed in that month.
func monthlyValues(tx *store.Tx, facts *vehiclefacts.Facts, engine Engine) (values []Value, err error) {
	if facts.Verdict == buyer.No || facts.Marked || facts.Year == 0 {
		return nil, nil
	}
	at := tx.Now().UTC()
	for range valueMonths {
		value, ok, err := valueAt(tx, facts, engine, at)
		if err != nil {
			return nil, err
		}
		if ok {
			values = append(values, value)
		}
		at = startOfMonth(at).Add(-time.Second)
	}
	return values, nil
}

func startOfMonth(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), 1, 0, 0, 0, 0, time.UTC)
}

func valueAt(tx *store.Tx, facts *vehiclefacts.Facts, engine Engine, at time.Time) (v Value, ok bool, err error) {
	km, ok := distanceAt(facts, at)
	if !ok {
		return v, false, nil
	}
	var model forecast.PriceModel
	expired := startOfMonth(at).AddDate(0, -valueMonths, 0)
	err = tx.Get(`SELECT month, source, currency, fit FROM price_models JOIN price_files USING (month)
		WHERE model = ? AND month > ? AND month <= ? ORDER BY month DESC LIMIT 1`,
		forecast.ModelKey(facts.Make, facts.Model), expired.Format(monthLayout), at.Format(monthLayout)).
		Scan(&v.File.Month, &v.File.Source, &v.File.Currency, store.JSON(&model))
	if errors.Is(err, store.ErrNotFound) {
		return v, false, nil
	}
	if err != nil {
		return v, false, err
	}
	listed, err := time.Parse(monthLayout, v.File.Month)
	if err != nil {
		return v, false, err
	}
	price, ok := model.Value(forecast.Specification{
		Year: float64(facts.Year) - startOfMonth(at).Sub(listed).Hours()/24/365, KM: km,
		Fuel: strings.TrimPrefix(facts.Fuel, "plugin_"), Litres: engine.Litres, Gearbox: engine.Gearbox,
	})
	round := func(units float64) scalar.Amount { // to the nearest 50, to avoid false precision
		return scalar.Amount{Hundredths: int64(math.Round(units/50)) * 50_00, Currency: v.File.Currency}
	}
	v.At, v.Listings = at, model.Listings
	v.Price = forecast.Range[scalar.Amount]{Low: round(price.Low), Likely: round(price.Likely), High: round(price.High)}
	return v, ok, nil
}

func distanceAt(facts *vehiclefacts.Facts, at time.Time) (km float64, ok bool) {
	if pace, ok := facts.Pace(at); ok {
		return pace.DistanceAt(at).Likely, true
	}
	for _, reading := range slices.Backward(facts.Readings) {
		if !reading.At.After(at) {
			return reading.KM, at.Sub(reading.At) <= recentReading
		}
	}
	return 0, false
}
