package platform

import (
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// mailPage lists the undelivered mail.
type mailPage struct{ *Area }

type mailView struct {
	ui.List[notify.Undelivered]
	Outage             outside.Outage
	Configured, Tested bool
	Error              i18n.Message
}

func (p mailPage) Render(r *ui.Request, errs form.Errors) error {
	outbox, err := p.Notify.Outbox(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	return r.Render(ui.FormStatus(errs), r.Page("mail", "customers", i18n.M("mail.title")), mailView{
		List: ui.NewList(r, "after", outbox.Page), Outage: outbox.Outage, Configured: p.Notify.CanMail(),
		Tested: errs == nil && r.FormValue("tested") != "", Error: errs[""],
	})
}

func (p mailPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	switch id := r.PostFormValue("mail"); r.PostFormValue("do") {
	case "test":
		return "/mail?tested=yes", p.Notify.SendTest(r.Context(), r.Principal, r.Printer.Language)
	case "resend":
		return "/mail", p.Notify.Resend(r.Context(), r.Principal, id)
	case "discard":
		return "/mail", p.Notify.Discard(r.Context(), r.Principal, id)
	}
	return "", ui.ErrNotFound
}

// Badge returns the state of a mail for display.
func (mailView) Badge(m notify.Undelivered) ui.Cell {
	badge := ui.Cell{Tone: "bad", Text: i18n.M("mail.state." + string(m.State))}
	if m.State == notify.Waiting {
		badge.Tone = "warn"
	}
	return badge
}

// todos tells the users who administer mail that it is not being sent, or that some of it was given up.
func (p mailPage) todos(r *ui.Request) (todos ui.Todos, err error) {
	if !r.Principal.Can(notify.ManageMail) {
		return todos, nil
	}
	counts, outage, err := p.Notify.Summary(r.Context(), r.Principal)
	if outage.Failures > 0 {
		todos.Items = append(todos.Items, ui.Todo{Tone: "bad", Text: i18n.M("mail.todo.outage"), Detail: outage.Cause(), URL: "/mail"})
	}
	if count := counts.Abandoned(); count > 0 {
		todos.Items = append(todos.Items, ui.Todo{Tone: "bad", Text: i18n.M("mail.todo.abandoned", "count", count), URL: "/mail"})
	}
	return todos, err
}
