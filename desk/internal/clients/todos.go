package clients

import (
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/clients/damage"
	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// CustomersToContact lists the customers who have waited longest for a call.
func (a *Area) CustomersToContact(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.EditCustomers) {
		return ui.Todos{}, nil
	}
	const shown = 5
	page, err := a.Outlook.Contacts(r.Context(), r.Principal, "")
	page.Items = page.Items[:min(len(page.Items), shown)]
	return ui.FirstTodos(page, ui.Link{}, func(c outlook.Contact) ui.Todo {
		todo := ui.Todo{
			Text: i18n.Raw(c.Customer.Name), Plate: c.Plate, Detail: i18n.Raw(c.Name), URL: vehicles.Path(c.VIN),
		}
		if len(c.Reasons) > 0 {
			if todo.Detail = c.Reasons[0].Text; c.Reasons[0].Overdue {
				todo.Tone = "warn"
			}
		}
		if r.HostIs("DLR") {
			todo.URL, todo.Action = "/visit?book=1&vin="+url.QueryEscape(c.VIN), i18n.M("today.book")
		}
		return todo
	}), err
}

// damageTodos lists the damage reports that await the dealer's response.
func (a *Area) damageTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.OpenCases) {
		return ui.Todos{}, nil
	}
	page, err := a.Damage.Waiting(r.Context(), r.Principal, ui.MaxTodos)
	return ui.FirstTodos(page, ui.Link{Label: i18n.M("damage.list"), URL: "/damage"}, func(report damage.Report) ui.Todo {
		return ui.Todo{
			Tone: "warn", Text: i18n.M("damage.today", "client", report.ClientName), URL: report.Path(),
			Detail: i18n.Join(i18n.Raw(report.VIN), i18n.Value(i18n.Date(report.CreatedAt))),
		}
	}), err
}

// ticketTodos lists the tickets that await a reply, with the earliest deadline first.
func (p helpPages) ticketTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(helpdesk.AnswerTickets) {
		return ui.Todos{}, nil
	}
	page, err := p.Help.Tickets(r.Context(), r.Principal, true, "")
	return ui.FirstTodos(page, ui.Link{Label: i18n.M("menu.tickets"), URL: "/tickets"}, func(ticket helpdesk.Ticket) ui.Todo {
		todo := ui.Todo{
			Tone: "warn", Text: i18n.M("ticket.todo", "client", ticket.CustomerName, "subject", ticket.Subject),
			Detail: p.ticketStatus(ticket).Text, URL: ticket.Path(), Action: i18n.M("ticket.reply"),
		}
		if ticket.Overdue(p.Now()) {
			todo.Tone = "bad"
		}
		return todo
	}), err
}
