package platform

import (
	"embed"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/status"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

var (
	//go:embed assets/submissions
	submissionAssets embed.FS
	//go:embed assets/receipts
	receiptAssets embed.FS
	//go:embed assets/notifications
	notificationAssets embed.FS
	//go:embed assets/webhooks
	webhookAssets embed.FS
	//go:embed assets/status
	statusAssets embed.FS
)

// Submissions is the signing and submission of records, and the desk's view of the log.
func Submissions() Feature {
	const onTheLog = "it belongs to a signed record, and is erased when the log erases that document or amount"
	return Feature{
		Name:        "platform/submissions",
		Permissions: []authz.Permission{authz.SignRecords},
		Assets:      submissionAssets,
		Data: privacy.Data{
			Impersonal: []string{
				"vehicles", "cases", "case_steps", "known_cases", "claims", "accepted_decisions", "replaced_leaves",
			},
			Unexported: map[string]string{
				"drafts":        "a draft is a colleague's unfinished input",
				"vehicle_terms": "it is a search index of exported data",
			},
			Retained: map[string]string{
				"records":     "the log is permanent, and its records name no customer",
				"submissions": "it prevents a form from being signed twice, and names only the number of an account",
				"attachments": onTheLog, "attachment_chunks": onTheLog, "amounts": onTheLog,
			},
		},
	}
}

// Receipts is the audit trail, and the proofs that its events were anchored on the log.
func Receipts(a *Area) Feature {
	p := receiptPages{a}
	return Feature{
		Name:        "platform/receipts",
		Permissions: []authz.Permission{authz.ViewAudit},
		Assets:      receiptAssets,
		Staff: Site{Routes: append(p.routes(authz.ManageBilling),
			ui.Handle("GET /receipts", authz.ViewAudit, p.listReceipts))},
		Portal: Site{Routes: p.routes(authz.UsePortal)},
		Tasks:  []jobs.Task{{Name: "anchors", Every: 25 * time.Second, Run: a.Receipts.AnchorIfPossible}},
		Data: privacy.Data{
			Impersonal: []string{"anchors", "anchor_gaps"},
			Personal:   []string{"event_leaves"},
			Retained: map[string]string{
				"audit_events": "the member must account for its actions, and an event names a customer only by number",
			},
			Export: func(e *privacy.Export) error {
				return e.CustomerRows("receipts", `SELECT event AS number, action, at AS created_at
					FROM event_leaves JOIN audit_events ON id = event WHERE customer = ? ORDER BY event`)
			},
		},
	}
}

// Notifications is the news for clients, on the portal and by mail.
func Notifications(a *Area) Feature {
	return Feature{
		Name:        "platform/notifications",
		Permissions: []authz.Permission{notify.ManageMail},
		Assets:      notificationAssets,
		Staff: Site{
			Tabs: []ui.MenuItem{{
				Position: 90, Section: "customers", Label: i18n.M("mail.title"), URL: "/mail", Permission: notify.ManageMail,
			}},
			Routes: []ui.Route{
				ui.Handle("GET /mail", notify.ManageMail, ui.Show(mailPage{a})),
				ui.Handle("POST /mail", notify.ManageMail, ui.Post(mailPage{a})),
			},
			Todos: []ui.TodoSource{mailPage{a}.todos},
		},
		Tasks: []jobs.Task{{Name: "mail", Every: time.Minute, Run: a.Notify.Expire}},
		Data: privacy.Data{
			Personal: []string{"notifications", "notification_settings"},
			Unexported: map[string]string{
				"notification_topics": "it only prevents a notification from being repeated",
				"mails":               "it is undelivered mail, whose news the export lists as notifications",
			},
			Export: notify.Export,
		},
	}
}

// Webhooks is the delivery of events to other systems.
func Webhooks() Feature {
	return Feature{
		Name:        "platform/webhooks",
		Permissions: []authz.Permission{authz.ManageFlows},
		Assets:      webhookAssets,
		Data:        privacy.Data{Impersonal: []string{"webhook_destinations", "webhook_messages"}},
	}
}

// Status is the health of the log and of the desk's background work.
func Status(a *Area) Feature {
	return Feature{
		Name:        "platform/status",
		Permissions: []authz.Permission{status.ViewStatus},
		Assets:      statusAssets,
		Staff: Site{
			Menu: []ui.MenuItem{{
				Position: 150, Group: ui.GroupOther, Section: "status", Icon: "chart",
				Label: i18n.M("menu.status"), URL: "/status", Permission: status.ViewStatus,
			}},
			Routes: []ui.Route{ui.Handle("GET /status", status.ViewStatus, statusPage{a}.show)},
			Todos:  []ui.TodoSource{statusPage{a}.todos},
		},
		Data: privacy.Data{Impersonal: []string{"settings", "jobs", "parked_jobs", "outages"}},
	}
}
