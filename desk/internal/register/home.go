package register

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/recalls"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// followUpBoard has a column for each kind of record that is still expected, such as a retest or the end of a lease.
func (a *Area) followUpBoard(r *ui.Request) (board []ui.BoardColumn, err error) {
	if !r.Principal.Can(recording.RecordReadings) {
		return nil, nil
	}
	page, err := a.Records.FollowUps(r.Context(), r.Principal, store.Sort{}, "")
	var forms []string // of the columns
	for _, f := range page.Items {
		if !slices.Contains(forms, f.Form.Name) {
			forms, board = append(forms, f.Form.Name), append(board, ui.BoardColumn{Title: i18n.M("follow_up." + f.Form.Name)})
		}
		card := ui.BoardCard{
			Plate: f.Plate, Title: i18n.Raw(cmp.Or(f.Vehicle, f.VIN)), Text: i18n.M("follow_up.since", "day", i18n.Date(f.Since)),
			URL: f.Form.Path(f.VIN),
		}
		if f.Vehicle != "" {
			card.Subtitle = i18n.Raw(cmp.Or(f.Customer, f.VIN))
		}
		card.Status = a.followUpDue(r, f)
		column := &board[slices.Index(forms, f.Form.Name)]
		if column.Add(card, followUpsPath); page.Next != "" {
			column.MoreURL = followUpsPath
		}
	}
	return board, err
}

func (a *Area) followUpDue(r *ui.Request, f recording.FollowUp) ui.Cell {
	switch {
	case f.Due == "":
		return ui.Cell{}
	case f.Due < a.Now().In(r.Printer.Zone).Format(time.DateOnly):
		return ui.Cell{Tone: "bad", Text: i18n.M("follow_up.overdue", "day", i18n.Day(f.Due))}
	}
	return ui.Cell{Tone: "none", Text: i18n.M("board.due", "day", i18n.Day(f.Due))}
}

// followUpTodos lists the expected records that are due within a week.
func (a *Area) followUpTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(recording.RecordReadings) {
		return ui.Todos{}, nil
	}
	page, err := a.Records.FollowUps(r.Context(), r.Principal, store.Sort{}, "")
	horizon := a.Now().In(r.Printer.Zone).AddDate(0, 0, 7).Format(time.DateOnly)
	if i := slices.IndexFunc(page.Items, func(f recording.FollowUp) bool { return f.Due == "" || f.Due > horizon }); i >= 0 {
		page.Items, page.Next = page.Items[:i], ""
	}
	all := ui.Link{Label: i18n.M("follow_up.heading"), URL: followUpsPath}
	return ui.FirstTodos(page, all, func(f recording.FollowUp) ui.Todo {
		due := a.followUpDue(r, f)
		return ui.Todo{
			Tone: due.Tone, Text: f.Form.Title(), Plate: f.Plate, URL: f.Form.Path(f.VIN),
			Detail: i18n.Join(i18n.Raw(f.Vehicle), i18n.Raw(f.VIN), due.Text),
		}
	}), err
}

// recallBoard shows a manufacturer the progress of its open recalls.
func (a *Area) recallBoard(r *ui.Request) ([]ui.BoardColumn, error) {
	if !r.HostIs("MFR") || !r.Principal.Can(authz.ViewReports) {
		return nil, nil
	}
	page, err := a.Recalls.List(r.Context(), r.Principal, "")
	column := ui.BoardColumn{Title: i18n.M("menu.recalls")}
	for _, s := range page.Items {
		if !s.Closed {
			column.Add(ui.BoardCard{
				Title: i18n.Raw(s.Number), Subtitle: i18n.Raw(s.Component), URL: "/recalls/" + s.Number,
				Status: ui.Cell{Tone: "info", Text: recallProgress(s)},
			}, "/recalls")
		}
	}
	if page.Next != "" {
		column.MoreURL = "/recalls"
	}
	if len(column.Cards) == 0 {
		return nil, err
	}
	return []ui.BoardColumn{column}, err
}

// recallTodos lists the campaigns in which a vehicle's remedy is no longer in force.
func (a *Area) recallTodos(r *ui.Request) (ui.Todos, error) {
	if !r.HostIs("MFR") || !r.Principal.Can(authz.ManageProducts) {
		return ui.Todos{}, nil
	}
	page, err := a.Recalls.AwaitingReopening(r.Context(), r.Principal)
	return ui.FirstTodos(page, ui.Link{Label: i18n.M("menu.recalls"), URL: "/recalls"}, func(s recalls.Summary) ui.Todo {
		return ui.Todo{
			Tone: "warn", Text: i18n.M("recall.to_reopen", "count", s.ToReopen),
			Detail: i18n.Join(i18n.M("recall.title", "number", s.Number), i18n.Raw(s.Component)),
			URL:    "/record/recall-reopen?campaign=" + s.Number, Action: i18n.M("recall.reopen"),
		}
	}), err
}

// applicationTodos lists the applications for the portal that await a decision.
func (a *Area) applicationTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.ManagePortal) {
		return ui.Todos{}, nil
	}
	page, err := a.Clients.Applications(r.Context(), r.Principal, "")
	all := ui.Link{Label: i18n.M("application.list"), URL: "/clients"}
	return ui.FirstTodos(page, all, func(application clientaccounts.Application) ui.Todo {
		return ui.Todo{
			Tone: "warn", Text: i18n.M("application.todo", "name", application.Contact().Name),
			Detail: i18n.Join(application.Kind.Label(), i18n.Value(i18n.Date(application.At))),
			URL:    fmt.Sprint("/applications/", application.ID), Action: i18n.M("todo.review"),
		}
	}), err
}

const followUpsPath = "/follow-ups"

func (a *Area) showFollowUps(r *ui.Request) error {
	table, err := a.followUps(r)
	if err != nil {
		return err
	}
	return r.Render(http.StatusOK, r.Page("follow-ups", "today", i18n.M("follow_up.heading")), table)
}

func (a *Area) followUps(r *ui.Request) (ui.Table, error) {
	const param = "follow"
	page, err := a.Records.FollowUps(r.Context(), r.Principal, r.Sort(param), r.FormValue(param))
	table := ui.Table{
		Columns: r.SortableColumns(param, VehicleColumns(r, "state", "due")...), Pager: r.Pager(param, page.Next),
	}
	for _, f := range page.Items {
		row := VehicleCells(r, vehicles.Summary{VIN: f.VIN, Name: f.Vehicle, Plate: f.Plate, Customer: f.Customer})
		row[0].URL = f.Form.Path(f.VIN)
		var due ui.Cell
		if f.Due != "" {
			due.Text = i18n.Value(i18n.Day(f.Due))
		}
		state := ui.Cell{Text: i18n.M("follow_up." + f.Form.Name), Detail: i18n.Value(i18n.Date(f.Since))}
		table.Rows = append(table.Rows, append(row, state, due))
	}
	return table, err
}
