package app_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/internal/monitor"
)

func TestStatusPageNamesAStoppedNode(t *testing.T) {
	t.Parallel()
	log := desktest.StartCluster(t, 4)
	ada := log.Desk(desktest.Lyon).Hire("Ada", authz.Administrator)
	ada.WaitFor("/status", msg("status.reserve", "count", "1"))
	log.StopNode("leeds")
	page := ada.WaitFor("/status", msg("status.no_reserve"))
	page.Row("leeds", msg("status.unreachable"))
	report, err := ada.Desk.Status.Report(t.Context(), ada.Principal)
	desktest.Must(t, err)
	for _, finding := range report.Findings {
		if finding.Node == "leeds" && finding.Code == "unreachable" {
			page.Shows(verbatim(finding.String()), verbatim(finding.Hint))
			return
		}
	}
	t.Errorf("no finding names the node: %+v", report.Findings)
}

func TestMetricsDuringAnOutage(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t, func(cfg *app.Config) { cfg.SMTP = smtptest.Start(t).Config })
	ada := d.Hire("Ada", authz.Administrator)
	scrape := func(lines ...string) string {
		t.Helper()
		w := httptest.NewRecorder()
		monitor.New("desk", d.Status.Ready, d.Status).Metrics().
			ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
		for _, line := range lines {
			if !strings.Contains(w.Body.String(), "\nmilepost_desk_"+line+"\n") {
				t.Errorf("the metrics lack milepost_desk_%s", line)
			}
		}
		return w.Body.String()
	}
	scrape("ready 1", "log_up 1", `jobs{state="failed"} 0`, `records{state="pending"} 0`)

	d.Cluster.StopNode("lyon")
	ada.SaveVisit(ada.NewVisit(desktest.VIN(1), "84210"))
	storetest.Update(t, d.DB, func(tx *store.Tx) error {
		return tx.Exec(`INSERT INTO jobs (kind, key, created_at, failed) VALUES ('test', '', ?, 1)`, tx.Now())
	})
	page := ada.Get("/status").Shows(msg("status.stopped"))
	page.Labelled(msg("status.records.pending")).ShowsExactly("1")
	page.Labelled(msg("status.jobs.failed")).ShowsExactly("1")
	// An offline check-in queues two jobs: one submits the reading, and one compares it with the log.
	metrics := scrape("ready 1", "log_up 0",
		`jobs{state="queued"} 2`, `jobs{state="failed"} 1`, `records{state="pending"} 1`)

	names := regexp.MustCompile(`milepost_desk_\w+`)
	for _, name := range names.FindAllString(readRepositoryFile(t, "packaging/prometheus/desk-rules.yml"), -1) {
		if !strings.Contains(metrics, "# TYPE "+name+" ") {
			t.Errorf("an alert uses the unknown metric %s", name)
		}
	}
	manual := readRepositoryFile(t, "docs/guides/operator/desk-operations.md")
	for _, name := range names.FindAllString(metrics, -1) {
		if !strings.Contains(manual, name) {
			t.Errorf("the manual does not describe %s", name)
		}
	}

	d.Stop()
	scrape("ready 0")
}

func readRepositoryFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile("../../../" + path)
	desktest.Must(t, err)
	return string(data)
}
