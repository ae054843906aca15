package answers

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/judge"
)

// Input holds the records from which the answers are derived.
type Input struct {
	VIN     string        // a VIN, or short/<number>
	Entries []judge.Entry // the complete history of the vehicle, in log order
	// Judgement is the mileage judgement of Entries. It supplies the value of each reading after corrections.
	Judgement *judge.Judgement
	AsOf      int64         // evaluation time, in Unix milliseconds
	Workshop  []judge.Entry // the workshop history in log order; nil if unavailable
	LeaseKM   int64         // total distance that the lease allows, in kilometres; 0 if unknown

	// Makers lists the members whose service plans apply. If the file shows no manufacturer, Central names the
	// central support member that acts in the manufacturer's place. Otherwise Central is empty. NoticesOf lists the
	// members whose notices are all available, and Notices holds those notices in log order.
	Makers    []string
	Central   string
	NoticesOf []string
	Notices   []judge.Entry
}

// Answers holds the facts derived from a vehicle's history. Dates are YYYY-MM-DD in the event's time zone. Distances
// are total kilometres covered, which differ from the odometer after a replacement.
type Answers struct {
	AsOf    string `json:"as_of" doc:"reference day (UTC) for due, overdue and open items"`
	Partial bool   `json:"partial,omitempty" doc:"withheld records are not taken into account"`

	// NoticesOf lists the members whose notices were available. The answers omit any service plans and outages that
	// other members have published.
	NoticesOf []string `json:"notices_of,omitempty" doc:"members whose notices (plans and outages) were available"`

	Plans      []Plan      `json:"plans,omitempty" doc:"the manufacturer's service plans"`
	MorePlans  int         `json:"more_plans,omitempty" doc:"number of older plans omitted beyond the limit of 16"`
	Next       *Next       `json:"next_service,omitempty" doc:"the next service, according to the latest visit that specifies one"`
	Inspection *Inspection `json:"inspection,omitempty"`
	Software   []Software  `json:"software,omitempty" doc:"newest software by control unit"`
	Marks      []Mark      `json:"marks,omitempty" doc:"total loss, salvage, flood, theft, scrapping, and recoveries; a mileage that its seller certified not to be the actual one"`
	Leases     []Lease     `json:"leases,omitempty"`
	LeaseKM    int64       `json:"-"` // copy of Input.LeaseKM, set even if there is no lease
	Gaps       []Gap       `json:"gaps,omitempty" doc:"periods without records; work may still have been done"`
	Outages    []Outage    `json:"outages,omitempty" doc:"periods in which one of the vehicle's authors could not enter records"`

	// The following fields are set only if the input includes the workshop history.
	Condition  *Condition `json:"condition,omitempty" doc:"findings of the latest diagnostic scan"`
	Covers     []Cover    `json:"covers,omitempty" doc:"warranty cover"`
	MoreCovers int        `json:"more_covers,omitempty" doc:"number of coverages omitted beyond the limit of 32"`
	Claims     []Claim    `json:"claims,omitempty" doc:"warranty claims with the cover at the time of failure; their states are under cases"`

	claims map[string]int // maps a claim's leaf hash to its index in Claims

	latestKM int64 // total distance at the latest reading; 0 if it is unknown or contradicted
	offsetKM int64 // distance that the current odometer does not show
}

// These limits cap computations that are quadratic in the number of records. Items beyond a limit are counted but
// not evaluated.
const (
	maxPlans    = 16
	maxCovers   = 32
	maxServices = 200 // maximum number of services evaluated for one interval of a service plan
)

// Claim returns the warranty claim with the given leaf hash, or nil if there is none.
func (a *Answers) Claim(hash string) *Claim {
	if i, ok := a.claims[hash]; ok {
		return &a.Claims[i]
	}
	return nil
}

// Of derives the answers. It never fails: anything that cannot be determined is omitted or marked as unknown.
func Of(in *Input) *Answers {
	h := newHistory(in)
	a := &Answers{AsOf: h.today, Partial: h.partial, NoticesOf: in.NoticesOf}
	a.Plans, a.MorePlans = h.plans()
	a.Next, a.Inspection = h.next(), h.inspection()
	if now := h.newest(); now.known {
		if a.offsetKM = *km(h.readings[now.hash].Offset()); !now.doubt {
			a.latestKM = *now.km()
		}
	}
	a.Software, a.Marks, a.Leases, a.LeaseKM = h.software(), h.marks(), h.leases(), in.LeaseKM
	a.Gaps, a.Outages = h.gaps(), h.outages()
	a.Condition, a.MoreCovers = h.condition(), h.coverages()
	a.Covers, a.Claims = h.covers(h.today, h.newest()), h.claims()
	a.claims = map[string]int{}
	for i := range a.Claims {
		a.claims[a.Claims[i].Record] = i
	}
	for _, e := range in.Workshop {
		a.Partial = a.Partial || e.Record == nil
	}
	return a
}

