package fleets

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Report holds a fleet's current state and its totals for a period.
type Report struct {
	Filter
	Now       time.Time
	Priced    bool          // the user may see amounts
	DailyCost scalar.Amount // cost of downtime per vehicle and day, as set by the company; may be zero
	Choices   Choices

	Total                         Totals
	Models, Components, Workshops Groups
	Months                        map[Month]*Spending // only months with work

	Vehicles   []*Vehicle
	Work       []Work     // filled in only if Filter.ListWork is set
	InWorkshop []Stay     // longest first
	Due, Cover []Alert    // most urgent first
	Doubtful   []*Vehicle // vehicles with the mileage verdict No, followed by those with Careful

	Present int // number of vehicles that are in a workshop
	Overdue int // number of alerts in Due that are overdue
	Unread  int // number of vehicles whose history is not available
	Unclear int // number of vehicles whose records do not show whether a service is due
}

// Month counts the calendar months since the year 0, in the report's time zone.
type Month int

// MonthOf returns the month of a time, in the time's own zone.
func MonthOf(t time.Time) Month {
	year, month, _ := t.Date()
	return Month(year*12 + int(month) - 1)
}

// Start returns the month's first day, in UTC.
func (m Month) Start() time.Time {
	return time.Date(int(m/12), time.Month(m%12+1), 1, 0, 0, 0, 0, time.UTC)
}

// Spending divides the cost of a period between repairs and the other visits.
type Spending struct{ Maintenance, Repairs Costs }

func (r *Report) spendingIn(month Month) *Spending {
	spending := r.Months[month]
	if spending == nil {
		spending = new(Spending)
		r.Months[month] = spending
	}
	return spending
}

func (r *Report) costsOf(visit *vehiclefacts.Visit) *Costs {
	spending := r.spendingIn(MonthOf(visit.At.In(r.To.Location())))
	if visit.Repair {
		return &spending.Repairs
	}
	return &spending.Maintenance
}

// Choices holds the values by which the whole fleet can be filtered.
type Choices struct {
	Models, Depots, Workshops map[string]bool
}

// Work is one line item of a workshop visit.
type Work struct {
	vehiclefacts.Line
	Vehicle *Vehicle
	Visit   *vehiclefacts.Visit
}

// Stay is a vehicle's current stay in a workshop.
type Stay struct {
	fleet.Stay
	Vehicle *Vehicle
}

// Alert is something about one of the vehicles that needs attention.
type Alert struct {
	vehiclefacts.Alert
	Vehicle *Vehicle
}

// DowntimeCost returns the cost of the given days of downtime, at the daily rate that the company has set.
func (r *Report) DowntimeCost(days float64) scalar.Amount {
	cost := math.Round(float64(r.DailyCost.Hundredths) * days)
	return scalar.Amount{Hundredths: int64(cost), Currency: r.DailyCost.Currency}
}

func selects(filter, value string) bool { return filter == "" || filter == value }

// partSize is the number of vehicles that one goroutine adds up.
const partSize = 500

func (r *Report) allocate() {
	r.Models, r.Components, r.Workshops = Groups{}, Groups{}, Groups{}
	r.Months = map[Month]*Spending{}
	r.Choices = Choices{Models: map[string]bool{}, Depots: map[string]bool{}, Workshops: map[string]bool{}}
}

func (r *Report) addVehicles(fleet []*Vehicle) {
	for _, v := range fleet {
		model := v.model
		r.Choices.Models[model], r.Choices.Depots[v.Depot] = true, true
		if selects(r.Model, model) && selects(r.Depot, v.Depot) {
			r.Vehicles = append(r.Vehicles, v)
			r.addTotals(v)
			r.Models.of(model).add(&v.Totals)
			r.Total.add(&v.Totals)
			r.addAlerts(v)
		}
	}
}

// merge adds the report on other vehicles.
func (r *Report) merge(part *Report) {
	r.Total.add(&part.Total)
	r.Models.merge(part.Models)
	r.Components.merge(part.Components)
	r.Workshops.merge(part.Workshops)
	for month, other := range part.Months {
		spending := r.spendingIn(month)
		spending.Maintenance.merge(other.Maintenance)
		spending.Repairs.merge(other.Repairs)
	}
	maps.Copy(r.Choices.Models, part.Choices.Models)
	maps.Copy(r.Choices.Depots, part.Choices.Depots)
	maps.Copy(r.Choices.Workshops, part.Choices.Workshops)
	r.Vehicles, r.Work = append(r.Vehicles, part.Vehicles...), append(r.Work, part.Work...)
	r.InWorkshop = append(r.InWorkshop, part.InWorkshop...)
	r.Due, r.Cover = append(r.Due, part.Due...), append(r.Cover, part.Cover...)
	r.Present += part.Present
	r.Overdue += part.Overdue
	r.Unread += part.Unread
	r.Unclear += part.Unclear
}

// build fills an empty report. It adds up the parts of a large fleet concurrently.
func (r *Report) build(fleet []*Vehicle) {
	var parts []*Report
	var adding sync.WaitGroup
	for vehicles := range slices.Chunk(fleet, partSize) {
		part := new(*r)
		part.allocate()
		parts = append(parts, part)
		adding.Go(func() { part.addVehicles(vehicles) })
	}
	r.allocate()
	adding.Wait()
	for _, part := range parts {
		r.merge(part)
	}
	for workshop := range r.Workshops {
		r.Choices.Workshops[workshop] = true
	}
	slices.SortFunc(r.Total.Cost, func(a, b scalar.Amount) int { return strings.Compare(a.Currency, b.Currency) })
	slices.SortStableFunc(r.InWorkshop, func(a, b Stay) int { return a.From.Compare(b.From) })
	slices.SortStableFunc(r.Due, byUrgency)
	slices.SortStableFunc(r.Cover, byUrgency)
	for _, verdict := range []buyer.State{buyer.No, buyer.Careful} {
		for _, v := range r.Vehicles {
			if v.Verdict == verdict {
				r.Doubtful = append(r.Doubtful, v)
			}
		}
	}
}

