package clients

import (
	"cmp"
	"maps"
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/fleet"
)

// layout arranges a report in tables.
type layout struct {
	*fleets.Report
	printer    *i18n.Printer
	memberName func(string) i18n.Message
	behind     bool       // the read model lags
	query      url.Values // the filters, as the request specifies them
}

// workTable names the table of all work lines. That table is too long for PDF files.
const workTable = "work"

func (l layout) tables() []table {
	return []table{
		l.stays(), alertTable("due", l.Due), alertTable("cover", l.Cover), l.verdicts(), l.models(), l.components(),
		l.workshops(), l.expected(), l.allVehicles(), l.work(),
	}
}

// link returns the URL at path with the report's filters and further parameters, given as names and values.
func (l layout) link(path string, pairs ...string) string {
	query := maps.Clone(l.query)
	for pair := range slices.Chunk(pairs, 2) {
		query.Set(pair[0], pair[1])
	}
	maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })
	return strings.TrimSuffix(path+"?"+query.Encode(), "?")
}

func (l layout) tableLink(name string) string { return l.link("/fleet", "table", name) }

func (l layout) dateCell(at time.Time) cell {
	return dayCell(at.In(l.printer.Zone).Format(time.DateOnly))
}

func component(work string) i18n.Message {
	return vehicles.Capitalised(vehicles.CodeLabel("component", work))
}

func (l layout) stays() table {
	columns := append(headings("vehicle", "workshop", "reason", "state", "since", "ready"), l.downtimeColumns()...)
	return newTable("stays", columns, l.InWorkshop, func(stay fleets.Stay) []cell {
		ready := dayCell(stay.Expected)
		if stay.Expected == "" {
			ready = textCell(i18n.M("fleet.unknown"))
		} else if stay.Expected < l.Now.Format(time.DateOnly) && stay.State != "ready" {
			ready.Tone, ready.Detail = "warn", i18n.M("fleet.overdue")
		}
		return append([]cell{
			vehicleCell(stay.Vehicle), textCell(l.memberName(stay.Workshop)),
			textCell(vehicles.Capitalised(i18n.Value(vehicles.CodeLabels("component", stay.Work)))),
			{Cell: stayState(stay.State)},
			l.dateCell(stay.From), ready,
		}, l.downtimeCells(max(0, fleets.Days(l.Now.Sub(stay.From))))...)
	})
}

func stayState(state string) ui.Cell {
	if state == fleet.CheckedIn {
		return ui.Cell{Text: i18n.M("fleet.checked_in"), Tone: "info"}
	}
	return ui.Cell{Text: vehicles.CodeLabel("repair.stage", state), Tone: visits.Stage(state).Tone()}
}

func alertTable(name string, alerts []fleets.Alert) table {
	return newTable(name, headings("vehicle", "reason", "date", "note"), alerts, func(alert fleets.Alert) []cell {
		return []cell{vehicleCell(alert.Vehicle), textCell(alert.Text), dayCell(alert.Day), {Cell: alertNote(alert.Alert)}}
	})
}

func alertNote(alert vehiclefacts.Alert) ui.Cell {
	switch {
	case alert.Overdue:
		return ui.Cell{Text: alert.Status(), Tone: "bad"}
	case alert.Estimated:
		return ui.Cell{Text: alert.Timing}
	}
	return ui.Cell{}
}

func (l layout) verdicts() table {
	return newTable("verdicts", headings("vehicle", "verdict", "reason"), l.Doubtful, func(v *fleets.Vehicle) []cell {
		return []cell{vehicleCell(v), verdictCell(v), rawCell(v.Doubt[l.printer.Language])}
	})
}

func (l layout) models() table {
	columns := slices.Concat(headings("model", "vehicles", "km"), l.costColumns("cost"), l.costColumns("rate"))
	return newTable("models", columns, l.Models.Ranked(), func(name string) []cell {
		totals, label := l.Models[name], rawCell(cmp.Or(name, l.printer.T("fleet.unknown")))
		return slices.Concat([]cell{label, countCell(totals.Vehicles), kmCell(totals)},
			l.costCells(totals.Cost), l.rateCells(totals))
	})
}

// kmCell returns the cell for the distance driven. The cell is empty if no distance was measured.
func kmCell(totals *fleets.Totals) cell {
	if totals.KM == 0 {
		return cell{}
	}
	return countCell(int(math.Round(totals.KM)))
}

