package workshop

import (
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// savedVisitView is the data of visit-saved.html.
type savedVisitView struct {
	orderView
	Heading      i18n.Message
	Problem      i18n.Message // why a button had no effect
	Correction   i18n.Message // how the vehicle's history differs from the order
	ProgressForm form.View
	Activity     []Activity
	Panels       []OrderPanel
	Editor       string
	Pending      bool
	Refusal      *i18n.Error // nil unless the log refused a record
	SentFiles    int         // number of unerased files attached to pending or accepted records

	CanInvoice   bool
	CanOpenCases bool
	CanAmend     bool
	CanCorrect   bool
	TypedMileage string // of a rejected correction
	Errors       form.Errors
}

type step struct {
	Label         i18n.Message
	Done, Current bool
}

// Steps returns the order's progress. A cancelled order has none.
func (v savedVisitView) Steps() (steps []step) {
	current := slices.IndexFunc(lanes, func(l lane) bool { return slices.Contains(l.stages, v.Stage) })
	for i, l := range lanes {
		if current >= 0 && (l.name != "waiting" || i == current) {
			steps = append(steps, step{Label: l.label(), Done: i < current, Current: i == current})
		}
	}
	return steps
}

// Badge returns the order's stage.
func (v savedVisitView) Badge() ui.Cell { return stageBadge(v.Stage) }

// InvoiceBadge returns the state of the order's invoice.
func (v savedVisitView) InvoiceBadge() ui.Cell {
	if !v.CanInvoice {
		return ui.Cell{}
	}
	return invoiceBadge(v.Invoicing())
}

// EmptyBase returns visits.EmptyBase.
func (savedVisitView) EmptyBase() string { return visits.EmptyBase }

// CanSendEstimate reports whether the order has priced jobs about which the customer has not been asked.
func (v savedVisitView) CanSendEstimate() bool {
	estimate := v.Estimate()
	return v.State == visits.Open && v.Stage != visits.AwaitingApproval && !estimate.Net.IsZero() && !estimate.Incomplete
}

// NextStep names the primary action of an open order: edit, estimate or review. It is empty while the order waits.
func (v savedVisitView) NextStep() string {
	undecided := len(v.Estimate().Jobs) > 0
	switch {
	case v.Reading() == nil, !v.HasWork(), len(v.Conflicts) > 0:
		return "edit"
	case v.CanSendEstimate() && (v.InPortal || v.Asked):
		return "estimate"
	case undecided && v.Stage == visits.AwaitingApproval:
		return ""
	case undecided && v.Asked:
		return "edit"
	}
	return "review"
}

func (p visitPages) renderSaved(r *ui.Request, v *visits.Visit, problems form.Errors) error {
	review, err := p.Visits.LookUp(r.Context(), r.Principal, v)
	if err != nil {
		return err
	}
	view := savedVisitView{
		orderView: newOrderView(r, review, problems), Heading: orderTitle(visits.Row{Order: v.Order, Progress: v.Progress}),
		Correction: p.Visits.Correction(r.Context(), v), Pending: v.Outcome.Has(submit.Pending),
		ProgressForm: progressForm(r, v, problems), Editor: p.Visits.NewEditor(),
		CanInvoice: r.Principal.Can(authz.ManageBilling), CanOpenCases: r.Principal.Can(authz.OpenCases),
		CanAmend:   r.Principal.Can(visits.AmendOrders),
		CanCorrect: p.Visits.Correctable(v), TypedMileage: r.PostForm.Get("km"), Errors: problems,
	}
	if !r.Posted("progress") && !r.PostForm.Has("estimate") {
		if view.Problem = problems[""]; view.Problem.IsZero() {
			view.Problem = problems["stage"]
		}
	}
	for _, recall := range review.Recalls {
		if recall.AwaitsReopening && v.Work() != nil && v.HasRecall(recall.Campaign) && view.Correction.IsZero() {
			view.Correction = i18n.M("repair.recall.awaits_reopening", "number", recall.Campaign)
		}
	}
	view.Refusal, _ = errors.AsType[*i18n.Error](v.Outcome.Err())
	for _, file := range v.Attachments {
		if file.State != attachments.Erased && !slices.Contains(v.UnsentFiles(), file) {
			view.SentFiles++
		}
	}
	recalls, err := p.publishedRecalls(r, review)
	if view.Facts = append(view.Facts, recalls...); err != nil {
		return err
	}
	events, err := p.Visits.Trail(r.Context(), r.Principal, v)
	for _, event := range events {
		view.Activity = append(view.Activity, DescribeEvent(event))
	}
	for _, source := range p.OrderPanels {
		panel, errPanel := source(r, v)
		if !view.Correction.IsZero() {
			panel.Action = ui.Link{} // nothing is claimed for work that the history does not confirm
		}
		if err = errors.Join(err, errPanel); len(panel.Table.Rows) > 0 || panel.Action.URL != "" {
			view.Panels = append(view.Panels, panel)
		}
	}
	if err != nil {
		return err
	}
	page := ui.Page{Template: "visit-saved", Title: view.Heading, Section: "orders", URL: v.Path()}
	return r.Render(ui.FormStatus(problems), page, view)
}
