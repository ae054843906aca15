package cases

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

var allCases = ui.Link{Label: i18n.M("menu.cases"), URL: "/cases"}

func (a *Area) agenda(r *ui.Request) (casework.Agenda, error) {
	if !r.Principal.Can(authz.ViewCases) {
		return casework.Agenda{}, nil
	}
	return a.Cases.Agenda(r.Context(), r.Principal, casework.Cursor{}, casework.Cursor{})
}

// todos lists the cases whose next step is the user's.
func (a *Area) todos(r *ui.Request) (ui.Todos, error) {
	agenda, err := a.agenda(r)
	return ui.FirstTodos(agenda.Mine, allCases, func(item casework.Item) ui.Todo {
		details := []i18n.Message{vehicles.CodeLabel("case.kind", item.Kind)}
		if !item.Own {
			details = append(details, i18n.Raw(item.Opener))
		}
		details = append(details, item.Subject, item.Money, i18n.Raw(cmp.Or(item.Vehicle, item.VIN)))
		if item.Plate == "" && item.Vehicle != "" {
			details = append(details, i18n.Raw(item.VIN))
		}
		if details = append(details, dueCell(item).Text); item.Appeal != nil {
			details = append(details, i18n.M("case.todo.appeal", "day", i18n.Date(item.Appeal.At)))
		}
		return ui.Todo{
			Tone: item.Tone(), Text: item.Task, Plate: item.Plate, URL: item.URL, Action: i18n.M("todo.review"),
			Detail: i18n.Join(details...),
		}
	}), err
}

// board has a column for each kind of case that awaits others.
func (a *Area) board(r *ui.Request) (board []ui.BoardColumn, err error) {
	agenda, err := a.agenda(r)
	var kinds []string // of the columns
	for _, item := range agenda.Others.Items {
		if !slices.Contains(kinds, item.Kind) {
			kinds, board = append(kinds, item.Kind), append(board, ui.BoardColumn{Title: i18n.M("agenda.kind." + item.Kind)})
		}
		column := &board[slices.Index(kinds, item.Kind)]
		column.Add(ui.BoardCard{
			Plate: item.Plate, Title: i18n.Raw(cmp.Or(item.Vehicle, item.VIN)), Text: i18n.Join(item.Subject, item.State),
			Subtitle: i18n.M("case.waiting_for", "parties", item.Who), Status: dueCell(item), URL: item.URL,
		}, allCases.URL)
		if agenda.Others.Next != "" {
			column.MoreURL = allCases.URL
		}
	}
	return board, err
}

func dueCell(item casework.Item) ui.Cell {
	switch {
	case item.Due == nil:
		return ui.Cell{}
	case item.Due.Passed:
		return ui.Cell{Tone: "bad", Text: i18n.M("follow_up.overdue", "day", i18n.Date(item.Due.At))}
	}
	return ui.Cell{Tone: "none", Text: i18n.M("board.due", "day", i18n.Date(item.Due.At))}
}

// find searches by a case's reference, and returns the cases of the vehicles and order numbers that match.
func (a *Area) find(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
	vins, err := a.Vehicles.MatchingVINs(r.Context(), r.Principal, query)
	if err != nil {
		return store.Page[ui.Hit]{}, err
	}
	found, err := a.Cases.Matching(r.Context(), r.Principal, vins, query, after)
	return ui.Hits(found, func(c readmodel.ListedCase) ui.Hit {
		return ui.Hit{
			Text:   i18n.Join(vehicles.CodeLabel("case.kind", c.Kind), i18n.Raw(c.Order)),
			Detail: i18n.Join(i18n.Raw(cmp.Or(c.Vehicle, c.VIN)), i18n.Value(i18n.Date(c.Opened)), casework.Summary(c.Figures)),
			Plate:  c.Plate,
			Status: ui.Cell{Tone: "none", Text: vehicles.CodeLabel("case.state", c.State)}, URL: casework.CasePath(c.VIN, c.ID),
			Related: len(vins) > 0 && !search.Contains(c.Order, query),
		}
	}), err
}
