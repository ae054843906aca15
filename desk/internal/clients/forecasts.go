package clients

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
	"github.com/milepost-log/milepost/verify/answers"
)

type outlookView struct {
	*outlook.Outlook
	Distance, NextService   []i18n.Message // the estimate, followed by its basis
	RepairTable, ValueTable ui.Table
	Engine                  form.View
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
	return r.Render(ui.FormStatus(errs), r.Page("forecast", vehicleSection(r), i18n.M("forecast.title")), outlookView{
		Outlook: o, Distance: describeDistance(o), NextService: describeService(o),
		RepairTable: repairTable(o.Repairs), ValueTable: valueTable(o.Values),
		Engine: form.View{Spec: engineSpec, Values: r.URL.Query(), Errors: errs},
	})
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

func valueTable(values []outlook.Value) ui.Table {
	t := ui.Table{Columns: headings("date", "value", "basis")}
	for _, v := range values {
		t.Rows = append(t.Rows, []ui.Cell{
			dayCell(v.At.Format(time.DateOnly)).Cell,
			{
				Text: i18n.Value(v.Price.Likely), Numeric: true,
				Detail: i18n.M("forecast.between", "low", v.Price.Low, "high", v.Price.High),
			},
			{Text: i18n.M("forecast.value.basis", "count", v.Listings, "month", v.File.Month),
				Detail: i18n.Raw(v.File.Source)},
		})
	}
	return t
}
