package forecast

import (
	"cmp"
	"math"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

const (
	minListings = 20 // listings needed to value a vehicle model
	minPerFuel  = 3

	// A vehicle is valued only if it resembles the listed vehicles. These margins specify how far its year and
	// mileage may lie outside their range.
	yearMargin = 1.0
	kmMargin   = 20_000.0
)

// Specification describes a vehicle for valuation.
type Specification struct {
	// Year is the year of first registration. If the price file is n years old, subtract n, so that the vehicle is
	// compared with vehicles that had the same age at that time.
	Year float64
	KM   float64
	Fuel string // lower case, such as "diesel"; empty if unknown

	Litres  float64 // engine size; 0 if unknown or electric
	Gearbox string  // lower case, such as "manual"; empty if unknown
}

// Listing is one row of a price file.
type Listing struct {
	Model string // see ModelKey
	Specification
	Price float64
}

// makeAliases maps the abbreviations that price files use to the names on registration documents.
var makeAliases = map[string]string{"vw": "volkswagen", "merc": "mercedesbenz", "mercedes": "mercedesbenz"}

// PriceModel is a ridge regression of the logarithm of the price, for one vehicle model. The desk stores it as JSON.
type PriceModel struct {
	Listings int            `json:"listings"`
	MinYear  float64        `json:"min_year"`
	MaxYear  float64        `json:"max_year"`
	MaxKM    float64        `json:"max_km"`
	Fuels    map[string]int `json:"fuels"` // number of listings for each fuel type

	// Fits holds one regression for each level of detail. Several levels are needed because the log never records
	// engine size or gearbox, and may omit the fuel. An element is nil if its level has too few listings.
	Fits [levels]*regression `json:"fits"`
}

// The levels of detail of a specification. Each level includes the inputs of the previous level.
const (
	byAgeAndDistance = iota
	byFuel
	byEngineAndGearbox
	levels
)

func (s Specification) level() int {
	switch {
	case s.Fuel == "":
		return byAgeAndDistance
	case s.Litres == 0 || s.Gearbox == "":
		return byFuel
	}
	return byEngineAndGearbox
}

// ModelKey identifies a make and model regardless of case, accents, spaces and punctuation.
func ModelKey(brand, model string) string {
	fold := func(name string) string {
		return strings.Map(func(r rune) rune {
			if unicode.IsLetter(r) || unicode.IsDigit(r) {
				return unicode.ToLower(r)
			}
			return -1
		}, norm.NFD.String(name))
	}
	return cmp.Or(makeAliases[fold(brand)], fold(brand)) + "/" + fold(model)
}

// FitPrices builds a PriceModel for every vehicle model with at least 20 listings. The result is indexed by
// ModelKey.
func FitPrices(listings []Listing) map[string]*PriceModel {
	byModel := map[string][]Listing{}
	for _, l := range listings {
		byModel[l.Model] = append(byModel[l.Model], l)
	}
	models := map[string]*PriceModel{}
	for key, group := range byModel {
		if len(group) >= minListings {
			models[key] = fitModel(group)
		}
	}
	return models
}

func fitModel(listings []Listing) *PriceModel {
	m := &PriceModel{Listings: len(listings), MinYear: listings[0].Year, Fuels: map[string]int{}}
	for _, l := range listings {
		m.MinYear, m.MaxYear, m.MaxKM = min(m.MinYear, l.Year), max(m.MaxYear, l.Year), max(m.MaxKM, l.KM)
		m.Fuels[l.Fuel]++
	}
	for level := range levels {
		var rows [][]float64
		var targets []float64
		for _, l := range listings {
			if l.level() >= level {
				rows, targets = append(rows, m.features(l.Specification, level)), append(targets, math.Log(l.Price))
			}
		}
		if len(rows) >= minListings {
			m.Fits[level] = fitRidge(rows, targets)
		}
	}
	return m
}

// features returns the inputs of the regression, starting with the intercept. The other inputs are scaled to similar
// magnitudes, so that the same ridge penalty can be applied to all of them.
func (m *PriceModel) features(s Specification, level int) []float64 {
	row := []float64{1, (m.MaxYear - s.Year) / 2, s.KM / 50_000}
	if level >= byFuel {
		row = append(row, indicator(s.Fuel == "diesel"), indicator(s.Fuel == "hybrid"), indicator(s.Fuel == "electric"))
	}
	if level >= byEngineAndGearbox {
		row = append(row, s.Litres, indicator(s.Gearbox == "manual"))
	}
	return row
}

func indicator(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// Value estimates a price, with a range that should contain 80% of the prices of such vehicles. It returns false if
// the vehicle differs too much from the listings in age, distance or fuel. It always returns false for a nil model.
func (m *PriceModel) Value(s Specification) (price Range[float64], ok bool) {
	if m == nil || s.Year < m.MinYear-yearMargin || s.Year > m.MaxYear+yearMargin || s.KM > m.MaxKM+kmMargin {
		return price, false
	}
	level := s.level()
	for m.Fits[level] == nil {
		level--
	}
	if level >= byFuel && m.Fuels[s.Fuel] < minPerFuel {
		return price, false
	}
	fit := m.Fits[level]
	likely, spread := math.Exp(dot(fit.Weights, m.features(s, level))), math.Exp(fit.Spread)
	return Range[float64]{Low: likely / spread, Likely: likely, High: likely * spread}, true
}
