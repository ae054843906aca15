package helpdesk

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/verify/cases"
)

// AnswerTickets lets a user answer clients' tickets and edit help articles.
var AnswerTickets = authz.Permit("tickets.answer", authz.Administrator, authz.Reception, authz.Support)

const maxTitle = 120 // characters

// Service manages articles and tickets. All fields are required.
type Service struct {
	DB          *store.DB
	Attachments *attachments.Service
	Notify      func(*store.Tx, notify.Event) error
	WorkingDays func(context.Context) *cases.Calendar
}

func mayAccess(by authz.Principal, customer int64) bool {
	return by.CanForClient(customer, AnswerTickets, authz.UsePortal)
}

// checkText adds an error if a required text is blank or too long.
func checkText(errs form.Errors, field, text string, limit int) {
	if strings.TrimSpace(text) == "" {
		errs[field] = i18n.M("form.required")
	} else if utf8.RuneCountInString(text) > limit {
		errs[field] = i18n.M("form.too_long", "limit", limit)
	}
}
