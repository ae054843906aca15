package app

import (
	"embed"
	"net/http"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/cases"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/workshop"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// todayPages serves the home page, which lists all unfinished work.
type todayPages struct{ *Desk }

//go:embed assets/today
var todayAssets embed.FS

// today is the staff's home page. It belongs to no area, because it shows work from several.
func today(d *Desk) platform.Feature {
	p := todayPages{d}
	return platform.Feature{
		Name:   "app/today",
		Assets: todayAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{
				{
					Position: 10, Section: "today", Icon: "home",
					Label: i18n.M("menu.today"), URL: "/", Permission: authz.ViewVisits,
				},
			},
			Routes: []ui.Route{
				ui.Handle("GET /{$}", authz.OwnAccount, p.show),
				ui.Handle("POST /send", authz.SignRecords, p.retry),
				ui.Handle("POST /drafts/{id}/discard", authz.SignRecords, p.discard),
			},
		},
	}
}

// todayView is the data of today.html.
type todayView struct {
	Now    time.Time
	Setup  auth.Setup
	Agenda cases.AgendaView
	Home   register.HomeView

	InWorkshop ui.Table

	VisitDrafts, FormDrafts, Pending, Refused workList

	DamageReports        int // number of damage reports that await a response
	Uploads, FailedJobs  int
	CanCheckIn, CanRetry bool
}

// workList is one page of unfinished work.
type workList struct {
	Items []workItem
	Pager ui.Pager
}

// Visible reports whether the list should be shown, because it has items or a link back to the first page.
func (l workList) Visible() bool { return len(l.Items) > 0 || l.Pager.First != "" }

type workItem struct {
	Title   string       // names the vehicle; may be empty
	Vehicle string       // shown if it differs from Title
	Contact i18n.Message // plate and customer
	Detail  i18n.Message
	At      time.Time
	Refused bool
	URL     string // empty if the user cannot open the item

	Discard  string // URL that discards the item, if the user may do that
	Revision int64  // the visit's revision, if the item is a visit
}

// Form returns the title of the form that created the item. The result is empty for a visit or a case.
func (w workItem) Form() i18n.Message { return recording.TitleAt(w.URL) }

func (p todayPages) show(r *ui.Request) (err error) {
	if r.Principal.Role.Function() != "" {
		return r.Redirect("/inbox")
	}
	if !r.Principal.Can(authz.ViewVisits) {
		return r.Redirect("/cars")
	}
	view := todayView{
		Now: p.Now(), CanRetry: r.Principal.Can(authz.SignRecords),
		CanCheckIn: r.Principal.Can(authz.EnterVisits) && p.Visits.Available(r.Context()),
	}
	if view.Setup, err = p.Auth.Setup(r.Context(), r.Principal); err != nil {
		return err
	}
	if view.DamageReports, err = p.Damage.Waiting(r.Context(), r.Principal); err != nil {
		return err
	}
	if view.Home, err = p.Home(r); err != nil {
		return err
	}
	if err := p.addBacklog(r, &view); err != nil {
		return err
	}
	if r.Principal.Can(authz.ViewCases) {
		if view.Agenda, err = p.Agenda(r); err != nil {
			return err
		}
	}
	if r.Principal.Can(authz.EnterVisits) {
		if err := p.addVisits(r, &view); err != nil {
			return err
		}
	}
	return r.Render(http.StatusOK, ui.Page{Template: "today", Title: i18n.M("menu.today"), Section: "today"}, view)
}

func (p todayPages) addVisits(r *ui.Request, view *todayView) error {
	open, err := p.Visits.InWorkshop(r.Context(), r.Principal, r.Sort("open"), r.FormValue("open"))
	if err != nil {
		return err
	}
	drafts, err := p.Visits.Drafts(r.Context(), r.Principal, r.FormValue("drafts"))
	if err != nil {
		return err
	}
	view.InWorkshop = workshop.Table(r, open, view.Now)
	view.VisitDrafts = workList{visitItems(r.Principal, drafts.Items), r.Pager("drafts", drafts.Next)}
	return nil
}

func visitItems(user authz.Principal, list []*visits.Visit) (items []workItem) {
	for _, v := range list {
		item := workItem{
			Title: v.Title(), Vehicle: v.Vehicle, Contact: i18n.Value(v.Contact.Values()), At: v.CreatedAt,
			URL: workshop.EditURL(v), Discard: v.Path() + "/discard", Revision: v.Revision,
		}
		if v.Account != user.Account {
			item.Detail = i18n.M("today.closed_account")
		}
		items = append(items, item)
	}
	return items
}

func (p todayPages) addBacklog(r *ui.Request, view *todayView) error {
	backlog, err := p.Submit.Backlog(r.Context(), r.Principal, submit.BacklogCursors{
		Pending: r.FormValue("pending"), Refused: r.FormValue("refused"), Drafts: r.FormValue("forms"),
	})
	if err != nil {
		return err
	}
	view.Uploads, view.FailedJobs = backlog.Uploads, backlog.Jobs.Failed
	view.Pending = workList{recordItems(r.Principal, backlog.Pending.Items), r.Pager("pending", backlog.Pending.Next)}
	view.Refused = workList{recordItems(r.Principal, backlog.Refused.Items), r.Pager("refused", backlog.Refused.Next)}
	view.FormDrafts.Pager = r.Pager("forms", backlog.Drafts.Next)
	for _, draft := range backlog.Drafts.Items {
		item := workItem{Title: draft.Vehicle, At: draft.UpdatedAt, URL: draft.Link(), Discard: discardURL(draft.FormID)}
		if draft.Account != r.Principal.Account {
			item.URL, item.Detail = "", i18n.M("today.closed_account")
		}
		view.FormDrafts.Items = append(view.FormDrafts.Items, item)
	}
	return nil
}

func discardURL(formID string) string { return "/drafts/" + formID + "/discard" }

func recordItems(user authz.Principal, records []submit.Record) (items []workItem) {
	for _, record := range records {
		item := workItem{Title: record.Vehicle, At: record.SignedAt, Refused: record.State == submit.Refused}
		isVisit, isOwn := strings.HasPrefix(record.Path, "/visit/"), record.Account == user.Account
		if isOwn || isVisit && user.Can(authz.EnterVisits) {
			item.URL = record.Path
		}
		if item.Refused {
			item.Detail = submit.Explain(record.Refusal)
		}
		if item.Refused && isVisit && user.Can(authz.EnterVisits) {
			item.Discard = record.Path + "/dismiss"
		}
		if item.Refused && !isVisit && (isOwn || user.Can(authz.ManageAccounts)) {
			item.Discard = discardURL(record.FormID)
		}
		items = append(items, item)
	}
	return items
}

func (p todayPages) retry(r *ui.Request) error {
	if err := p.Submit.Retry(r.Context(), r.Principal); err != nil {
		return err
	}
	return r.Redirect("/")
}

func (p todayPages) discard(r *ui.Request) error {
	if err := p.Submit.DiscardForm(r.Context(), r.Principal, r.PathValue("id")); err != nil {
		return err
	}
	return r.Redirect("/")
}
