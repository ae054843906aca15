package workshop

import (
	"errors"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// orderView is the data that the pages of a saved repair order share.
type orderView struct {
	*visits.Review
	Facts      []form.Fact
	Host       string
	ShowPrices bool
	Decision   *decisionForm // nil if the user has nothing to record
}

func newOrderView(r *ui.Request, review *visits.Review, problems form.Errors) orderView {
	return orderView{
		Review: review, Facts: checkInFacts(review, r.Printer.Language), Host: r.HostName,
		ShowPrices: r.Principal.Can(authz.ViewPrices), Decision: newDecisionForm(r, review.Visit, problems),
	}
}

// Supply returns the badge that shows where a part comes from.
func (v orderView) Supply(job work.PricedJob, charge work.Charge) ui.Cell {
	covered, stocked := v.InStock[charge.Number]
	switch {
	case charge.Kind != work.PartCharge, job.Declined():
	case charge.Delivered:
		return ui.Cell{Tone: "good", Text: i18n.M("repair.supply.delivered")}
	case stocked && !covered:
		return ui.Cell{Tone: "warn", Text: i18n.M("repair.supply.short")}
	case stocked && v.WorkID != 0:
		return ui.Cell{Tone: "none", Text: i18n.M("repair.supply.fitted")}
	case stocked:
		return ui.Cell{Tone: "good", Text: i18n.M("repair.supply.reserved")}
	}
	return ui.Cell{}
}

func (p visitPages) review(r *ui.Request) error {
	v, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	if !v.Editable() || v.Reading() == nil {
		return r.Redirect(v.Path())
	}
	review, err := p.Visits.ReviewClosing(r.Context(), r.Principal, v)
	if err != nil {
		return err
	}
	if len(review.Errors) > 0 {
		return p.renderForm(r, http.StatusUnprocessableEntity, review)
	}
	view := newOrderView(r, review, nil)
	if view.Decision != nil {
		view.Decision.Next = "review"
	}
	return r.Render(http.StatusOK, ui.Page{Template: "visit-review", Title: i18n.M("repair.review"), Section: "orders"}, view)
}

func (p visitPages) finish(r *ui.Request) error {
	id := r.PathValue("id")
	err := p.Visits.Finish(r.Context(), r.Principal, id, readEdit(r).Revision, r.PostForm.Has("collected"))
	if problems, ok := errors.AsType[form.Errors](err); ok && problems[""].IsZero() {
		return r.Redirect("/visit/" + id + "/review")
	}
	return p.showResult(r, err)
}

func (p visitPages) setProgress(r *ui.Request) error {
	posted := func(prefix string) visits.Progress {
		return visits.Progress{
			Stage:    visits.Stage(r.PostFormValue(prefix + "stage")),
			Expected: scalar.NormaliseDay(r.PostFormValue(prefix + "expected")),
			Time:     visits.NormaliseTime(r.PostFormValue(prefix + "time")),
		}
	}
	err := p.Visits.SetProgress(r.Context(), r.Principal, r.PathValue("id"), posted("seen_"), posted(""),
		r.PostForm.Has("overbook"))
	return p.showResult(r, err)
}

func progressForm(r *ui.Request, v *visits.Visit, problems form.Errors) form.View {
	view := form.View{Action: v.Path() + "/progress", Spec: form.Spec{
		Name: "progress", Submit: i18n.M("repair.progress.save"),
		Fields: []form.Field{
			{Name: "seen_stage", Kind: form.Hidden, Value: string(v.Stage)},
			{Name: "seen_expected", Kind: form.Hidden, Value: v.Expected},
			{
				Name: "stage", Kind: form.Select, Label: i18n.M("column.state"), Value: string(v.Stage),
				Options: form.Options(v.Stages(), visits.Stage.Label),
			},
			{Name: "expected", Kind: form.Date, Label: i18n.M("repair.expected"), Value: v.Expected, Inline: true},
			{Name: "time", Kind: form.Time, Label: i18n.M("repair.time"), Value: v.Time, Inline: true},
		},
	}}
	if r.Posted("progress") {
		view.Values, view.Errors = r.PostForm, problems
	}
	if !problems["overbook"].IsZero() {
		view.Fields = append(view.Fields, form.Field{
			Name: "overbook", Kind: form.Checkboxes, Label: i18n.M("diary.title"),
			Options: []form.Option{{Value: "yes", Label: i18n.M("diary.overbook")}},
		})
	}
	return view
}

func (p visitPages) jobSheet(r *ui.Request) error {
	v, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	review, err := p.Visits.LookUp(r.Context(), r.Principal, v)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "job-sheet", Title: i18n.M("repair.sheet"), Section: "orders"}
	return r.Render(http.StatusOK, page, newOrderView(r, review, nil))
}
