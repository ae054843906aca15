package platform

import (
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

type activityView struct {
	Rows  []activityRow
	Pager ui.Pager
}

type activityRow struct {
	At                             time.Time
	Actor, Action, Subject, Detail i18n.Message
}

func (p accountPages) showActivity(r *ui.Request) error {
	events, err := p.Auth.As(r.Principal).Activity(r.Context(), r.FormValue("after"))
	if err != nil {
		return err
	}
	view := activityView{Pager: r.Pager("after", events.Next)}
	for _, event := range events.Items {
		view.Rows = append(view.Rows, newActivityRow(event))
	}
	page := ui.Page{Template: "activity", Title: i18n.M("activity.title"), Section: "people"}
	return r.Render(http.StatusOK, page, view)
}

func newActivityRow(event auth.Activity) activityRow {
	row := activityRow{
		At:      event.At,
		Actor:   i18n.M("activity.system"),
		Action:  i18n.Raw(event.Action),
		Subject: i18n.Raw(event.Subject),
		Detail:  authz.Role(event.Detail).Label(), // Details other than roles are shown as they are.
	}
	if event.Account != 0 {
		row.Actor = accountLabel(strconv.FormatInt(event.Account, 10), event.ActorName)
	}
	if id := "audit." + event.Action; i18n.Has(id) {
		row.Action = i18n.M(id)
	}
	switch kind, id, _ := strings.Cut(event.Subject, "/"); kind {
	case "account":
		row.Subject = accountLabel(id, event.SubjectName)
	case "customer":
		row.Subject = i18n.M("activity.customer", "number", id)
	case "vehicle":
		row.Subject = i18n.Raw(id)
	}
	return row
}

func accountLabel(number, name string) i18n.Message {
	if name == "" {
		return i18n.M("activity.closed_account", "number", number)
	}
	return i18n.Raw(name)
}
