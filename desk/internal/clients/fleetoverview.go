package clients

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
)

const (
	maxMonthBars  = 25 // a longer period is drawn by year
	rankedRows    = 8
	attentionRows = 4 // of each kind
)

// fleetOverview is the first tab of the fleet report.
type fleetOverview struct {
	Tiles     []tile
	Charts    []costCharts // one for each currency
	Unpriced  i18n.Message
	ModelsURL string
	Attention ui.Table
}

type costCharts struct{ Periods, Models ui.Chart }

func (l layout) overview() *fleetOverview {
	overview := &fleetOverview{
		Tiles: l.tiles(), Unpriced: l.unpriced(), ModelsURL: l.tableLink("models"), Attention: l.attention(),
	}
	for _, sum := range l.Total.Cost {
		overview.Charts = append(overview.Charts, costCharts{l.periodChart(sum.Currency), l.modelChart(sum.Currency)})
	}
	return overview
}

func amountValue(hundredths int64, currency string) ui.ChartValue {
	amount := scalar.Amount{Hundredths: hundredths, Currency: currency}
	return ui.ChartValue{Value: float64(hundredths) / 100, Text: i18n.Value(amount)}
}

// periodChart draws the costs by month or year. A long period is limited to the years with work, of which there must be
// at least one.
func (l layout) periodChart(currency string) ui.Chart {
	chart := ui.Chart{
		Title: i18n.M("fleet.chart.months", "currency", currency), Axis: i18n.M("fleet.column.month"), Stacked: true,
		Series: []i18n.Message{i18n.M("fleet.chart.maintenance"), i18n.M("fleet.column.repairs")},
	}
	first, last, step := fleets.MonthOf(l.From), fleets.MonthOf(l.lastDay()), fleets.Month(1)
	if last-first >= maxMonthBars {
		worked := slices.Sorted(maps.Keys(l.Months))
		first, last, step = worked[0]/12*12, worked[len(worked)-1], 12
		chart.Title, chart.Axis = i18n.M("fleet.chart.years", "currency", currency), i18n.M("history.filter.year")
	}
	for start := first; start <= last; start += step {
		var maintenance, repairs int64
		for month := start; month < start+step; month++ {
			if spending := l.Months[month]; spending != nil {
				maintenance += spending.Maintenance.In(currency).Hundredths
				repairs += spending.Repairs.In(currency).Hundredths
			}
		}
		point := ui.MonthPoint(start.Start(), amountValue(maintenance, currency), amountValue(repairs, currency))
		if step > 1 {
			point.Label, point.Tick = i18n.Raw(strconv.Itoa(start.Start().Year())), i18n.Message{}
		}
		chart.Points = append(chart.Points, point)
	}
	return chart
}

// modelChart ranks the most expensive models by their cost per 1,000 km.
func (l layout) modelChart(currency string) ui.Chart {
	chart := ui.Chart{Title: i18n.M("fleet.chart.models")}
	for _, name := range l.Models.Ranked() {
		rate := ratesOf(l.Models[name]).In(currency)
		if rate.IsZero() {
			continue
		}
		point := ui.ChartPoint{Label: i18n.M("fleet.unknown"), Values: []ui.ChartValue{amountValue(rate.Hundredths, currency)}}
		if name != "" {
			point.Label, point.URL = i18n.Raw(name), l.link("/fleet", "table", "vehicles", "model", name)
		}
		chart.Points = append(chart.Points, point)
	}
	return highestFirst(chart)
}

// highestFirst limits a ranking to its highest points.
func highestFirst(chart ui.Chart) ui.Chart {
	slices.SortStableFunc(chart.Points, func(a, b ui.ChartPoint) int {
		return cmp.Compare(b.Values[0].Value, a.Values[0].Value)
	})
	chart.Points = chart.Points[:min(len(chart.Points), rankedRows)]
	return chart
}

// rankings returns the charts above a table: the cost in each currency, and one other measure. It omits empty charts.
func (l layout) rankings(table string) (charts []ui.Chart) {
	groups, label := l.Components, component
	other, measure := i18n.M("fleet.column.lines"), func(t *fleets.Totals) cell { return countCell(t.Lines) }
	switch table {
	case "components":
	case "workshops":
		groups, label = l.Workshops, l.memberName
		other, measure = i18n.M("fleet.column.downtime"), func(t *fleets.Totals) cell { return decimalCell(t.DowntimeDays) }
	default:
		return nil
	}
	rank := func(title i18n.Message, measure func(*fleets.Totals) cell) {
		chart := ui.Chart{Title: title}
		for _, name := range groups.Ranked() {
			if c := measure(groups[name]); c.number > 0 {
				value := ui.ChartValue{Value: c.number, Text: c.Text}
				chart.Points = append(chart.Points, ui.ChartPoint{Label: label(name), Values: []ui.ChartValue{value}})
			}
		}
		if len(chart.Points) > 0 {
			charts = append(charts, highestFirst(chart))
		}
	}
	for i, column := range l.costColumns("cost") {
		rank(column.Label, func(t *fleets.Totals) cell { return l.costCells(t.Cost)[i] })
	}
	rank(other, measure)
	return charts
}

// attention combines the most urgent rows of the tables that report problems.
func (l layout) attention() ui.Table {
	attention := ui.Table{Columns: headings("vehicle", "model", "state", "reason", "date")}
	add := func(v *fleets.Vehicle, state ui.Cell, reason i18n.Message, day string) {
		attention.Rows = append(attention.Rows,
			[]ui.Cell{vehicleCell(v).Cell, ui.TextCell(v.Name()), state, {Text: reason}, ui.DayCell(day)})
	}
	addAlerts := func(alerts []fleets.Alert, state i18n.Message) {
		for _, alert := range alerts[:min(len(alerts), attentionRows)] {
			badge := alertNote(alert.Alert)
			if !alert.Overdue {
				badge = ui.Cell{Text: state, Tone: "warn", Detail: badge.Text}
			}
			add(alert.Vehicle, badge, alert.Text, alert.Day)
		}
	}
	stays := slices.Clone(l.InWorkshop)
	slices.SortStableFunc(stays, func(a, b fleets.Stay) int { return awaitsClient(b) - awaitsClient(a) })
	for _, stay := range stays[:min(len(stays), attentionRows)] {
		add(stay.Vehicle, stayState(stay.State), i18n.M("fleet.at_workshop", "workshop", l.memberName(stay.Workshop)), stay.Expected)
	}
	addAlerts(l.Due, i18n.M("fleet.table.due"))
	for _, v := range l.Doubtful[:min(len(l.Doubtful), attentionRows)] {
		add(v, verdictCell(v).Cell, i18n.Raw(v.Doubt[l.printer.Language]), "")
	}
	addAlerts(l.Cover, i18n.M("fleet.table.cover"))
	return attention
}

// awaitsClient returns 1 if the workshop is waiting for an approval or a collection, and otherwise 0.
func awaitsClient(stay fleets.Stay) int {
	if stage := visits.Stage(stay.State); stage == visits.AwaitingApproval || stage == visits.Ready {
		return 1
	}
	return 0
}
