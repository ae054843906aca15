package fleet

import (
	"strings"
	"time"

	"github.com/milepost-log/milepost/verify/answers"
)

// DueRow is one service or inspection that is due, or soon will be.
type DueRow struct {
	Label    string `json:"label,omitempty"`
	VIN      string `json:"vin"`
	What     string `json:"what" doc:"the plan and interval, or the workshop that specified the service"`
	Overdue  bool   `json:"overdue"`
	Day      string `json:"day,omitempty"`
	KM       *int64 `json:"km,omitempty"`
	Expected string `json:"expected_day,omitempty" doc:"estimated day of reaching the due mileage"`
}

// due lists a vehicle's services and inspections that are due within the report's look-ahead period.
func (s *sums) due(v *Vehicle) (rows []DueRow) {
	today, _ := time.Parse(time.DateOnly, s.AsOf)
	until := dayOf(today.AddDate(0, 0, s.Ahead))
	for _, row := range append(services(v), inspection(v)...) {
		soon := func(day string) bool { return day != "" && day <= until }
		if row.outcome == answers.Due || row.outcome == answers.Overdue || row.outcome == answers.Ahead && (soon(row.Day) || soon(row.Expected)) {
			row.Label, row.VIN, row.Overdue = v.Label, v.VIN, row.outcome == answers.Overdue
			rows = append(rows, row.DueRow)
		}
	}
	return rows
}

// openService is an outstanding service and its outcome.
type openService struct {
	DueRow
	outcome string
}

// services lists a vehicle's outstanding services according to the manufacturer's service plans. If no plan applies,
// it uses the next service that a workshop specified at the latest visit.
func services(v *Vehicle) (all []openService) {
	for _, p := range v.Answers.Plans {
		for _, i := range p.Intervals {
			s := i.Services[len(i.Services)-1]
			all = append(all, openService{DueRow{What: p.Plan + ", " + strings.Join(i.Operations, ", "), Day: s.DueDay, KM: s.DueKM, Expected: s.Expected}, s.Outcome})
		}
	}
	if n := v.Answers.Next; n != nil && len(v.Answers.Plans) == 0 {
		row := openService{DueRow{What: "said " + n.Author, Day: n.Day, Expected: n.Expected}, n.Outcome}
		if n.KM > 0 {
			row.KM = &n.KM
		}
		all = append(all, row)
	}
	return all
}

// inspection returns the next inspection that is due. The result is empty unless the latest inspection has an expiry
// date.
func inspection(v *Vehicle) []openService {
	i := v.Answers.Inspection
	if i == nil || i.Until == "" {
		return nil
	}
	row := openService{DueRow{What: "inspection", Day: i.Until}, answers.Ahead}
	if i.Over {
		row.outcome = answers.Overdue
	}
	return []openService{row}
}

// next records the earliest outstanding service in the row.
func (row *VehicleRow) next(v *Vehicle) {
	for _, s := range services(v) {
		row.Overdue = row.Overdue || s.outcome == answers.Overdue
		if s.Day != "" && (row.NextDay == "" || s.Day < row.NextDay) {
			row.NextDay = s.Day
		}
		if s.KM != nil && (row.NextKM == nil || *s.KM < *row.NextKM) {
			row.NextKM = s.KM
		}
	}
}
