package workshop

import (
	"cmp"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/locale"
)

// lane is a column of the board, and a filter of the list of orders.
type lane struct {
	name   string
	stages []visits.Stage
}

// lanes ends with Collected because an order that is still open when the vehicle leaves must not be forgotten.
var lanes = []lane{
	{"expected", []visits.Stage{visits.Booked}},
	{"diagnosing", []visits.Stage{visits.Diagnosing}},
	{"waiting", []visits.Stage{visits.AwaitingApproval, visits.AwaitingParts}},
	{"in_progress", []visits.Stage{visits.InProgress}},
	{"ready", []visits.Stage{visits.Ready, visits.Collected}},
}

func (l lane) label() i18n.Message { return i18n.M("board.lane." + l.name) }

func (l lane) path() string { return "/orders?stage=" + l.name }

func (a *Area) today(r *ui.Request) string { return a.Now().In(r.Printer.Zone).Format(time.DateOnly) }

// WorkshopBoard returns the current orders by stage, with the earliest date first. It is empty unless the user works on
// repair orders.
func (a *Area) WorkshopBoard(r *ui.Request) (board []ui.BoardColumn, err error) {
	if !r.Principal.Can(authz.EnterVisits) || !a.Visits.Available(r.Context()) {
		return nil, nil
	}
	counts, err := a.Visits.CountByStage(r.Context(), r.Principal)
	if err != nil {
		return nil, err
	}
	for _, l := range lanes {
		orders, err := a.Visits.DueFirst(r.Context(), r.Principal, l.stages, ui.MaxBoardCards+1)
		if err != nil {
			return nil, err
		}
		column := ui.BoardColumn{Title: l.label()}
		for _, stage := range l.stages {
			column.Total += counts[stage]
		}
		for _, order := range orders.Items {
			column.Add(a.card(order, a.urgency(r, order)), l.path())
		}
		board = append(board, column)
	}
	return board, nil
}

func (a *Area) card(order visits.Row, status ui.Cell) ui.BoardCard {
	card := ui.BoardCard{
		Plate: order.Plate, Title: i18n.Raw(order.Title()), Subtitle: i18n.Raw(order.Customer),
		Text: i18n.Raw(cmp.Or(order.Work, order.Order)), Status: status, URL: order.Path(),
	}
	if order.OpenRecall {
		card.Warning = i18n.M("board.recall")
	}
	return card
}

// urgency returns the most important fact about a current order.
func (a *Area) urgency(r *ui.Request, order visits.Row) ui.Cell {
	today := a.today(r)
	day, err := time.Parse(time.DateOnly, order.Expected)
	dated, expected := err == nil, locale.DayAndMonth(day)
	switch {
	case order.Flagged:
		return ui.Cell{Tone: "bad", Text: i18n.M("board.flagged")}
	case order.Stage == visits.Collected:
		return ui.Cell{Tone: "warn", Text: i18n.M("board.collected_open")}
	case order.Stage == visits.Ready && order.State == visits.Open:
		return ui.Cell{Tone: "warn", Text: i18n.M("board.ready_open")}
	case order.Stage == visits.Ready:
		return ui.Cell{Tone: "good", Text: i18n.M("board.ready")}
	case order.Declined:
		return ui.Cell{Tone: "bad", Text: i18n.M("board.declined")}
	case order.Stage == visits.Booked && order.Expected < today:
		return ui.Cell{Tone: "warn", Text: i18n.M("board.missed", "day", expected)}
	case order.Stage == visits.Booked && order.Expected == today && order.Time != "":
		return ui.Cell{Tone: "info", Text: i18n.M("board.arrives_at", "time", order.Time)}
	case order.Stage == visits.Booked && order.Expected == today:
		return ui.Cell{Tone: "info", Text: i18n.M("board.arrives_today")}
	case order.Stage == visits.Booked:
		return ui.Cell{Tone: "none", Text: i18n.M("board.arrives", "day", expected)}
	case order.Stage == visits.AwaitingApproval, order.Stage == visits.AwaitingParts:
		if dated && order.Expected < today {
			return ui.Cell{Tone: "bad", Text: i18n.M("board.waiting_late", "stage", order.Stage.Label())}
		}
		return stageBadge(order.Stage)
	case !dated:
		return ui.Cell{}
	case order.Expected < today:
		return ui.Cell{Tone: "bad", Text: i18n.M("board.late", "day", expected)}
	case order.Expected == today:
		return ui.Cell{Tone: "info", Text: i18n.M("board.due_today")}
	}
	return ui.Cell{Tone: "none", Text: i18n.M("board.due", "day", expected)}
}

func stageBadge(stage visits.Stage) ui.Cell {
	return ui.Cell{Tone: stage.Tone(), Text: stage.Label()}
}

// todos lists the orders about which staff must speak to the customer.
func (p visitPages) todos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.EnterVisits) {
		return ui.Todos{}, nil
	}
	page, err := p.Visits.Troubled(r.Context(), r.Principal, ui.MaxTodos)
	return ui.FirstTodos(page, ui.Link{Label: i18n.M("orders.title"), URL: "/orders"}, func(order visits.Row) ui.Todo {
		todo := ui.Todo{
			Tone: "warn", Text: i18n.M("repair.declined"), Plate: order.Plate, URL: order.Path(),
			Detail: i18n.Join(i18n.Raw(order.Title()), i18n.Raw(order.Customer)),
		}
		if order.Flagged {
			todo.Tone, todo.Text = "bad", i18n.M("repair.flagged")
		}
		return todo
	}), err
}

// lateTodos lists the closed orders with edits that arrived too late.
func (p visitPages) lateTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(visits.AmendOrders) {
		return ui.Todos{}, nil
	}
	page, err := p.Visits.Archived(r.Context(), r.Principal, visits.LateOrders, visits.ListFilter{Limit: ui.MaxTodos})
	all := ui.Link{Label: i18n.M("orders.title"), URL: "/orders?stage=" + string(visits.LateOrders)}
	return ui.FirstTodos(page, all, func(order visits.Row) ui.Todo {
		return ui.Todo{Tone: "warn", Text: i18n.M("repair.late"), Detail: orderTitle(order), Plate: order.Plate,
			URL: order.Path()}
	}), err
}
