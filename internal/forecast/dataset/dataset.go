package dataset

import (
	"io"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// Unit is the length of a distance unit in kilometres.
type Unit float64

// The distance units.
const (
	Kilometres Unit = 1
	Miles      Unit = Unit(scalar.Mile) / scalar.Kilometre
)

// Prices reads the columns make, model, year, price and mileage, and optionally fuelType, transmission and engineSize.
// A price may name the given currency.
func Prices(in io.Reader, unit Unit, currency string) (listings []forecast.Listing, err error) {
	optional := []string{"fueltype", "transmission", "enginesize"}
	err = eachRow(in, []string{"make", "model", "year", "price", "mileage"}, optional, func(r *row) {
		listing := forecast.Listing{
			Model: forecast.ModelKey(r.text("make"), r.text("model")),
			Price: r.price("price", currency),
			Specification: forecast.Specification{
				Year:    r.number("year", 1886, 2100),
				KM:      r.kilometres("mileage", unit),
				Fuel:    strings.ToLower(r.optional("fueltype")),
				Gearbox: strings.ToLower(r.optional("transmission")),
			},
		}
		if r.optional("enginesize") != "" {
			listing.Litres = r.number("enginesize", 0, 30)
		}
		listings = append(listings, listing)
	})
	return listings, err
}

// Odometers reads the columns bus, month and odometer_mi. It returns each vehicle's readings in chronological order.
func Odometers(in io.Reader) (map[string][]forecast.Reading, error) {
	vehicles := map[string][]forecast.Reading{}
	err := eachRow(in, []string{"bus", "month", "odometer_mi"}, nil, func(r *row) {
		reading := forecast.Reading{At: r.date("month"), KM: r.kilometres("odometer_mi", Miles)}
		vehicles[r.text("bus")] = append(vehicles[r.text("bus")], reading)
	})
	for _, readings := range vehicles {
		slices.SortStableFunc(readings, func(a, b forecast.Reading) int { return a.At.Compare(b.At) })
	}
	return vehicles, err
}

// Kind is a category of repair. A job type belongs to it if the job type's description contains any of the phrases.
type Kind struct {
	Name    string
	Phrases []string // compared as whole words, ignoring case
}

// DefaultKinds lists categories that match the repair descriptions used by common fleet management systems.
var DefaultKinds = []Kind{
	{"tyres", []string{"tyre", "tyres", "tire", "tires"}},
	{"wear", []string{"wear"}},
	{"road call", []string{"road call"}},
	{"damage", []string{"damage"}},
	{"accident", []string{"accident"}},
}

func (k Kind) matches(description string) bool {
	words := func(text string) string { return " " + strings.Join(table.Words(text), " ") + " " }
	return slices.ContainsFunc(k.Phrases, func(phrase string) bool {
		return strings.Contains(words(description), words(phrase))
	})
}

// JobTypes reads the columns job_type_id, job_type and repair_reason_desc. It maps each ID to the first matching kind,
// or to "" if none matches or job_type is not REPAIR.
func JobTypes(in io.Reader, kinds []Kind) (map[string]string, error) {
	jobTypes := map[string]string{}
	err := eachRow(in, []string{"job_type_id", "job_type", "repair_reason_desc"}, nil, func(r *row) {
		id, description := r.text("job_type_id"), r.optional("repair_reason_desc")
		jobTypes[id] = ""
		index := slices.IndexFunc(kinds, func(k Kind) bool { return k.matches(description) })
		if index >= 0 && strings.EqualFold(r.text("job_type"), "repair") {
			jobTypes[id] = kinds[index].Name
		}
	})
	return jobTypes, err
}

// WorkOrders reads the columns asset_id, open_date and job_type_id. It returns each vehicle's events in chronological
// order.
func WorkOrders(in io.Reader, jobTypes map[string]string) (map[string][]forecast.Event, error) {
	vehicles := map[string][]forecast.Event{}
	err := eachRow(in, []string{"asset_id", "open_date", "job_type_id"}, nil, func(r *row) {
		kind, known := jobTypes[r.text("job_type_id")]
		if !known {
			r.reject("job_type_id", "an ID from the file of job types")
		}
		asset := r.text("asset_id")
		vehicles[asset] = append(vehicles[asset], forecast.Event{At: r.date("open_date"), Kind: kind})
	})
	for _, events := range vehicles {
		slices.SortStableFunc(events, func(a, b forecast.Event) int { return a.At.Compare(b.At) })
	}
	return vehicles, err
}
