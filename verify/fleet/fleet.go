package fleet

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Vehicle holds the parts of one vehicle's history that the caller may read.
type Vehicle struct {
	Label    string // the caller's name for the vehicle; may be empty
	VIN      string
	Entries  []judge.Entry
	Workshop []judge.Entry // the workshop history, if readable
	Answers  *answers.Answers
	Judged   *judge.Judgement
	Cases    []cases.Status
	Refused  string // error code if access was denied

	Verdict    *buyer.Answer       // nil if the node disclosed too little for a verdict
	Meaning    *verify.Meaning     // for Options.Members, and for the costs of amended visits
	Results    []verify.Result     // used only if Options.Members is set
	Unattended []verify.Unattended // used only if Options.Members is set
}

// HasCosts reports whether any record has a commitment for the given cost field.
func (v *Vehicle) HasCosts(field string) bool {
	return slices.ContainsFunc(v.Entries, func(e judge.Entry) bool {
		return e.Record != nil && slices.ContainsFunc(e.Record.Commitments(), func(c record.Committed) bool { return c.Field == field })
	})
}

// Options selects the content of a report. Dates are YYYY-MM-DD.
type Options struct {
	From, To string // inclusive range of visit completion dates; "" for no limit
	AsOf     string // day of the report
	Ahead    int    // also list services and inspections due within this many days
	Lines    bool   // include every line of every visit
	Members  bool   // add the table of members
}

// MaxAhead is the maximum of Options.Ahead.
const MaxAhead = 3660

// Check validates the options. Its errors have the code "usage".
func (o *Options) Check() error {
	for _, day := range []string{o.From, o.To} {
		if _, err := time.Parse(time.DateOnly, day); day != "" && err != nil {
			return fault.New("usage", day, "not a day such as 2026-05-04")
		}
	}
	if o.Ahead < 0 || o.Ahead > MaxAhead {
		return fault.New("usage", "ahead", fmt.Sprintf("0 to %d days are expected", MaxAhead))
	}
	return nil
}

// MayRefuse reports whether an error code means that access to one vehicle was denied. After such an error, the
// report continues with the other vehicles.
func MayRefuse(code string) bool {
	return slices.Contains([]string{"no_access", "grant_scope", "grant_expired", "grant_revoked"}, code)
}

// Costs maps a record ID and a cost commitment to the disclosed amount.
type Costs map[[2]string]Amount

// Amount is a sum of money.
type Amount = scalar.Amount

var amountForm = regexp.MustCompile(`^(-?[0-9]{1,12})\.([0-9]{2}) ([A-Z]{3})$`)

// ParseAmount parses the value of an opening, such as "567.00 USD", or "-25.00 USD" for a credit.
func ParseAmount(s string) (Amount, bool) {
	m := amountForm.FindStringSubmatch(s)
	if m == nil {
		return Amount{}, false
	}
	n, err := strconv.ParseInt(m[1]+m[2], 10, 64)
	return Amount{Hundredths: n, Currency: m[3]}, err == nil
}

// OpenCosts extracts the amounts from the openings of the given cost field. It skips any opening that does not match
// its commitment.
func OpenCosts(field string, openings []record.Opening) Costs {
	c := Costs{}
	for _, o := range openings {
		if a, ok := ParseAmount(o.Value); ok && o.Field == field && o.Fits() {
			c[[2]string{o.Record, o.Commitment}] = a
		}
	}
	return c
}

// Money holds totals by currency, in hundredths.
type Money map[string]int64

func (m Money) add(a Amount) { m[a.Currency] += a.Hundredths }

// Text formats the total of each currency, such as "567.00 USD".
func (m Money) Text() string {
	var parts []string
	for _, c := range slices.Sorted(maps.Keys(m)) {
		parts = append(parts, Amount{Hundredths: m[c], Currency: c}.String())
	}
	return strings.Join(parts, " + ")
}

