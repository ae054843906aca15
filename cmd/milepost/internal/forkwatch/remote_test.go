package forkwatch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/verify"
)

func endless(w http.ResponseWriter, _ *http.Request) {
	for chunk := make([]byte, 32<<10); ; {
		if _, err := w.Write(chunk); err != nil {
			return
		}
	}
}

func TestOversizedAndMisleadingResponses(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 300)
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the monitor followed a redirect")
	}))
	defer elsewhere.Close()
	for detail, handler := range map[string]http.HandlerFunc{
		"the response exceeds": endless,
		"status 302":           http.RedirectHandler(elsewhere.URL, http.StatusFound).ServeHTTP,
		"headers exceeded": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Padding", strings.Repeat("x", 2*maxHeaderBytes))
		},
		"lyon forked": func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprintf(w, `{"code": "fork", "error": "\u001b[2J\nlyon forked%s"}`, strings.Repeat("!", 5000))
		},
	} {
		f.handle("leeds", handler)
		report := f.want("unreachable ok ok", 0)
		nodetest.WantCode(t, report.Err(), "monitor_degraded")
		got := report.Nodes[0].Detail
		if !strings.Contains(got, detail) || len(got) > 300 || strings.ContainsAny(got, "\n\x1b") {
			t.Errorf("the detail is %q, want a short line with %q", got, detail)
		}
	}

	ahead := f.sign(honest, 400)
	f.handle("leeds", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/checkpoint" {
			w.Write(ahead)
		} else {
			endless(w, r) // the policy, the governance proof and tiles
		}
	})
	f.want("unverified ok ok", 0)
}

func TestStalledNodeCannotBlockARound(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.cfg.Seeds, f.cfg.Timeout = f.cfg.Seeds[:1], 200*time.Millisecond
	f.handle("leeds", func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	})
	f.want("unreachable", 0)

	node := newRemote(f.cfg.Seeds[0], "", f.cfg)
	defer node.client.Close()
	_, _, err := node.provePrefix(t.Context(), verify.Checkpoint{Size: 300, Root: honest.root(300)}, 100)
	if err == nil || node.tileTime > 0 {
		t.Errorf("got %v, and the node may delay the round's other proofs by %v", err, node.tileTime)
	}
}
