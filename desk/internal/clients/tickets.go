package clients

import (
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/media"
)

const maxTicketUpload = 2 * ui.MaxFileBytes

// helpPages serves help articles and tickets.
type helpPages struct{ *Area }

func (p helpPages) sharedRoutes(permission authz.Permission) []ui.Route {
	return []ui.Route{
		ui.Handle("GET /help", permission, p.listArticles),
		ui.Handle("GET /tickets", permission, ui.Show(ticketsPage{p})),
		ui.Handle("GET /tickets/{ticket}", permission, ui.Show(threadPage{p})),
		ui.Handle("POST /tickets/{ticket}", permission, ui.Post(threadPage{p})).WithUploads(maxTicketUpload),
		ui.Handle("GET /tickets/{ticket}/files/{ticketfile}", permission, p.downloadTicketFile),
	}
}

// ticketsPage lists tickets, and lets a client open one.
type ticketsPage struct{ helpPages }

func (p ticketsPage) Render(r *ui.Request, errs form.Errors) (err error) {
	var view struct {
		Open, All ui.Table
		Forms     []form.View
	}
	empty := i18n.M("ticket.none")
	if r.Principal.Client != 0 {
		empty = i18n.M("ticket.none_own")
		view.Forms = []form.View{r.Present(messageSpec(helpdesk.Ticket{Priority: helpdesk.Normal}), errs)}
	} else if view.Open, err = p.list(r, true, "open"); err != nil {
		return err
	}
	if view.All, err = p.list(r, false, "after"); err != nil {
		return err
	}
	view.All.Empty = r.Printer.Text(empty)
	return r.Render(ui.FormStatus(errs), r.Page("tickets", "help", i18n.M("menu.tickets")), view)
}

func (p ticketsPage) list(r *ui.Request, onlyOpen bool, cursorParam string) (ui.Table, error) {
	tickets, err := p.Help.Tickets(r.Context(), r.Principal, onlyOpen, r.Sort(cursorParam), r.FormValue(cursorParam))
	list := ui.NewTable(r.Pager(cursorParam, tickets.Next),
		i18n.M("ticket.subject"), i18n.M("ticket.priority"), i18n.M("column.state"))
	for i, name := range []string{"subject", "priority", "state"} {
		r.MakeSortable(&list.Columns[i], cursorParam, name)
	}
	for _, ticket := range tickets.Items {
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: i18n.Raw(ticket.Subject), Detail: i18n.Raw(ticket.CustomerName), URL: ticket.Path()},
			{Text: ticket.Priority.Label()}, p.ticketStatus(ticket),
		})
	}
	return list, err
}

func (p ticketsPage) Submit(r *ui.Request, files []form.Upload) (string, error) {
	return p.postMessage(r, 0, files)
}

// threadPage shows a ticket's messages.
type threadPage struct{ helpPages }

func (p threadPage) Render(r *ui.Request, errs form.Errors) error {
	thread, err := p.Help.Thread(r.Context(), r.Principal, r.PathID("ticket"), r.FormValue("after"))
	if err != nil {
		return err
	}
	view := struct {
		helpdesk.Thread
		Status   ui.Cell
		Pager    ui.Pager
		Reply    form.View
		EntryURL string
	}{
		Thread: thread, Status: p.ticketStatus(thread.Ticket), Pager: r.Pager("after", thread.Messages.Next),
		Reply: r.Present(messageSpec(thread.Ticket), errs),
	}
	if e := thread.Entry; e.Leaf != "" && r.Principal.Can(vehicles.RecordReadings) {
		view.EntryURL = vehicles.EntryPath(e.VIN, e.Leaf)
	}
	return r.Render(ui.FormStatus(errs), r.Page("ticket", "help", i18n.M("ticket.title", "number", thread.ID)), view)
}

func (p threadPage) Submit(r *ui.Request, files []form.Upload) (string, error) {
	return p.postMessage(r, r.PathID("ticket"), files)
}

func (p helpPages) postMessage(r *ui.Request, id int64, files []form.Upload) (string, error) {
	posted := r.PostForm
	ticket, err := p.Help.Post(r.Context(), r.Principal, helpdesk.Post{
		FormID: posted.Get("id"), Ticket: id, Subject: posted.Get("subject"), Body: posted.Get("body"),
		Priority: helpdesk.Priority(posted.Get("priority")), Close: posted.Has("close"), Files: files,
	})
	return ticket.Path(), err
}

func (p helpPages) downloadTicketFile(r *ui.Request) error {
	ticket := r.PathID("ticket")
	mediaType, content, err := p.Help.File(r.Context(), r.Principal, ticket, r.PathValue("ticketfile"))
	if err != nil {
		return err
	}
	return r.Download(fmt.Sprintf("ticket-%d%s", ticket, media.Extension(mediaType)), mediaType, content)
}

func (p helpPages) ticketStatus(ticket helpdesk.Ticket) ui.Cell {
	switch {
	case ticket.Overdue(p.Now()):
		return ui.Cell{Tone: "bad", Text: i18n.M("ticket.overdue", "due", ticket.Due)}
	case ticket.State == helpdesk.Open:
		return ui.Cell{Tone: "none", Text: i18n.M("ticket.due", "due", ticket.Due)}
	}
	return ui.Cell{Tone: "good", Text: i18n.M("ticket." + string(ticket.State))}
}

// messageSpec returns the form for replying to a ticket. If the ticket has no ID yet, the form opens a new ticket.
func messageSpec(ticket helpdesk.Ticket) form.Spec {
	priority := form.Field{
		Name: "priority", Kind: form.Select, Label: i18n.M("ticket.priority"), Value: string(ticket.Priority),
	}
	for _, option := range helpdesk.Priorities {
		priority.Options = append(priority.Options, form.Option{Value: string(option), Label: option.Label()})
	}
	spec := form.Spec{Name: "message", Submit: i18n.M("ticket.send"), Fields: []form.Field{
		{Name: "body", Kind: form.TextArea, Label: i18n.M("ticket.message"), Required: true},
		{Name: "file", Kind: form.File, Label: i18n.M("ticket.file")},
		priority,
	}}
	if ticket.ID == 0 {
		subject := form.Field{Name: "subject", Kind: form.Text, Label: i18n.M("ticket.subject"), Required: true}
		spec.Title, spec.Fields = i18n.M("ticket.new"), slices.Insert(spec.Fields, 0, subject)
		return spec
	}
	spec.Title, spec.Fields = i18n.M("ticket.reply"), append(spec.Fields, form.Field{
		Name: "close", Kind: form.Checkboxes, Label: i18n.M("column.state"),
		Options: []form.Option{{Value: "yes", Label: i18n.M("ticket.close")}},
	})
	return spec
}

func helpTabs(permission authz.Permission) []ui.MenuItem {
	return []ui.MenuItem{
		{Position: 10, Section: "help", Label: i18n.M("help.articles"), URL: "/help", Permission: permission},
		{Position: 20, Section: "help", Label: i18n.M("menu.tickets"), URL: "/tickets", Permission: permission},
	}
}
