package customerdata

import (
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

// webhooksPage lists the destinations and the failed messages.
type webhooksPage struct {
	pages
	secret string          // set only in the response that adds a destination
	trial  *webhooks.Trial // set only in a response that follows a test event
}

type webhooksView struct {
	Allowed                []string
	Secret                 string
	Trial                  *webhooks.Trial
	Destinations, Failures ui.Table
	Forms                  []form.View
}

func (p webhooksPage) Render(r *ui.Request, errs form.Errors) error {
	destinations, err := p.Webhooks.Destinations(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	failures, err := p.Webhooks.Failures(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	view := webhooksView{
		Allowed: p.Webhooks.AllowedOrigins(), Secret: p.secret, Trial: p.trial,
		Destinations: ui.NewTable(ui.Pager{},
			i18n.M("webhooks.destination"), i18n.M("webhooks.topics"), i18n.M("column.state")),
		Failures: ui.NewTable(r.Pager("after", failures.Next),
			i18n.M("webhooks.event"), i18n.M("webhooks.destination"), i18n.M("column.state")),
	}
	labels := map[int64]i18n.Message{}
	for _, d := range destinations {
		labels[d.ID] = destinationLabel(d)
		view.Destinations.Rows = append(view.Destinations.Rows, destinationRow(d))
	}
	for _, m := range failures.Items {
		state := ui.Cell{Tone: "warn", Text: i18n.M("webhooks.next", "time", m.NextAttempt), Detail: i18n.Raw(m.LastError)}
		if m.Failed {
			state.Tone, state.Text = "bad", i18n.M("webhooks.failed")
		}
		view.Failures.Rows = append(view.Failures.Rows, []ui.Cell{
			{Text: i18n.Raw(m.Type), Detail: i18n.Raw(m.Subject)}, {Text: labels[m.Destination]}, state,
		})
	}
	if len(view.Allowed) > 0 || r.Posted("add") {
		view.Forms = append(view.Forms, r.Present(addDestinationSpec(), errs))
	}
	if len(destinations) > 0 {
		fields := []form.Field{destinationField(destinations)}
		try, retry, remove := i18n.M("webhooks.try"), i18n.M("webhooks.retry"), i18n.M("webhooks.remove")
		view.Forms = append(view.Forms,
			r.Present(form.Spec{Name: "try", Title: try, Submit: try, Fields: fields}, errs),
			r.Present(form.Spec{Name: "retry", Title: retry, Submit: retry, Fields: fields}, errs),
			r.Present(form.Spec{
				Name: "remove", Title: remove, Submit: remove, Fields: fields, Footnote: i18n.M("webhooks.remove.help"),
			}, errs))
	}
	return r.Render(ui.FormStatus(errs), r.Page("webhooks", "flows", i18n.M("webhooks.title")), view)
}

func (p webhooksPage) Submit(r *ui.Request, _ []form.Upload) (_ string, err error) {
	switch id := ui.WholeNumber(r.PostFormValue("destination")); r.PostFormValue("do") {
	case "try":
		return "", p.try(r, id)
	case "retry":
		return "/webhooks", p.Webhooks.Retry(r.Context(), r.Principal, id)
	case "remove":
		return "/webhooks", p.Webhooks.Remove(r.Context(), r.Principal, id)
	}
	var topics []webhooks.Topic
	for _, topic := range r.PostForm["topic"] {
		topics = append(topics, webhooks.Topic(topic))
	}
	var id int64
	id, p.secret, err = p.Webhooks.Add(r.Context(), r.Principal, r.PostFormValue("id"), r.PostFormValue("url"), topics)
	if err != nil {
		return "", err
	}
	return "", p.try(r, id)
}

// try sends a test event, and shows the page with its outcome.
func (p webhooksPage) try(r *ui.Request, id int64) error {
	trial, err := p.Webhooks.Try(r.Context(), r.Principal, id)
	if err != nil {
		return err
	}
	p.trial = &trial
	clear(r.PostForm)
	return p.Render(r, nil)
}

func topicLabel(topic webhooks.Topic) i18n.Message { return i18n.M("webhooks.topic." + string(topic)) }

// destinationLabel includes the ID, because two destinations share a URL while their secret is being rotated.
func destinationLabel(d webhooks.Destination) i18n.Message {
	return i18n.Raw(fmt.Sprintf("%d: %s", d.ID, d.URL))
}

func destinationRow(d webhooks.Destination) []ui.Cell {
	var topics []i18n.Message
	for _, topic := range d.Topics {
		topics = append(topics, topicLabel(topic))
	}
	state := ui.Cell{Tone: "good", Text: i18n.M("webhooks.idle")}
	switch {
	case d.Stopped:
		state = ui.Cell{Tone: "bad", Text: i18n.M("webhooks.stopped")}
	case d.Outage.Failures > 0:
		state = ui.Cell{Tone: "warn", Text: i18n.M("webhooks.paused", "time", d.Outage.RetryAt), Detail: i18n.Raw(d.Outage.Detail)}
	case d.TrialFailure != "":
		state = ui.Cell{Tone: "warn", Text: i18n.M("webhooks.trial_failed"), Detail: i18n.Raw(d.TrialFailure)}
	case d.Pending:
		state = ui.Cell{Tone: "none", Text: i18n.M("webhooks.pending")}
	}
	return []ui.Cell{{Text: destinationLabel(d)}, {Text: i18n.Value(topics)}, state}
}

func destinationField(destinations []webhooks.Destination) form.Field {
	field := form.Field{Name: "destination", Kind: form.Select, Label: i18n.M("webhooks.destination")}
	for _, d := range destinations {
		field.Options = append(field.Options, form.Option{Value: fmt.Sprint(d.ID), Label: destinationLabel(d)})
	}
	return field
}

func addDestinationSpec() form.Spec {
	return form.Spec{Name: "add", Title: i18n.M("webhooks.add"), Submit: i18n.M("webhooks.add"), Fields: []form.Field{
		// A Text field is too short for a URL that contains a token.
		{Name: "url", Kind: form.TextArea, Label: i18n.Raw("URL"), Required: true},
		{
			Name: "topic", Kind: form.Checkboxes, Label: i18n.M("webhooks.topics"), Help: i18n.M("webhooks.topics.help"),
			Options: form.Options(webhooks.Topics, topicLabel),
		},
	}}
}
