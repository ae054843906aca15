package customerdata

import (
	"fmt"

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
		view.Outcomes = outcomeTable(results)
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

func outcomeCell(customers, events, groupSize int64) ui.Cell {
	if groupSize == 0 {
		return ui.Cell{}
	}
	tenthsOfPercent := (1000*customers + groupSize/2) / groupSize
	return ui.Cell{
		Text:   i18n.M("segments.outcome.customers", "count", customers, "percent", i18n.Hundredths(10*tenthsOfPercent)),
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