// Work holds the totals of visits, labour and costs.
type Work struct {
	Visits   int   `json:"visits"`
	Lines    int   `json:"lines"`
	Hours100 int64 `json:"hours_100" doc:"time worked, in hundredths of an hour"`
	Cost     Money `json:"cost_100,omitempty" doc:"total of the disclosed line costs, in hundredths of each currency"`
	Unopened int   `json:"costs_unopened,omitempty" doc:"number of lines whose cost is not disclosed to the caller"`
}

// VehicleRow summarises one vehicle.
type VehicleRow struct {
	Label   string `json:"label,omitempty"`
	VIN     string `json:"vin"`
	Refused string `json:"refused,omitempty" doc:"error code if access to the history was denied"`
	Make    string `json:"make,omitempty"`
	Model   string `json:"model,omitempty"`
	Records int    `json:"records"`
	KM      *int64 `json:"km,omitempty" doc:"mileage of the latest undisputed reading"`
	Read    string `json:"read,omitempty" doc:"day of that reading"`
	Work
	DownSeconds int64  `json:"down_seconds" doc:"time during which at least one order was open"`
	NextDay     string `json:"next_service_day,omitempty"`
	NextKM      *int64 `json:"next_service_km,omitempty"`
	Overdue     bool   `json:"overdue,omitempty"`
	Marks       int    `json:"marks,omitempty" doc:"number of markers such as total loss or theft"`

	ServiceUnclear bool `json:"service_unclear,omitempty" doc:"the records do not show whether a service is due"`

	Verdict buyer.State `json:"verdict,omitempty" enum:"yes|careful|no" doc:"the mileage verdict"`
	Reasons []string    `json:"reasons,omitempty" doc:"reason codes of the verdict, most serious first"`
}

// GroupRow totals the work for one year, model, work type, part group or workshop.
type GroupRow struct {
	Group    string `json:"group"`
	Vehicles int    `json:"vehicles"`
	Work
	Repairs int `json:"repairs" doc:"lines of visits that were neither maintenance, inspection nor recall"`
}

// Report is a fleet's figures.
type Report struct {
	AsOf     string       `json:"as_of"`
	From     string       `json:"from,omitempty"`
	To       string       `json:"to,omitempty"`
	Total    Work         `json:"total"`
	Down     int64        `json:"down_seconds"`
	Refused  int          `json:"refused,omitempty" doc:"vehicles whose histories may not be read"`
	Vehicles []VehicleRow `json:"vehicles" doc:"in the caller's order"`
	Years    []GroupRow   `json:"years" doc:"by year of completion"`
	Models   []GroupRow   `json:"models"`
	Work     []GroupRow   `json:"work_types" doc:"most repairs first"`
	Parts    []GroupRow   `json:"part_groups" doc:"grouped by the part number's prefix before the first hyphen; most repairs first"`
	Shops    []GroupRow   `json:"workshops" doc:"by workshop"`
	Codes    []CodeRow    `json:"trouble_codes" doc:"from readable workshop histories, most widespread first"`
	Due      []DueRow     `json:"services_due" doc:"services and inspections that are due or overdue, or will be within the days ahead; the longest overdue first"`
	Lines    []LineRow    `json:"lines,omitempty" doc:"every line of every visit, if requested"`

	Recalls []CaseRow `json:"open_recalls"`
	Claims  []CaseRow `json:"open_claims" doc:"warranty claims, of vehicles whose workshop histories the caller may read"`

	Members []MemberRow `json:"members,omitempty" doc:"quality of the readings by member, if requested"`
}

// CaseRow is one open recall or claim.
type CaseRow struct {
	Label    string `json:"label,omitempty"`
	VIN      string `json:"vin"`
	Campaign string `json:"campaign,omitempty" doc:"campaign number of a recall"`
	Since    string `json:"since" doc:"day on which it was opened"`
	State    string `json:"state" doc:"in words"`
	Overdue  bool   `json:"overdue" doc:"a step of the case is overdue"`
	Case     string `json:"case" doc:"leaf hash of the record that opened it"`
}

