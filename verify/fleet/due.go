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
	within := func(day string) bool { return day != "" && day <= until }
	for _, open := range v.Answers.Outstanding(0) {
		if !open.Reached() && !within(open.Date(s.AsOf)) && !(open.Soon && s.Ahead >= answers.NoticeDays) {
			continue
		}
		row := DueRow{
			Label: v.Label, VIN: v.VIN, What: "said " + open.Author, Overdue: open.State == answers.Overdue,
			Day: open.Day, Expected: open.Expected,
		}
		if open.Plan != "" {
			row.What = open.Plan + ", " + strings.Join(open.Operations, ", ")
		}
		if open.KM > 0 {
			row.KM = &open.KM
		}
		rows = append(rows, row)
	}
	if i := v.Answers.Inspection; i != nil && (i.Over || i.Failed != "" || within(i.Until)) {
		rows = append(rows, DueRow{
			Label: v.Label, VIN: v.VIN, What: "inspection", Overdue: i.Over || i.Failed != "", Day: i.Until,
		})
	}
	return rows
}

// next records the earliest date and the lowest distance at which any service is due.
func (row *VehicleRow) next(v *Vehicle) {
	for _, s := range v.Answers.Outstanding(0) {
		row.Overdue = row.Overdue || s.State == answers.Overdue
		row.ServiceUnclear = row.ServiceUnclear || s.State == answers.Unclear
		if s.Day != "" && (row.NextDay == "" || s.Day < row.NextDay) {
			row.NextDay = s.Day
		}
		if s.KM > 0 && (row.NextKM == nil || s.KM < *row.NextKM) {
			row.NextKM = &s.KM
		}
	}
}
