package clients

import (
	"cmp"
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/clients/damage"
	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// CustomersToContact lists the customers who have waited longest for a call from the workshop.
func (a *Area) CustomersToContact(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.EditCustomers) || !r.HostIs("DLR") {
		return ui.Todos{}, nil
	}
	const shown = 5
	page, err := a.Outlook.Contacts(r.Context(), r.Principal, "")
	page.Items = page.Items[:min(len(page.Items), shown)]
	return ui.FirstTodos(page, ui.Link{}, func(c outlook.Contact) ui.Todo {
		todo := ui.Todo{
			Text: i18n.Raw(c.Customer.Name), Plate: c.Plate, Detail: i18n.Raw(c.Name),
			URL: "/visit?book=1&vin=" + url.QueryEscape(c.VIN), Action: i18n.M("today.book"),
		}
		if len(c.Reasons) > 0 {
			if todo.Detail = c.Reasons[0].Text; c.Reasons[0].Overdue {
				todo.Tone, todo.Detail = "warn", i18n.Join(c.Reasons[0].Status(), c.Reasons[0].Text)
			}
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
			Plate: report.Plate, Detail: i18n.Join(i18n.Raw(cmp.Or(report.VehicleName, report.VIN)), i18n.Value(i18n.Day(report.Day))),
		}
	}), err
}

// ticketTodos lists the tickets that await a reply, with the earliest deadline first.
func (p helpPages) ticketTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(helpdesk.AnswerTickets) {
		return ui.Todos{}, nil
	}
	page, err := p.Help.Tickets(r.Context(), r.Principal, true, store.Sort{}, "")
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