func byUrgency(a, b Alert) int {
	switch {
	case a.Overdue == b.Overdue:
		return strings.Compare(a.Day, b.Day)
	case a.Overdue:
		return -1
	}
	return 1
}

// addTotals computes a vehicle's totals. It also adds the vehicle's work to the totals for each workshop and
// component.
func (r *Report) addTotals(v *Vehicle) {
	from := slices.MaxFunc([]time.Time{r.From, v.OwnedSince, v.ownedFrom}, time.Time.Compare)
	v.Totals.count(v)
	if v.Verdict != buyer.No {
		v.Totals.KM = max(0, v.DistanceAt(r.To)-v.DistanceAt(from))
	}
	v.Totals.DowntimeDays = r.addStays(v, from)
	for i := range v.Visits {
		visit := &v.Visits[i]
		if visit.FormerOwner || visit.At.Before(from) || !visit.At.Before(r.To) {
			continue
		}
		if !selects(r.Workshop, visit.Workshop) {
			r.Choices.Workshops[visit.Workshop] = true
			continue
		}
		workshop, month := r.Workshops.of(visit.Workshop), r.costsOf(visit)
		for _, line := range visit.Lines {
			if !r.Priced {
				line = vehiclefacts.Line{Work: line.Work}
			}
			work := Work{Line: line, Vehicle: v, Visit: visit}
			if r.ListWork {
				r.Work = append(r.Work, work)
			}
			v.Totals.addLine(&work)
			workshop.addLine(&work)
			month.add(work.Cost)
			r.Components.of(line.Work).addLine(&work)
		}
	}
}

// latestEnds returns, for each stay, the Unix time by which it and all earlier stays had ended. A report finds the
// first stay of its period in this sorted list.
func latestEnds(stays []fleet.Stay) []int64 {
	ends, latest := make([]int64, len(stays)), int64(math.MinInt64)
	for i, stay := range stays {
		if latest = max(latest, stay.To.Unix()); stay.To.IsZero() {
			latest = math.MaxInt64
		}
		ends[i] = latest
	}
	return ends
}

// addStays returns the vehicle's downtime in days. If two workshop stays overlap, the shared time is attributed to
// the workshop of the earlier stay.
func (r *Report) addStays(v *Vehicle, from time.Time) (days float64) {
	listed := len(r.InWorkshop)
	first, _ := slices.BinarySearch(v.staysEnd, from.Unix())
	for i := first; i < len(v.Stays); i++ {
		stay := &v.Stays[i]
		if !stay.To.IsZero() && stay.To.Before(from) {
			continue
		}
		present := stay.InProgress(r.Now)
		if present {
			r.Choices.Workshops[stay.Workshop] = true
		}
		if !selects(r.Workshop, stay.Workshop) {
			continue
		}
		if present {
			r.InWorkshop = append(r.InWorkshop, Stay{Stay: *stay, Vehicle: v})
		}
		if share := Days(fleet.Downtime(v.Stays[i:i+1], from, r.To, r.Now)); share > 0 {
			workshop := r.Workshops.of(stay.Workshop)
			workshop.count(v)
			workshop.DowntimeDays += share
			days, from = days+share, stay.End(r.Now)
		}
	}
	if len(r.InWorkshop) > listed {
		r.Present++
	}
	return days
}

// Days converts a duration to days. Downtime is added up in days, because the total for a large fleet would overflow
// a time.Duration.
func Days(d time.Duration) float64 { return d.Hours() / 24 }

func (r *Report) addAlerts(v *Vehicle) {
	today := v.Today(r.Now)
	for _, alert := range today.Due {
		r.Due = append(r.Due, Alert{Alert: alert, Vehicle: v})
		if alert.Overdue {
			r.Overdue++
		}
	}
	for _, alert := range today.Cover {
		r.Cover = append(r.Cover, Alert{Alert: alert, Vehicle: v})
	}
	if today.Unclear {
		r.Unclear++
	}
	if v.Unread {
		r.Unread++
	}
}

// ExpectedRepair estimates how many vehicles will need one kind of repair within forecast.Horizon.
type ExpectedRepair struct {
	Basis    forecast.RepairRate
	Vehicles float64
}

// ExpectedRepairs returns the number of kinds of repair for which the vehicles have enough history, and a function
// that estimates those repairs, most frequent first. Most pages need only the number, which costs much less.
func (r *Report) ExpectedRepairs() (kinds int, estimate func() []ExpectedRepair) {
	observed := make([]forecast.Experience, 0, len(r.Vehicles))
	for _, v := range r.Vehicles {
		if today := v.Today(r.Now); today.Observed {
			observed = append(observed, today.Experience)
		}
	}
	rates := forecast.FitRepairRates(observed)
	return len(rates), sync.OnceValue(func() []ExpectedRepair { return expectRepairs(rates, observed) })
}

func expectRepairs(rates map[string]forecast.RepairRate, observed []forecast.Experience) (expected []ExpectedRepair) {
	for _, rate := range rates {
		expected = append(expected, ExpectedRepair{Basis: rate})
	}
	for _, experience := range observed {
		for i := range expected {
			expected[i].Vehicles += expected[i].Basis.Chance(experience)
		}
	}
	slices.SortFunc(expected, func(a, b ExpectedRepair) int {
		return cmp.Or(cmp.Compare(b.Vehicles, a.Vehicles), strings.Compare(a.Basis.Kind, b.Basis.Kind))
	})
	return expected
}
