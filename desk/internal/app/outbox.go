package app

import (
	"embed"
	"net/http"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/workshop"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// outboxPages shows the work that has not reached the log: drafts, and queued and refused entries.
type outboxPages struct{ *Desk }

//go:embed assets/outbox
var outboxAssets embed.FS

var outboxLink = ui.Link{Label: i18n.M("outbox.title"), URL: "/outbox"}

// outbox belongs to no area, because it lists the forms of several.
func outbox(d *Desk) platform.Feature {
	p := outboxPages{d}
	return platform.Feature{
		Name:   "app/outbox",
		Assets: outboxAssets,
		Staff: platform.Site{
			Routes: []ui.Route{
				ui.Handle("GET /outbox", authz.ViewVisits, p.show),
				ui.Handle("POST /send", authz.SignRecords, p.retry),
				ui.Handle("POST /drafts/{id}/discard", authz.SignRecords, p.discard),
			},
			Todos: []ui.TodoSource{p.todos},
		},
	}
}

// outboxView is the data of outbox.html.
type outboxView struct {
	Lists               []outboxList // empty lists are omitted
	Uploads, FailedJobs int
	Unsent, CanRetry    bool
}

type outboxList struct {
	Title i18n.Message
	Page  store.Page[ui.Todo]
	Pager ui.Pager
}

// Todos returns the list for the "todos" template.
func (l outboxList) Todos() ui.TodoList { return ui.TodoList{Items: l.Page.Items} }

func (p outboxPages) load(r *ui.Request) (view outboxView, err error) {
	backlog, err := p.Submit.Backlog(r.Context(), r.Principal, submit.BacklogCursors{
		Pending: r.FormValue("pending"), Refused: r.FormValue("refused"), Drafts: r.FormValue("forms"),
	})
	if err != nil {
		return view, err
	}
	var checkIns store.Page[*visits.Visit]
	if r.Principal.Can(authz.EnterVisits) {
		if checkIns, err = p.Visits.Drafts(r.Context(), r.Principal, r.FormValue("drafts")); err != nil {
			return view, err
		}
	}
	view = outboxView{
		Uploads: backlog.Uploads, FailedJobs: backlog.Jobs.Failed, CanRetry: r.Principal.Can(authz.SignRecords),
		Unsent: len(backlog.Pending.Items)+len(backlog.Refused.Items)+backlog.Uploads+backlog.Jobs.Failed > 0,
	}
	for _, list := range []outboxList{
		newOutboxList(r, "refused", i18n.M("outbox.refused"), backlog.Refused, recordTodo),
		newOutboxList(r, "pending", i18n.M("outbox.pending"), backlog.Pending, recordTodo),
		newOutboxList(r, "drafts", i18n.M("outbox.visit_drafts"), checkIns, checkInTodo),
		newOutboxList(r, "forms", i18n.M("outbox.form_drafts"), backlog.Drafts, draftTodo),
	} {
		if len(list.Page.Items) > 0 || list.Pager.First != "" {
			view.Lists = append(view.Lists, list)
		}
	}
	return view, nil
}

func newOutboxList[T any](
	r *ui.Request, param string, title i18n.Message, page store.Page[T], describe func(authz.Principal, T) ui.Todo,
) outboxList {
	list := outboxList{Title: title, Page: store.Page[ui.Todo]{Next: page.Next}, Pager: r.Pager(param, page.Next)}
	for _, item := range page.Items {
		list.Page.Items = append(list.Page.Items, describe(r.Principal, item))
	}
	return list
}

func (p outboxPages) show(r *ui.Request) error {
	view, err := p.load(r)
	if err != nil {
		return err
	}
	return r.Render(http.StatusOK, r.Page("outbox", "today", outboxLink.Label), view)
}

func (p outboxPages) todos(r *ui.Request) (todos ui.Todos, err error) {
	view, err := p.load(r)
	if view.FailedJobs > 0 {
		todos.Items = append(todos.Items, ui.Todo{
			Tone: "bad", Text: i18n.M("outbox.failed", "count", view.FailedJobs), Detail: i18n.M("outbox.failed.hint"),
			URL: outboxLink.URL,
		})
	}
	for _, list := range view.Lists {
		first := ui.FirstTodos(list.Page, outboxLink, func(todo ui.Todo) ui.Todo { return todo })
		if todos.Items = append(todos.Items, first.Items...); first.More.URL != "" {
			todos.More = first.More
		}
	}
	return todos, err
}

// badge reports in every page's header whether all entries have reached the log.
func (p outboxPages) badge(r *ui.Request) ui.Cell {
	cell := ui.Cell{URL: outboxLink.URL}
	switch state, err := p.Submit.Outbox(r.Context(), r.Principal); {
	case err != nil: // the user may not see the outbox, or the page itself reports the failure
		return ui.Cell{}
	case state == submit.Refused:
		cell.Tone, cell.Text = "bad", i18n.M("outbox.badge.refused")
	case state == submit.Pending:
		cell.Tone, cell.Text = "warn", i18n.M("outbox.badge.pending")
	default:
		cell.Tone, cell.Text = "good", i18n.M("outbox.all_sent")
	}
	return cell
}

// subject names the form and the vehicle of an entry.
func subject(path, vehicle string) i18n.Message {
	if named := i18n.Join(recording.TitleAt(path), i18n.Raw(vehicle)); !named.IsZero() {
		return named
	}
	return i18n.M("outbox.no_vin")
}

func checkInTodo(user authz.Principal, v *visits.Visit) ui.Todo {
	todo := ui.Todo{
		Text: i18n.M("outbox.visit_draft", "vehicle", subject("", v.Title())), Plate: v.Contact.Plate,
		Detail: i18n.Join(i18n.Raw(v.Contact.Name), i18n.Value(v.CreatedAt)),
		URL:    workshop.EditURL(v), Action: i18n.M("signin.continue"),
		DiscardURL: v.Path() + "/discard", Revision: v.Revision,
	}
	if v.DraftBooking() {
		todo.Text = i18n.M("outbox.booking_draft", "vehicle", subject("", v.Title()))
	}
	if v.Account != user.Account {
		todo.Detail = i18n.M("outbox.closed_account")
	}
	return todo
}

func draftTodo(user authz.Principal, draft drafts.Draft) ui.Todo {
	todo := ui.Todo{
		Text: i18n.M("outbox.form_draft", "form", subject(draft.Link(), draft.Vehicle)), Detail: i18n.Value(draft.UpdatedAt),
		URL: draft.Link(), Action: i18n.M("signin.continue"), DiscardURL: discardURL(draft.FormID),
	}
	if draft.Account != user.Account {
		todo.URL, todo.Detail = "", i18n.M("outbox.closed_account")
	}
	return todo
}

func discardURL(formID string) string { return "/drafts/" + formID + "/discard" }

func recordTodo(user authz.Principal, record submit.Record) ui.Todo {
	entry := subject(record.Path, record.Vehicle)
	todo := ui.Todo{Text: i18n.M("outbox.pending_entry", "entry", entry), Detail: i18n.Value(record.SignedAt)}
	isVisit, isOwn := strings.HasPrefix(record.Path, "/visit/"), record.Account == user.Account
	if isOwn || isVisit && user.Can(authz.EnterVisits) {
		todo.URL = record.Path
	}
	if record.State != submit.Refused {
		return todo
	}
	todo.Tone, todo.Text, todo.Detail = "bad", i18n.M("outbox.refused_entry", "entry", entry), submit.Explain(record.Refusal)
	if isVisit && user.Can(authz.EnterVisits) {
		todo.DiscardURL = record.Path + "/dismiss"
	}
	if !isVisit && (isOwn || user.Can(authz.ManageAccounts)) {
		todo.DiscardURL = discardURL(record.FormID)
	}
	return todo
}

func (p outboxPages) retry(r *ui.Request) error {
	if err := p.Submit.Retry(r.Context(), r.Principal); err != nil {
		return err
	}
	return r.Redirect("/")
}

func (p outboxPages) discard(r *ui.Request) error {
	if err := p.Submit.DiscardForm(r.Context(), r.Principal, r.PathValue("id")); err != nil {
		return err
	}
	return r.Redirect("/")
}
