package workshop

import (
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

func (p visitPages) beginAmendment(r *ui.Request) error {
	v, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	if v.Work() == nil {
		return r.Redirect(EditURL(v))
	}
	review, err := p.Visits.BeginAmendment(r.Context(), r.Principal, v.ID)
	if err != nil {
		return err
	}
	return p.renderAmendment(r, review)
}

func (p visitPages) amend(r *ui.Request) error {
	a := visits.Amendment{Edit: readEdit(r), Reason: r.PostFormValue("reason"), Preview: !r.Posted("amend")}
	a.Late = r.PostForm.Has("late")
	a.ID = r.PathValue("id")
	blocked, err := p.Visits.Amend(r.Context(), r.Principal, a)
	if err != nil {
		return err
	}
	if blocked != nil {
		return p.renderAmendment(r, blocked)
	}
	return r.Redirect("/visit/" + a.ID)
}

func (p visitPages) renderAmendment(r *ui.Request, review *visits.Review) error {
	view, err := p.newFormView(r, review, review.Path()+"/amend")
	if err != nil {
		return err
	}
	view.Heading, view.Reason = i18n.M("repair.amend.title", "number", review.Order), r.PostForm.Get("reason")
	page := ui.Page{Template: "visit-amend", Title: view.Heading, Section: "orders", URL: view.Action}
	if !r.Posted("amend") {
		return r.Render(http.StatusOK, page, view)
	}
	return r.Render(ui.FormStatus(review.Errors), page, view)
}

func (p visitPages) dismissLate(r *ui.Request) error {
	return p.showResult(r, p.Visits.DismissLate(r.Context(), r.Principal, r.PathValue("id"), r.Revision()))
}
