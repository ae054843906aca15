package fleet

import (
	"cmp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify/answers"
)

// Least is the minimum number of vehicles in a row of counts. A smaller group could reveal individual vehicles.
const Least = 5

// Counts holds anonymous statistics for third parties. It identifies no vehicle, order, cost or workshop.
type Counts struct {
	AsOf     string     `json:"as_of"`
	From     string     `json:"from,omitempty"`
	To       string     `json:"to,omitempty"`
	Vehicles int        `json:"vehicles" doc:"number of vehicles whose histories were read"`
	Least    int        `json:"least" doc:"minimum vehicles per row; smaller groups are merged as other or omitted"`
	Rows     []CountRow `json:"rows"`
}

// CountRow counts one kind of event.
type CountRow struct {
	What     string `json:"what" enum:"sold|service_due|recall_open|repaired|trouble_code"`
	Of       string `json:"of" doc:"kind of sale, campaign, type of work, or trouble code; other for several"`
	Month    string `json:"month,omitempty" doc:"month (YYYY-MM) of the sales or upcoming services"`
	Model    string `json:"model,omitempty" doc:"the model, or other for a merged group"`
	Count    int    `json:"count"`
	Vehicles int    `json:"vehicles"`
}

// fact is one event of one vehicle.
type fact struct {
	CountRow
	vin string
}

// CountsOf derives the counts from vehicles and their report.
func CountsOf(vehicles []Vehicle, r *Report, o Options) *Counts {
	c := &Counts{AsOf: r.AsOf, From: r.From, To: r.To, Vehicles: len(r.Vehicles) - r.Refused, Least: Least}
	var facts []fact
	model := map[string]string{}
	add := func(vin, what, of, day string) {
		month := ""
		if len(day) >= 7 {
			month = day[:7]
		}
		facts = append(facts, fact{CountRow{What: what, Of: of, Month: month, Model: model[vin]}, vin})
	}
	for i, row := range r.Vehicles {
		model[row.VIN] = cmp.Or(strings.TrimSpace(row.Make+" "+row.Model), "not shown")
		for _, e := range vehicles[i].Entries {
			switch {
			case e.Record == nil || !o.holds(dayOf(e.Record.EventTime)):
			case e.Record.Type == rectype.VehicleSold:
				add(row.VIN, "sold", e.Record.Body.Get("kind").Str, dayOf(e.Record.EventTime))
			case e.Record.Type == rectype.ServiceVisit && answers.IsRepair(e.Record):
				for _, line := range recbody.LinesOf(e.Record.Body) {
					add(row.VIN, "repaired", line.WorkType, "")
				}
			}
		}
		for _, e := range vehicles[i].Workshop {
			if e.Record != nil && e.Record.Type == rectype.DiagnosticScan && o.holds(dayOf(e.Record.EventTime)) {
				for _, d := range e.Record.Body.Get("dtcs").List {
					add(row.VIN, "trouble_code", d.Get("code").Str, "")
				}
			}
		}
	}
	for _, d := range r.Due {
		add(d.VIN, "service_due", "service", cmp.Or(d.Day, d.Expected))
	}
	for _, d := range r.Recalls {
		add(d.VIN, "recall_open", d.Campaign, "")
	}
	c.Rows = anonymise(facts)
	return c
}

// anonymise groups facts into rows and enforces the minimum number of vehicles per row (Least). Smaller groups are
// merged across models and then across categories. Groups that are still too small are dropped.
func anonymise(facts []fact) []CountRow {
	rows := []CountRow{}
	for _, blur := range []func(*fact){func(*fact) {}, func(f *fact) { f.Model = "other" }, func(f *fact) { f.Of = "other" }} {
		groups, small := map[CountRow][]fact{}, []fact(nil)
		for _, f := range facts {
			blur(&f)
			groups[f.CountRow] = append(groups[f.CountRow], f)
		}
		for row, of := range groups {
			vins := map[string]bool{}
			for _, f := range of {
				vins[f.vin] = true
			}
			if len(vins) < Least {
				small = append(small, of...)
				continue
			}
			row.Count, row.Vehicles = len(of), len(vins)
			rows = append(rows, row)
		}
		facts = small
	}
	slices.SortFunc(rows, func(a, b CountRow) int {
		return cmp.Or(cmp.Compare(a.What, b.What), cmp.Compare(a.Month, b.Month), cmp.Compare(b.Vehicles, a.Vehicles), cmp.Compare(a.Of, b.Of), cmp.Compare(a.Model, b.Model))
	})
	return rows
}
