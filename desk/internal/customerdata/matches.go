package customerdata

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

func mergesPath(customer int64) string { return fmt.Sprint("/matches/", customer) }

func comparisonPath(first, second int64) string { return fmt.Sprint(mergesPath(first), "/", second) }

func contactCell(c customers.Customer) ui.Cell {
	return ui.Cell{Text: i18n.Raw(c.Name), Detail: i18n.Raw(strings.TrimSpace(c.Email + " " + c.Phone))}
}

func recordLabel(c customers.Customer) i18n.Message {
	return i18n.M("identity.record", "name", c.Name, "customer", fmt.Sprint(c.ID))
}

func (p pages) listReviews(r *ui.Request) error {
	reviews, err := p.Identity.Reviews(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := ui.NewTable(r.Pager("after", reviews.Next),
		i18n.M("identity.new"), i18n.M("identity.existing"), i18n.M("identity.reason"))
	for _, review := range reviews.Items {
		list.Rows = append(list.Rows, []ui.Cell{
			contactCell(review.Customer), contactCell(review.Candidate),
			{Text: review.Reason.Label(), URL: comparisonPath(review.Candidate.ID, review.Customer.ID)},
		})
	}
	return r.Render(http.StatusOK, r.Page("matches", "customers", i18n.M("identity.title")), list)
}

// comparisonPage shows two records side by side, with the forms that merge them or declare them different.
type comparisonPage struct{ pages }

func (p comparisonPage) Render(r *ui.Request, errs form.Errors) error {
	view := struct {
		Records        []identity.Summary
		Merge, Dismiss form.View
	}{}
	retain := form.Field{Name: "retain", Kind: form.Radio, Label: i18n.M("identity.retain"), Required: true}
	for _, name := range []string{"customer", "other"} {
		id := ui.WholeNumber(r.PathValue(name))
		summary, err := p.Identity.Summary(r.Context(), r.Principal, id)
		if err != nil {
			return err
		}
		if summary.ID != id { // the record has been merged
			return r.Redirect(mergesPath(summary.ID))
		}
		view.Records = append(view.Records, summary)
		retain.Options = append(retain.Options, form.Option{Value: fmt.Sprint(id), Label: recordLabel(summary.Customer)})
		if retain.Value == "" || summary.HasPortal {
			retain.Value = fmt.Sprint(id)
		}
	}
	view.Merge = r.Present(form.Spec{
		Name: "merge", Fields: []form.Field{retain}, Submit: i18n.M("identity.merge"),
		Footnote: i18n.M("identity.merge.help"),
	}, errs)
	view.Dismiss = r.Present(form.Spec{Name: "dismiss", Submit: i18n.M("identity.dismiss")}, errs)
	return r.Render(ui.FormStatus(errs), r.Page("match", "customers", i18n.M("identity.compare")), view)
}

func (p comparisonPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	retained, duplicate := r.PathID("customer"), r.PathID("other")
	if r.PostFormValue("do") == "dismiss" {
		return "/matches", p.Identity.Dismiss(r.Context(), r.Principal, retained, duplicate)
	}
	switch ui.WholeNumber(r.PostFormValue("retain")) {
	case retained:
	case duplicate:
		retained, duplicate = duplicate, retained
	default:
		return "", form.Errors{"retain": i18n.M("flows.error.choice")}
	}
	return mergesPath(retained), p.Identity.Merge(r.Context(), r.Principal, retained, duplicate)
}

// mergesPage lists the records that were merged into a customer, and lets staff undo a merge or begin another.
type mergesPage struct{ pages }

func (p mergesPage) Render(r *ui.Request, errs form.Errors) error {
	summary, err := p.Identity.Summary(r.Context(), r.Principal, r.PathID("customer"))
	if err != nil {
		return err
	}
	if summary.ID != r.PathID("customer") {
		return r.Redirect(mergesPath(summary.ID))
	}
	view := struct {
		identity.Summary
		List    ui.Table
		Undo    *form.View
		Compare form.View
	}{Summary: summary, List: ui.NewTable(ui.Pager{}, i18n.M("column.customer"), i18n.M("activity.time"))}
	merged := form.Field{Name: "duplicate", Kind: form.Radio, Label: i18n.M("identity.separate"), Required: true}
	for _, record := range summary.Merged {
		view.List.Rows = append(view.List.Rows, []ui.Cell{contactCell(record.Customer), {Text: i18n.Value(record.At)}})
		merged.Options = append(merged.Options,
			form.Option{Value: fmt.Sprint(record.ID), Label: recordLabel(record.Customer)})
	}
	if len(merged.Options) > 0 {
		view.Undo = new(r.Present(form.Spec{
			Name: "undo", Fields: []form.Field{merged}, Submit: i18n.M("identity.undo"),
			Footnote: i18n.M("identity.undo.help"),
		}, errs))
	}
	view.Compare = r.Present(form.Spec{Name: "compare", Submit: i18n.M("identity.compare"), Fields: []form.Field{{
		Name: "other", Kind: form.Text, Label: i18n.M("identity.other"), Help: i18n.M("identity.other.help"),
		Required: true,
	}}}, errs)
	return r.Render(ui.FormStatus(errs), r.Page("merges", "customers", i18n.M("identity.merged")), view)
}

func (p mergesPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	customer := r.PathID("customer")
	if r.PostFormValue("do") == "undo" {
		duplicate := ui.WholeNumber(r.PostFormValue("duplicate"))
		return mergesPath(customer), p.Identity.Undo(r.Context(), r.Principal, customer, duplicate)
	}
	other, err := p.Identity.Summary(r.Context(), r.Principal, ui.WholeNumber(r.PostFormValue("other")))
	switch {
	case errors.Is(err, store.ErrNotFound):
		return "", form.Errors{"other": i18n.M("identity.error.number")}
	case other.ID == customer:
		return "", form.Errors{"other": i18n.M("identity.error.same")}
	}
	return comparisonPath(customer, other.ID), err
}
