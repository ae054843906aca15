package customerdata

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// noticeTodos lists the deletions that a recipient has not confirmed yet.
func (p pages) noticeTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.UseFunction) {
		return ui.Todos{}, nil
	}
	page, err := p.Handovers.Notices(r.Context(), r.Principal, "")
	// The pending notices come first.
	if i := slices.IndexFunc(page.Items, func(n handovers.Notice) bool { return !n.Confirmed.IsZero() }); i >= 0 {
		page.Items, page.Next = page.Items[:i], ""
	}
	return ui.FirstTodos(page, ui.Link{Label: i18n.M("flows.notices"), URL: "/inbox"}, func(n handovers.Notice) ui.Todo {
		return ui.Todo{Tone: "warn", Text: i18n.M("flows.todo", "function", n.To.Label()), Detail: noticeText(n), URL: "/inbox"}
	}), err
}

// reviewTodos lists the customer records that may be duplicates.
func (p pages) reviewTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(identity.MergeCustomers) {
		return ui.Todos{}, nil
	}
	page, err := p.Identity.Reviews(r.Context(), r.Principal, "")
	return ui.FirstTodos(page, ui.Link{Label: i18n.M("identity.title"), URL: "/matches"}, func(review identity.Review) ui.Todo {
		return ui.Todo{
			Text: i18n.M("identity.todo", "name", review.Customer.Name), Detail: review.Reason.Label(),
			URL: comparisonPath(review.Candidate.ID, review.Customer.ID), Action: i18n.M("todo.review"),
		}
	}), err
}
