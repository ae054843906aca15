package workshop

import (
	"errors"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
)

// orderView is the data that the pages of a saved repair order share.
type orderView struct {
	*visits.Review
	OnFile visits.Contact
	Facts  []form.Fact
	Host   string
}

func (p visitPages) newOrderView(r *ui.Request, review *visits.Review) (view orderView, err error) {
	view = orderView{Review: review, Facts: checkInFacts(review, r.Printer.Language), Host: r.HostName}
	if view.OnFile, err = contactOnFile(r, p.Customers, review.Vehicle); err != nil {
		return view, err
	}
	// For a closed order, show the customer for whom the work was done, even if the vehicle now has another
	// customer.
	if review.State == visits.Closed {
		var customer customers.Customer
		if review.Customer != 0 && r.Principal.Can(authz.ViewCustomers) {
			customer, err = p.Customers.Get(r.Context(), r.Principal, review.Customer)
		}
		view.OnFile.Name, view.OnFile.Phone = customer.Name, customer.Phone
	}
	return view, err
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
	view, err := p.newOrderView(r, review)
	if err != nil {
		return err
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
		stage := visits.Stage(r.PostFormValue(prefix + "stage"))
		return visits.Progress{Stage: stage, Expected: scalar.NormaliseDay(r.PostFormValue(prefix + "expected"))}
	}
	return p.showResult(r, p.Visits.SetProgress(r.Context(), r.Principal, r.PathValue("id"), posted("seen_"), posted("")))
}

func progressForm(r *ui.Request, v *visits.Visit, problems form.Errors) form.View {
	var options []form.Option
	for _, stage := range v.Stages() {
		options = append(options, form.Option{Value: string(stage), Label: stage.Label()})
	}
	return form.View{Action: v.Path() + "/progress", Values: r.PostForm, Errors: problems, Spec: form.Spec{
		Name: "progress", Submit: i18n.M("repair.progress.save"),
		Fields: []form.Field{
			{Name: "seen_stage", Kind: form.Hidden, Value: string(v.Stage)},
			{Name: "seen_expected", Kind: form.Hidden, Value: v.Expected},
			{Name: "stage", Kind: form.Select, Label: i18n.M("column.state"), Value: string(v.Stage), Options: options},
			{Name: "expected", Kind: form.Date, Label: i18n.M("repair.expected"), Value: v.Expected},
		},
	}}
}

func (p visitPages) jobSheet(r *ui.Request) error {
	v, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	view, err := p.lookUpOrder(r, v)
	if err != nil {
		return err
	}
	return r.Render(http.StatusOK, ui.Page{Template: "job-sheet", Title: i18n.M("repair.sheet"), Section: "orders"}, view)
}

func (p visitPages) lookUpOrder(r *ui.Request, v *visits.Visit) (orderView, error) {
	review, err := p.Visits.LookUp(r.Context(), r.Principal, v)
	if err != nil {
		return orderView{}, err
	}
	return p.newOrderView(r, review)
}