func (l layout) components() table {
	columns := append(headings("component", "repairs", "lines", "vehicles"), l.costColumns("cost")...)
	return newTable("components", columns, l.Components.Ranked(), func(name string) []cell {
		totals := l.Components[name]
		return append([]cell{
			textCell(component(name)), countCell(totals.Repairs), countCell(totals.Lines), countCell(totals.Vehicles),
		}, l.costCells(totals.Cost)...)
	})
}

func (l layout) workshops() table {
	columns := slices.Concat(headings("workshop", "vehicles", "lines"), l.costColumns("cost"), l.downtimeColumns())
	return newTable("workshops", columns, l.Workshops.Ranked(), func(name string) []cell {
		totals := l.Workshops[name]
		return slices.Concat([]cell{textCell(l.memberName(name)), countCell(totals.Vehicles), countCell(totals.Lines)},
			l.costCells(totals.Cost), l.downtimeCells(totals.DowntimeDays))
	})
}

func (l layout) expected() table {
	kinds, estimate := l.ExpectedRepairs()
	columns := headings("component", "expected", "basis")
	return table{name: "expected", columns: columns, length: kinds, row: func(i int) []cell {
		e := estimate()[i]
		return []cell{textCell(component(e.Basis.Kind)), countCell(int(math.Round(e.Vehicles))), textCell(basis(e.Basis))}
	}}
}

func basis(rate forecast.RepairRate) i18n.Message {
	return i18n.M("forecast.repairs.peers", "repairs", rate.Repairs, "vehicles", rate.Vehicles)
}

func (l layout) allVehicles() table {
	columns := slices.Concat(headings("vehicle", "vin", "model", "km", "downtime"),
		l.costColumns("cost"), l.costColumns("rate"))
	return newTable("vehicles", columns, l.Vehicles, func(v *fleets.Vehicle) []cell {
		return slices.Concat(
			[]cell{vehicleCell(v), rawCell(v.VIN), rawCell(v.Name()), kmCell(&v.Totals), decimalCell(v.Totals.DowntimeDays)},
			l.costCells(v.Totals.Cost), l.rateCells(&v.Totals))
	})
}

func (l layout) work() table {
	columns := append(headings("vehicle", "date", "workshop", "component"), l.costColumns("cost")...)
	return newTable(workTable, columns, l.Work, func(work fleets.Work) []cell {
		return append([]cell{
			vehicleCell(work.Vehicle), l.dateCell(work.Visit.At), textCell(l.memberName(work.Visit.Workshop)),
			textCell(component(work.Work)),
		}, l.costCells(fleets.Costs{work.Cost})...)
	})
}

// costColumns returns one column for each of the report's currencies.
func (l layout) costColumns(name string) (columns []ui.Column) {
	for _, sum := range l.Total.Cost {
		columns = append(columns, ui.Column{Label: i18n.M("fleet.column."+name, "currency", sum.Currency)})
	}
	return columns
}

// costCells returns one cell for each currency. A cell is empty if no price is known, because zero would suggest
// that the work was free.
func (l layout) costCells(costs fleets.Costs) []cell {
	cells := make([]cell, len(l.Total.Cost))
	for i, sum := range l.Total.Cost {
		if amount := costs.In(sum.Currency); !amount.IsZero() {
			cells[i] = moneyCell(amount)
		}
	}
	return cells
}

func (l layout) rateCells(totals *fleets.Totals) []cell { return l.costCells(ratesOf(totals)) }

// ratesOf returns the cost per 1,000 km. At that scale, two decimal places are precise enough.
func ratesOf(totals *fleets.Totals) (rates fleets.Costs) {
	for _, sum := range totals.Cost {
		if rate, ok := totals.PerKM(sum.Currency); ok {
			rates = append(rates, scalar.Amount{Hundredths: int64(math.Round(rate * 1000 * 100)), Currency: sum.Currency})
		}
	}
	return rates
}

func (l layout) downtimeColumns() []ui.Column {
	if l.DailyCost.IsZero() {
		return headings("downtime")
	}
	cost := i18n.M("fleet.column.downtime_cost", "currency", l.DailyCost.Currency)
	return append(headings("downtime"), ui.Column{Label: cost})
}

func (l layout) downtimeCells(days float64) []cell {
	if l.DailyCost.IsZero() {
		return []cell{decimalCell(days)}
	}
	return []cell{decimalCell(days), moneyCell(l.DowntimeCost(days))}
}
