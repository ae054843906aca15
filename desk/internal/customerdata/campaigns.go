package customerdata

import (
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/export"
)

// campaignPage shows the outcomes of a campaign, with the form that deletes it.
type campaignPage struct{ pages }

func campaignPath(id int64) string { return fmt.Sprint("/campaigns/", id) }

func campaignID(r *ui.Request) int64 { return r.PathID("segmentcampaign") }

func periodLabel(c segments.Campaign) i18n.Message {
	first, last := c.Period()
	return i18n.M("segments.campaign.from_to", "first", i18n.Day(first), "last", i18n.Day(last))
}

func (p campaignPage) Render(r *ui.Request, errs form.Errors) error {
	c, err := p.Segments.Campaign(r.Context(), r.Principal, campaignID(r))
	if err != nil {
		return err
	}
	view := struct {
		segments.Campaign
		Labels                       []i18n.Message // of the conditions
		Measured, Contacted, Control i18n.Message
		Outcomes                     ui.Table
		Trend                        *ui.Chart
		Delete                       form.View
	}{Campaign: c, Labels: conditionLabels(c.Filter), Measured: periodLabel(c)}
	deletion := deletionSpec(i18n.M("segments.campaign.delete"), i18n.M("segments.campaign.delete.confirm"))
	view.Delete = r.Present(deletion, errs)
	if c.Ready {
		results, err := p.Segments.Measure(r.Context(), r.Principal, c.ID)
		if err != nil {
			return err
		}
		view.Contacted, view.Control = i18n.Value(results.Members.Contacted), i18n.Value(results.Members.Control)
		view.Outcomes, view.Trend = outcomeTable(results), responseChart(c, results, p.Now())
	}
	return r.Render(ui.FormStatus(errs), r.Page("campaign-outcomes", "segments", i18n.Raw(c.Name)), view)
}

func outcomeTable(results segments.Results) ui.Table {
	list := ui.NewTable(ui.Pager{},
		i18n.M("flows.data"), i18n.M("segments.campaign.contacted"), i18n.M("segments.campaign.control"))
	for _, o := range results.Outcomes {
		row := []ui.Cell{{Text: segments.KindLabel(o.Kind)}, {Text: i18n.M("segments.outcome.unavailable")}, {}}
		if o.Available {
			row[1] = outcomeCell(o.Customers.Contacted, o.Events.Contacted, results.Members.Contacted)
			row[2] = outcomeCell(o.Customers.Control, o.Events.Control, results.Members.Control)
		}
		list.Rows = append(list.Rows, row)
	}
	return list
}

// share returns a percentage with one decimal place.
func share(customers, groupSize int64) i18n.Hundredths {
	return i18n.Hundredths(10 * ((1000*customers + groupSize/2) / groupSize))
}

// responseChart shows the share of each group that had responded by evenly spaced days, up to today. It is nil if no
// outcome can be measured.
func responseChart(c segments.Campaign, results segments.Results, now time.Time) *ui.Chart {
	const maxPoints = 10
	firstDay, lastDay := c.Period()
	first, _ := time.Parse(time.DateOnly, firstDay) // the service has validated the period
	last, _ := time.Parse(time.DateOnly, min(lastDay, now.UTC().Format(time.DateOnly)))
	measurable := slices.ContainsFunc(results.Outcomes, func(o segments.Outcome) bool { return o.Available })
	if !measurable || results.Members.Contacted == 0 || last.Before(first) {
		return nil
	}
	chart := &ui.Chart{
		Title: i18n.M("segments.trend"), Axis: i18n.M("segments.trend.day"),
		Series: []i18n.Message{i18n.M("segments.campaign.contacted")},
	}
	if results.Members.Control > 0 {
		chart.Series = append(chart.Series, i18n.M("segments.campaign.control"))
	}
	value := func(customers, groupSize int64) ui.ChartValue {
		percent := share(customers, groupSize)
		text := i18n.M("segments.outcome.customers", "count", customers, "percent", percent)
		return ui.ChartValue{Value: float64(percent) / 100, Text: text}
	}
	step := int(last.Sub(first).Hours()/24)/maxPoints + 1
	for day := last; !day.Before(first); day = day.AddDate(0, 0, -step) {
		var responded segments.Groups
		for responseDay, groups := range results.FirstResponses {
			if responseDay <= day.Format(time.DateOnly) {
				responded.Add(groups)
			}
		}
		point := ui.DayPoint(day, value(responded.Contacted, results.Members.Contacted))
		if results.Members.Control > 0 {
			point.Values = append(point.Values, value(responded.Control, results.Members.Control))
		}
		chart.Points = slices.Insert(chart.Points, 0, point)
	}
	return chart
}

func outcomeCell(customers, events, groupSize int64) ui.Cell {
	if groupSize == 0 {
		return ui.Cell{}
	}
	return ui.Cell{
		Text:   i18n.M("segments.outcome.customers", "count", customers, "percent", share(customers, groupSize)),
		Detail: i18n.M("segments.outcome.events", "events", events),
	}
}

func (p campaignPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	c, err := p.Segments.Campaign(r.Context(), r.Principal, campaignID(r))
	if err != nil {
		return "", err
	}
	if err := requireConfirmation(r); err != nil {
		return "", err
	}
	return segmentPath(c.Segment), p.Segments.DeleteCampaign(r.Context(), r.Principal, c.ID)
}

func (p pages) downloadCampaign(r *ui.Request) error {
	write, err := p.Segments.ExportCampaign(r.Context(), r.Principal, campaignID(r))
	if err != nil {
		return err
	}
	return r.Stream(fmt.Sprintf("campaign-%d.csv", campaignID(r)), export.CSVType, write)
}