// LineRow is one line of a visit.
type LineRow struct {
	Label string  `json:"label,omitempty"`
	VIN   string  `json:"vin"`
	Day   string  `json:"day" doc:"day on which the visit was completed"`
	Shop  string  `json:"workshop"`
	Order string  `json:"order_no"`
	Kind  string  `json:"service_type"`
	Work  string  `json:"work_type"`
	Done  string  `json:"done,omitempty" doc:"what was done, in the workshop's words"`
	Parts string  `json:"parts,omitempty" doc:"part numbers, separated by spaces"`
	Hours int64   `json:"hours_100"`
	Pay   string  `json:"pay"`
	Cost  *Amount `json:"cost,omitempty" doc:"absent if the cost is not disclosed to the caller"`
}

// CodeRow is one trouble code.
type CodeRow struct {
	Code     string `json:"code"`
	Vehicles int    `json:"vehicles"`
	Scans    int    `json:"scans"`
	Newest   string `json:"newest" doc:"day of the last scan that found it"`
}

// Of builds the report.
func Of(vehicles []Vehicle, costs Costs, o Options) *Report {
	s := &sums{Options: o, costs: maps.Clone(costs), groups: map[string]map[string]*group{}, codes: map[string]*code{}}
	r := &Report{AsOf: o.AsOf, From: o.From, To: o.To, Vehicles: []VehicleRow{}, Due: []DueRow{}, Recalls: []CaseRow{}, Claims: []CaseRow{}}
	r.Total.Cost = Money{}
	members := Scorecard{}
	for i := range vehicles {
		v := &vehicles[i]
		row := s.vehicle(v)
		r.Vehicles = append(r.Vehicles, row)
		r.Total.merge(&row.Work)
		r.Down += row.DownSeconds
		if v.Refused != "" {
			r.Refused++
			continue
		}
		if o.Members && v.Meaning != nil {
			members.Merge(Score(v.Meaning, v.Results, v.Unattended))
		}
		r.Due = append(r.Due, s.due(v)...)
		r.Recalls, r.Claims = append(r.Recalls, v.open("recall")...), append(r.Claims, v.open("warranty")...)
	}
	r.Members = members.Rows()
	r.Years, r.Models = s.rows("year"), s.rows("model")
	r.Work, r.Parts, r.Shops = s.rows("work"), s.rows("part"), s.rows("shop")
	r.Codes, r.Lines = s.codeRows(), s.lines
	for _, worst := range [][]GroupRow{r.Work, r.Parts} {
		slices.SortStableFunc(worst, func(a, b GroupRow) int {
			return cmp.Or(cmp.Compare(b.Repairs, a.Repairs), cmp.Compare(b.Lines, a.Lines))
		})
	}
	slices.SortStableFunc(r.Due, func(a, b DueRow) int {
		return cmp.Or(-cmp.Compare(yes(a.Overdue), yes(b.Overdue)), cmp.Compare(cmp.Or(a.Day, a.Expected), cmp.Or(b.Day, b.Expected)))
	})
	return r
}

func yes(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (w *Work) merge(o *Work) {
	w.Visits, w.Lines, w.Hours100, w.Unopened = w.Visits+o.Visits, w.Lines+o.Lines, w.Hours100+o.Hours100, w.Unopened+o.Unopened
	for c, n := range o.Cost {
		w.Cost[c] += n
	}
}

func dayOf(t time.Time) string { return t.Format(time.DateOnly) }

// open lists the open cases of a kind.
func (v *Vehicle) open(kind string) (rows []CaseRow) {
	for i := range v.Cases {
		c := &v.Cases[i]
		if c.Kind != kind || !c.Open {
			continue
		}
		rows = append(rows, CaseRow{Label: v.Label, VIN: v.VIN, Campaign: strings.TrimPrefix(c.Campaign, "campaign/"), Since: dayOf(time.UnixMilli(c.Opened).UTC()),
			State: c.Words, Overdue: c.OverdueSince() != 0, Case: c.Case})
	}
	return rows
}
