package customerdata

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/internal/scalar"
)

func segmentPath(id int64) string { return fmt.Sprint("/segments/", id) }

func conditionLabels(filter segments.Filter) (labels []i18n.Message) {
	for _, condition := range filter.Conditions {
		label := condition.Label()
		if condition.Exclude {
			label = i18n.M("segments.except", "condition", label)
		}
		labels = append(labels, label)
	}
	return labels
}

func (p pages) listSegments(r *ui.Request) error {
	page, err := p.Segments.List(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := ui.NewTable(r.Pager("after", page.Next),
		i18n.M("segments.name"), i18n.M("segments.function"), i18n.M("segments.conditions"))
	for _, s := range page.Items {
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: i18n.Raw(s.Name), URL: segmentPath(s.ID)},
			{Text: segments.FunctionLabel(s.Function), Detail: s.Purpose.Label()},
			{Text: i18n.Value(conditionLabels(s.Filter))},
		})
	}
	return r.Render(http.StatusOK, r.Page("segments", "segments", i18n.M("segments.title")), list)
}

// segmentPage shows a segment's members and campaigns, with the form that starts a campaign.
type segmentPage struct{ pages }

type segmentView struct {
	segments.Segment
	Owner              i18n.Message
	Labels             []i18n.Message // of the conditions
	Count              i18n.Message   // zero after the first page of members, because counting reads every customer
	Members, Campaigns ui.Table
	Start              form.View
}

func (p segmentPage) Render(r *ui.Request, errs form.Errors) error {
	segment, err := p.Segments.Get(r.Context(), r.Principal, r.PathID("segment"))
	if err != nil {
		return err
	}
	view := segmentView{
		Segment: segment, Owner: segments.FunctionLabel(segment.Function), Labels: conditionLabels(segment.Filter),
		Start: r.Present(campaignSpec(p.Now()), errs),
	}
	hasMembers := true
	if r.FormValue("after") == "" {
		count, err := p.Segments.Count(r.Context(), r.Principal, segment.ID)
		if err != nil {
			return err
		}
		view.Count, hasMembers = i18n.Value(count), count > 0
	}
	if hasMembers {
		if view.Members, err = p.memberTable(r, segment.ID); err != nil {
			return err
		}
	}
	if view.Campaigns, err = p.campaignTable(r, segment.ID); err != nil {
		return err
	}
	return r.Render(ui.FormStatus(errs), r.Page("segment", "segments", i18n.Raw(segment.Name)), view)
}

func (p segmentPage) memberTable(r *ui.Request, segment int64) (ui.Table, error) {
	page, err := p.Segments.Members(r.Context(), r.Principal, segment, r.FormValue("after"))
	list := ui.NewTable(r.Pager("after", page.Next),
		facts.FieldLabel("customer"), facts.FieldLabel("name"), facts.FieldLabel("email"), facts.FieldLabel("phone"))
	for _, m := range page.Items {
		name := ui.TextCell(m.Name)
		if m.Name == "" {
			name = ui.Cell{Tone: "none", Text: i18n.M("segments.member.withheld")}
		}
		list.Rows = append(list.Rows, []ui.Cell{
			ui.TextCell(fmt.Sprint(m.Customer)), name, ui.TextCell(m.Email), ui.TextCell(m.Phone),
		})
	}
	return list, err
}

func (p segmentPage) campaignTable(r *ui.Request, segment int64) (ui.Table, error) {
	page, err := p.Segments.Campaigns(r.Context(), r.Principal, segment, r.FormValue("campaigns"))
	list := ui.NewTable(r.Pager("campaigns", page.Next), i18n.M("segments.name"), i18n.M("segments.campaign.period"))
	for _, c := range page.Items {
		list.Rows = append(list.Rows, []ui.Cell{{Text: i18n.Raw(c.Name), URL: campaignPath(c.ID)}, {Text: periodLabel(c)}})
	}
	return list, err
}

func campaignSpec(now time.Time) form.Spec {
	control := form.Field{
		Name: "control", Kind: form.Select, Label: i18n.M("segments.campaign.control"),
		Help: i18n.M("segments.campaign.control.help"), Value: "10",
	}
	for _, percent := range segments.ControlPercents {
		control.Options = append(control.Options,
			form.Option{Value: fmt.Sprint(percent), Label: i18n.M("segments.percent", "percent", percent)})
	}
	return form.Spec{
		Name: "campaign", Submit: i18n.M("segments.campaign.start"), Footnote: i18n.M("segments.campaign.start.help"),
		Fields: []form.Field{
			{Name: "name", Kind: form.Text, Label: i18n.M("segments.name"), Required: true},
			{Name: "sent", Kind: form.Date, Label: i18n.M("segments.campaign.sent"), Value: now.Format(time.DateOnly)},
			{Name: "days", Kind: form.Text, Label: i18n.M("segments.campaign.days"), Value: "30"},
			control,
		},
	}
}

func (p segmentPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	posted := r.PostFormValue
	id, err := p.Segments.StartCampaign(r.Context(), r.Principal, posted("id"), segments.Plan{
		Segment: r.PathID("segment"), Name: strings.TrimSpace(posted("name")),
		Sent: scalar.NormaliseDay(posted("sent")),
		Days: ui.WholeNumber(posted("days")), ControlPercent: ui.WholeNumber(posted("control")),
	})
	return campaignPath(id), err
}

func (p pages) downloadSegment(r *ui.Request) error {
	id := r.PathID("segment")
	write, err := p.Segments.Export(r.Context(), r.Principal, id)
	if err != nil {
		return err
	}
	return r.Stream(fmt.Sprintf("segment-%d.csv", id), export.CSVType, write)
}
