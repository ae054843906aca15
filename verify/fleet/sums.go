package fleet

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/judge"
)

// sums holds the running totals while a report is built.
type sums struct {
	Options
	costs  Costs
	groups map[string]map[string]*group // keyed by the group's kind, then by its name
	codes  map[string]*code
	lines  []LineRow
}

// group holds the running totals for one row of the report. It counts each visit and each vehicle once.
type group struct {
	GroupRow
	visits, vehicles map[string]bool
}

func (s *sums) group(kind, name string) *group {
	if s.groups[kind] == nil {
		s.groups[kind] = map[string]*group{}
	}
	g := s.groups[kind][name]
	if g == nil {
		g = &group{GroupRow{Group: name, Work: Work{Cost: Money{}}}, map[string]bool{}, map[string]bool{}}
		s.groups[kind][name] = g
	}
	return g
}

// rows returns the groups of the given kind, sorted by name.
func (s *sums) rows(kind string) []GroupRow {
	rows := []GroupRow{}
	for _, name := range slices.Sorted(maps.Keys(s.groups[kind])) {
		g := s.groups[kind][name]
		g.Visits, g.Vehicles = len(g.visits), len(g.vehicles)
		rows = append(rows, g.GroupRow)
	}
	return rows
}

// vehicle computes the totals for one vehicle.
func (s *sums) vehicle(v *Vehicle) VehicleRow {
	row := VehicleRow{Label: v.Label, VIN: v.VIN, Refused: v.Refused, Records: len(v.Entries), Work: Work{Cost: Money{}}}
	if v.Refused != "" {
		return row
	}
	for _, e := range v.Entries {
		if e.Record != nil && e.Record.Type == rectype.VehicleCreated {
			row.Make, row.Model = e.Record.Body.Get("make").Str, e.Record.Body.Get("model").Str
		}
	}
	for _, e := range v.Entries {
		if e.Record == nil || e.Record.Type != rectype.ServiceVisit || !s.holds(dayOf(e.Record.EventTime)) {
			continue
		}
		s.addAmendedCosts(v, e)
		s.visit(&row, e.Record)
	}
	s.scans(v)
	row.DownSeconds = int64(s.downtime(v) / time.Second)
	row.KM, row.Read = newest(v.Judged)
	row.next(v)
	row.Marks = len(v.Answers.Marks)
	if v.Verdict != nil {
		row.Verdict = v.Verdict.State
		for _, r := range v.Verdict.Reasons {
			row.Reasons = append(row.Reasons, r.Code)
		}
	}
	return row
}

func (o *Options) holds(day string) bool {
	return (o.From == "" || day >= o.From) && (o.To == "" || day <= o.To)
}

// visit adds a visit's line items to the totals of the vehicle and of each matching group.
func (s *sums) visit(row *VehicleRow, r *record.Record) {
	row.Visits++
	repair := answers.IsRepair(r)
	model := strings.TrimSpace(row.Make + " " + row.Model)
	if model == "" {
		model = "not shown"
	}
	visit, day := recbody.VisitOf(r.Body), dayOf(r.EventTime)
	for _, line := range recbody.LinesOf(r.Body) {
		in := []*group{
			s.group("year", day[:4]), s.group("model", model), s.group("work", line.WorkType), s.group("shop", r.Author),
		}
		if s.Lines {
			s.lines = append(s.lines, LineRow{
				Label: row.Label, VIN: row.VIN, Day: day, Shop: r.Author, Order: visit.OrderNo, Kind: visit.ServiceType,
				Work: line.WorkType, Done: line.Correction, Parts: strings.Join(line.PartNumbers, " "), Hours: line.Hours100,
				Pay: line.Pay, Cost: s.cost(r, line),
			})
		}
		if len(line.PartNumbers) > 0 {
			// A line item has a single cost, so the whole cost is assigned to the group of the first part in the
			// line.
			prefix, _, _ := strings.Cut(line.PartNumbers[0], "-")
			in = append(in, s.group("part", prefix))
		}
		s.line(&row.Work, r, line)
		for _, g := range in {
			g.visits[r.Author+r.ID], g.vehicles[row.VIN] = true, true
			if repair {
				g.Repairs++
			}
			s.line(&g.Work, r, line)
		}
	}
}