// event is a visible record of the vehicle.
type event struct {
	*record.Record
	hash string
	day  string
}

// history holds the input together with the indexes built from it.
type history struct {
	in       *Input
	events   []event // sorted by event time
	readings map[string]*judge.Reading
	today    string
	partial  bool

	transfers []Transfer     // changes of owner, sorted by day
	covered   [][]Cover      // one list for each warranty coverage; see coverages
	pace      *forecast.Pace // nil until it is needed
}

func newHistory(in *Input) *history {
	h := &history{in: in, readings: map[string]*judge.Reading{}, today: dayOf(time.UnixMilli(in.AsOf).UTC())}
	for i := range in.Judgement.Readings {
		h.readings[in.Judgement.Readings[i].Hash] = &in.Judgement.Readings[i]
	}
	for _, e := range in.Entries {
		if e.Record == nil {
			h.partial = true
			continue
		}
		h.events = append(h.events, event{e.Record, e.Hash, dayOf(e.Record.EventTime)})
	}
	slices.SortStableFunc(h.events, func(a, b event) int { return a.EventTime.Compare(b.EventTime) })
	h.transfers = h.changesOfOwner()
	return h
}

// of returns the events with the given types.
func (h *history) of(types ...string) (out []event) {
	for _, e := range h.events {
		if slices.Contains(types, e.Type) {
			out = append(out, e)
		}
	}
	return out
}

// mileage is the total distance that the vehicle had covered at a reading. Two mileages can be compared only if they
// belong to the same part of the history; see judge.Reading.Part.
type mileage struct {
	mm    int64
	part  int
	known bool
	doubt bool // true if the reading contradicts other readings or was excluded by a decision
	hash  string
}

// at returns the mileage of the reading with the given leaf hash.
func (h *history) at(hash string) mileage {
	r := h.readings[hash]
	if r == nil || r.Status != judge.Judged && r.Status != judge.Thinned && r.Status != judge.Excluded {
		return mileage{}
	}
	return mileage{r.X, r.Part, true, r.Named || r.BothSides || r.Status == judge.Excluded, hash}
}

// newest returns the mileage at the latest judged reading that is not suspect.
func (h *history) newest() (m mileage) {
	var last *judge.Reading
	for i := range h.in.Judgement.Readings {
		r := &h.in.Judgement.Readings[i]
		if r.Status == judge.Judged && !r.Named && (last == nil || cmp.Or(cmp.Compare(r.Day, last.Day), cmp.Compare(r.Seconds, last.Seconds), cmp.Compare(r.X, last.X)) >= 0) {
			last = r
		}
	}
	if last != nil {
		m = h.at(last.Hash)
	}
	return m
}

const kilometre = scalar.Kilometre // in millimetres

// km converts millimetres to kilometres, rounding half up.
func km(mm int64) *int64 {
	n := (mm + kilometre/2) / kilometre
	return &n
}

func (m mileage) km() *int64 {
	if !m.known {
		return nil
	}
	return km(m.mm)
}

// since returns the millimetres between two mileages. The distance is unknown if the odometer was replaced between
// them and its final value was not recorded.
func (m mileage) since(from mileage) (mm int64, known bool) {
	return m.mm - from.mm, m.known && from.known && m.part == from.part
}

func dayOf(t time.Time) string { return t.Format(time.DateOnly) }

// months adds n months to a date, clamping to the end of the month. It returns "" for an empty date.
func months(day string, n int64) string {
	t, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return ""
	}
	first := time.Date(t.Year(), t.Month()+time.Month(n), 1, 0, 0, 0, 0, time.UTC)
	last := first.AddDate(0, 1, -1).Day()
	return dayOf(first.AddDate(0, 0, min(t.Day(), last)-1))
}

// days adds n days to a date.
func days(day string, n int64) string {
	t, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return ""
	}
	return dayOf(t.AddDate(0, 0, int(n)))
}

// between counts the days from one day to another.
func between(from, to string) int64 {
	a, err := time.Parse(time.DateOnly, from)
	b, err2 := time.Parse(time.DateOnly, to)
	if err != nil || err2 != nil {
		return 0
	}
	return int64(b.Sub(a) / (24 * time.Hour))
}
