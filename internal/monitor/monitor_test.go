package monitor

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

func get(handler http.Handler, path string) (int, string) {
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w.Code, w.Body.String()
}

func TestReadinessIsCachedAndRevealsOnlyACode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var problem error
		site := New("test", func(context.Context) error { return problem }).Wrap(http.NotFoundHandler())
		for range 2 {
			if status, _ := get(site, "/readyz"); status != http.StatusOK {
				t.Errorf("status within the first second = %d", status)
			}
			problem = fault.New("desk_storage", "/private/desk.db", "the disk is full")
		}
		time.Sleep(checkInterval)
		status, body := get(site, "/readyz")
		if status != http.StatusServiceUnavailable || body != "not ready: desk_storage\n" {
			t.Errorf("response after the failure = %d %q", status, body)
		}
	})
}

func TestMetricsArePrivateAndOmitPaths(t *testing.T) {
	m := New("test", func(context.Context) error { return nil })
	site := m.Wrap(http.NotFoundHandler())
	get(site, "/cars/VF1SAMPLE9E000001")
	get(site, "/metrics")
	_, metrics := get(m.Metrics(), "/metrics")
	for _, want := range []string{`milepost_test_http_requests_total{code="404",method="get"} 2`, "milepost_test_ready 1"} {
		if !strings.Contains(metrics, want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
	if strings.Contains(metrics, "VF1") {
		t.Error("the metrics contain a VIN")
	}
}