func (s *sums) line(w *Work, r *record.Record, line recbody.Line) {
	w.Lines++
	w.Hours100 += line.Hours100
	if a := s.cost(r, line); a != nil {
		w.Cost.add(*a)
	} else if line.Cost != "" {
		w.Unopened++
	}
}

// addAmendedCosts makes the costs that amendments have added to a visit available under the visit's own record ID.
func (s *sums) addAmendedCosts(v *Vehicle, e judge.Entry) {
	if v.Meaning == nil {
		return
	}
	for _, line := range recbody.LinesOf(e.Record.Body) {
		committer := v.Meaning.Effective.Committer(e.Hash, e.Record, line.Cost)
		if cost, ok := s.costs[[2]string{committer.ID, line.Cost}]; ok && committer != e.Record {
			s.costs[[2]string{e.Record.ID, line.Cost}] = cost
		}
	}
}

// cost returns a line's cost, or nil if it has none or its opening is missing.
func (s *sums) cost(r *record.Record, line recbody.Line) *Amount {
	if a, ok := s.costs[[2]string{r.ID, line.Cost}]; ok {
		return &a
	}
	return nil
}

// code holds the running totals for one diagnostic trouble code.
type code struct {
	CodeRow
	vehicles map[string]bool
}

// scans counts a vehicle's trouble codes, once per scan.
func (s *sums) scans(v *Vehicle) {
	for _, e := range v.Workshop {
		if e.Record == nil || e.Record.Type != rectype.DiagnosticScan || !s.holds(dayOf(e.Record.EventTime)) {
			continue
		}
		seen := map[string]bool{}
		for _, d := range e.Record.Body.Get("dtcs").List {
			name := d.Get("code").Str
			if seen[name] {
				continue
			}
			seen[name] = true
			c := s.codes[name]
			if c == nil {
				c = &code{CodeRow{Code: name}, map[string]bool{}}
				s.codes[name] = c
			}
			c.Scans, c.Newest, c.vehicles[v.VIN] = c.Scans+1, max(c.Newest, dayOf(e.Record.EventTime)), true
		}
	}
}

func (s *sums) codeRows() []CodeRow {
	rows := []CodeRow{}
	for _, name := range slices.Sorted(maps.Keys(s.codes)) {
		c := s.codes[name]
		c.Vehicles = len(c.vehicles)
		rows = append(rows, c.CodeRow)
	}
	slices.SortStableFunc(rows, func(a, b CodeRow) int {
		return cmp.Or(cmp.Compare(b.Vehicles, a.Vehicles), cmp.Compare(b.Scans, a.Scans))
	})
	return rows
}

// downtime totals the workshop stays that ended in the report's period. A stay in progress counts as ending now.
func (s *sums) downtime(v *Vehicle) time.Duration {
	now := time.UnixMilli(v.Judged.AsOf).UTC()
	var stays []Stay
	var last time.Time
	for _, stay := range Stays(v.Entries, v.Workshop, v.Judged.Readings) {
		end := stay.End(now)
		if s.holds(dayOf(end)) {
			stays = append(stays, stay)
		}
		if end.After(last) {
			last = end
		}
	}
	return Downtime(stays, time.Time{}, last, now)
}

// newest returns the total kilometres and the date of the latest undisputed reading.
func newest(j *judge.Judgement) (km *int64, day string) {
	readings := j.Undisputed()
	if len(readings) == 0 {
		return nil, ""
	}
	last := readings[len(readings)-1]
	return new(judge.In("KMT", last.X)), last.Effective.EventTime[:len(time.DateOnly)]
}
