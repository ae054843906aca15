package platform

import (
	"math"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/status"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/record"
)

type statusView struct {
	status.Report
	Tone     string
	Summary  i18n.Message
	LogName  string
	SignedAt time.Time // time of the latest checkpoint; zero if there is none

	blocker string // code of the finding that prevents writes
}

type statusPage struct{ *Area }

func (p statusPage) show(r *ui.Request) error {
	report, err := p.Status.Report(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	view := statusView{Report: report, Tone: "good", LogName: record.LogName(report.Origin)}
	view.SignedAt, _ = record.ParseTime(report.AsOf)
	view.Summary = i18n.M("status.reserve", "count", report.MayFail)
	if report.MayFail <= 0 {
		view.Summary = i18n.M("status.no_reserve")
	}
	if problem := report.Check(); fault.Refused(problem) {
		view.Tone, view.Summary, view.blocker = "bad", i18n.M("status.stopped"), fault.Code(problem)
	} else if problem != nil {
		view.Tone = "warn"
	}
	if len(report.Failures) > 0 && view.Tone == "good" {
		view.Tone, view.Summary = "warn", i18n.M("status.tasks.failing", "count", len(report.Failures))
	}
	if outages := len(report.Outside.Outages); outages > 0 && view.Tone == "good" {
		view.Tone, view.Summary = "warn", i18n.M("outside.failing.count", "count", outages)
	}
	return r.Render(http.StatusOK, ui.Page{Template: "status", Title: i18n.M("menu.status"), Section: "status"}, view)
}

// todos tells administrators about the failing outside services. Mail has its own items.
func (p statusPage) todos(r *ui.Request) (todos ui.Todos, err error) {
	if !r.Principal.Can(status.ViewStatus) {
		return todos, nil
	}
	services, err := p.Status.Outside(r.Context(), r.Principal)
	if count := services.FailedWebhooks; count > 0 {
		todos.Items = append(todos.Items, ui.Todo{
			Tone: "bad", Text: i18n.M("outside.todo.webhooks", "count", count), URL: "/webhooks",
		})
	}
	for _, outage := range services.Outages {
		if len(todos.Items) == ui.MaxTodos {
			todos.More = ui.Link{Label: i18n.M("outside.title"), URL: "/status"}
		} else if outage.Service != outside.Mail {
			todos.Items = append(todos.Items, ui.Todo{
				Tone: "bad", Text: i18n.M("outside.todo", "service", outage.Service.Label()), Detail: outage.Cause(), URL: "/status",
			})
		}
	}
	return todos, err
}

// FindingTone returns the icon of a finding.
func (v statusView) FindingTone(finding health.Finding) string {
	if finding.Code == v.blocker || finding.Code == "unreachable" {
		return "bad"
	}
	return "warn"
}

// NodeTone returns the icon of a node's worst finding.
func (v statusView) NodeTone(node health.NodeView) string {
	tone := "good"
	for _, finding := range v.Findings {
		if finding.Node == node.Node && tone != "bad" {
			tone = v.FindingTone(finding)
		}
	}
	return tone
}

// Offset rounds a clock's offset to tenths of a second, without a negative zero.
func (statusView) Offset(seconds float64) float64 { return float64(int64(math.Round(seconds*10))) / 10 }

// Gigabytes converts a size for display.
func (statusView) Gigabytes(bytes uint64) float64 { return float64(bytes) / 1e9 }

// Cause explains why a periodic task failed, without revealing details of the server.
func (statusView) Cause(failure jobs.Failure) i18n.Message {
	_, cause := ui.Explain(failure.Err)
	return cause
}
