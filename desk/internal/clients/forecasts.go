package clients

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/answers"
)

type outlookView struct {
	*outlook.Outlook
	Distance, NextService []i18n.Message // the estimate, followed by its basis
	Vehicle               vehicles.Summary
	RepairTable           ui.Table
	ValueChart            ui.Chart
	ValueNow              *outlook.Value // nil if the value is unknown
	Engine                form.View
}

var engineSpec = form.Spec{Name: "engine", Fields: []form.Field{
	{Name: "litres", Kind: form.Text, Label: i18n.M("forecast.litres")},
	{Name: "gearbox", Kind: form.Select, Label: i18n.M("forecast.gearbox"), Options: []form.Option{
		{Value: "manual", Label: i18n.M("forecast.manual")}, {Value: "automatic", Label: i18n.M("forecast.automatic")},
	}},
}}

func parseEngine(r *ui.Request) (outlook.Engine, form.Errors) {
	typed := strings.TrimSpace(r.FormValue("litres"))
	if typed == "" {
		return outlook.Engine{}, nil
	}
	litres, err := strconv.ParseFloat(strings.Replace(typed, ",", ".", 1), 64)
	if err != nil || !(litres >= 0.5 && litres <= 9) {
		return outlook.Engine{}, form.Errors{"litres": i18n.M("forecast.litres.invalid")}
	}
	return outlook.Engine{Litres: litres, Gearbox: r.FormValue("gearbox")}, nil
}

func (p fleetPages) showOutlook(r *ui.Request) error {
	vin, err := pathVIN(r)
	if err != nil {
		return err
	}
	engine, errs := parseEngine(r)
	o, err := p.Outlook.Of(r.Context(), r.Principal, vin, engine)
	if err != nil {
		return err
	}
	view := outlookView{
		Outlook: o, Distance: describeDistance(o), NextService: describeService(o),
		RepairTable: repairTable(o.Repairs), Engine: form.View{Spec: engineSpec, Values: r.URL.Query(), Errors: errs},
	}
	if view.Vehicle, err = p.Vehicles.Identify(r.Context(), r.Principal, vin); err != nil {
		return err
	}
	if values := slices.SortedFunc(slices.Values(o.Values), func(a, b outlook.Value) int { return a.At.Compare(b.At) }); len(values) > 0 {
		view.ValueNow, view.ValueChart = &values[len(values)-1], valueChart(values)
	}
	return r.Render(ui.FormStatus(errs), r.Page("forecast", vehicleSection(r), i18n.M("forecast.title")), view)
}

func describeDistance(o *outlook.Outlook) []i18n.Message {
	if o.Pace == nil {
		return []i18n.Message{i18n.M("forecast.withheld"), i18n.M("forecast.distance.needs")}
	}
	rounded := func(km float64) i18n.Message {
		if o.Unit == "SMI" {
			km /= float64(dataset.Miles)
		}
		return i18n.Distance(int64(math.Round(km/100))*100, o.Unit)
	}
	at := o.Now.Add(forecast.Horizon)
	distance := o.Pace.DistanceAt(at)
	return []i18n.Message{
		i18n.M("forecast.distance.range",
			"day", i18n.Date(at), "low", rounded(distance.Low), "high", rounded(distance.High)),
		i18n.M("forecast.distance.basis",
			"distance", rounded(o.Pace.PerYear()), "from", i18n.Date(o.Pace.From.At), "to", i18n.Date(o.Pace.To.At)),
	}
}

func describeService(o *outlook.Outlook) []i18n.Message {
	switch dates := o.Service; {
	case o.ServiceState == answers.Overdue:
		return []i18n.Message{i18n.M("fleet.overdue"), i18n.M("forecast.service.recorded")}
	case o.ServiceState == answers.Due:
		return []i18n.Message{i18n.M("forecast.service.due"), i18n.M("forecast.service.recorded")}
	case dates.Likely == "":
		return []i18n.Message{i18n.M("forecast.withheld"), i18n.M("forecast.service.needs")}
	case dates.Low == dates.High:
		return []i18n.Message{i18n.Value(i18n.Day(dates.High)), i18n.M("forecast.service.recorded")}
	default:
		return []i18n.Message{
			i18n.M("forecast.between", "low", i18n.Day(dates.Low), "high", i18n.Day(dates.High)),
			i18n.M("forecast.service.basis"),
		}
	}
}

func repairTable(chances []outlook.RepairChance) ui.Table {
	t := ui.Table{Columns: headings("component", "chance", "own_repairs", "basis")}
	for _, c := range chances {
		// Never show 0% or 100%, because an estimate is never certain.
		percent := min(99, max(1, int(math.Round(100*c.Chance))))
		t.Rows = append(t.Rows, []ui.Cell{
			{Text: component(c.Peers.Kind)}, {Text: i18n.M("forecast.percent", "percent", percent), Numeric: true},
			{Text: i18n.Value(c.Own), Numeric: true}, {Text: basis(c.Peers)},
		})
	}
	return t
}

func valueChart(values []outlook.Value) ui.Chart {
	chart := ui.Chart{
		Title: i18n.M("forecast.value"), Axis: i18n.M("fleet.column.date"),
		Series: []i18n.Message{i18n.M("fleet.column.value"), i18n.M("forecast.value.low"), i18n.M("forecast.value.high")},
	}
	point := func(price scalar.Amount) ui.ChartValue {
		return ui.ChartValue{Value: float64(price.Hundredths) / 100, Text: i18n.Value(price)}
	}
	for _, v := range values {
		chart.Points = append(chart.Points, ui.MonthPoint(v.At, point(v.Price.Likely), point(v.Price.Low), point(v.Price.High)))
	}
	return chart
}
