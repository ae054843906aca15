package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/embed"
)

// oneNode is a cluster file of a log with one node.
const oneNode = `name = "milepost.example/one"
dir = "."

[governors]
names = ["board.example/chair"]
threshold = 1

[[member]]
name = "dealer.example/lyon"
legal_name = "Garage de Lyon (example)"
kind = ["DLR"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]

[[node]]
id = "lyon"
member = "dealer.example/lyon"
address = "%s"
votes = true
`

// runOne bootstraps a single-node log and runs it with extra flags until the test ends.
func runOne(t *testing.T, flags ...string) *site {
	t.Helper()
	s := &site{t: t, dir: t.TempDir()}
	address, err := embed.FreeAddress()
	s.check(err)
	s.write("cluster.toml", fmt.Sprintf(oneNode, address))
	s.runs("milepost", "cluster", "genesis")
	run := s.command("milepost", append([]string{"node", "run", "--node", "lyon"}, flags...)...)
	log, err := os.Create(s.path("log"))
	s.check(err)
	run.Stdout, run.Stderr = log, log
	s.check(run.Start())
	t.Cleanup(func() {
		run.Process.Signal(os.Interrupt)
		if err := run.Wait(); err != nil {
			t.Errorf("the node exited with %v:\n%s", err, readFile(t, s.path("log")))
		}
		log.Close()
	})
	return s
}

// get polls a URL until it responds.
func get(ctx context.Context, t *testing.T, url string) []byte {
	t.Helper()
	for {
		if answer, err := http.Get(url); err == nil {
			data, err := io.ReadAll(answer.Body)
			answer.Body.Close()
			if err == nil && answer.StatusCode == http.StatusOK {
				return data
			}
		}
		select {
		case <-ctx.Done():
			t.Fatalf("%s does not respond", url)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// The metrics listener needs no key. Prometheus accepts the metrics, alerts and dashboard queries, and can scrape
// the node with the example configuration.
func TestMetricsWithoutKey(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	at, err := embed.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	s := runOne(t, "--metrics", at)
	get(ctx, t, "http://"+at+"/readyz")
	metrics := get(ctx, t, "http://"+at+"/metrics")
	if !bytes.Contains(metrics, []byte("\nmilepost_ready 1\n")) || !bytes.Contains(metrics, []byte("\nmilepost_nodes_may_fail 0\n")) {
		t.Errorf("the metrics lack the expected readiness and fault tolerance:\n%s", metrics)
	}
	// A foreign Host header is rejected, to prevent DNS rebinding.
	r, _ := http.NewRequest(http.MethodGet, "http://"+at+"/metrics", nil)
	r.Host = "dealer.example"
	if answer, err := http.DefaultClient.Do(r); err != nil || answer.StatusCode != http.StatusForbidden {
		t.Errorf("request with a foreign Host header: %v %v", answer, err)
	}
	if out, err := s.command("milepost", "node", "run", "--node", "lyon", "--metrics", "0.0.0.0:7491").CombinedOutput(); err == nil || !strings.Contains(string(out), "is not a loopback address") {
		t.Errorf("a non-loopback address was not rejected: %v %s", err, out)
	}

	promtool, err := exec.LookPath("promtool")
	if err != nil {
		t.Skip("promtool is not installed (Debian package prometheus)")
	}
	check := func(in []byte, args ...string) {
		t.Helper()
		run := exec.CommandContext(ctx, promtool, args...)
		run.Stdin = bytes.NewReader(in)
		if out, err := run.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
	check(metrics, "check", "metrics")
	check(nil, "check", "config", "../../packaging/prometheus/prometheus.yml")
	check(nil, "test", "rules", "testdata/prometheus/alerts.yml")
	s.write("dashboard.yml", dashboardRules(t))
	check(nil, "check", "rules", s.path("dashboard.yml"))

	program, err := exec.LookPath("prometheus")
	if err != nil {
		t.Skip("prometheus is not installed (Debian package prometheus)")
	}
	dir := t.TempDir()
	for _, name := range []string{"prometheus.yml", "rules.yml"} {
		text := strings.ReplaceAll(readFile(t, "../../packaging/prometheus/"+name), "127.0.0.1:7491", at)
		if name == "prometheus.yml" {
			text = "global: {scrape_interval: 1s}\n" + text
		}
		s.check(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	prometheusReads(ctx, t, program, dir, 1)
}

// If the metrics port is in use, the node logs a warning and runs without metrics.
func TestMetricsPortIsTaken(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	s := runOne(t, "--metrics", l.Addr().String())
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		out, _ := s.command("milepost", "cluster", "status").CombinedOutput()
		if says := string(out); strings.Contains(says, "the port of --metrics cannot be opened") && strings.Contains(says, "stop the program that listens there") && strings.Contains(says, "Records can be written.") {
			break
		}
		if ctx.Err() != nil {
			t.Fatalf("the status does not report that the port is in use: %s", out)
		}
	}
	if log := readFile(t, s.path("log")); !strings.Contains(log, "cannot open metrics port") {
		t.Errorf("the diagnostic log does not report that the port is in use: %s", log)
	}
	l.Close()
	get(ctx, t, "http://"+l.Addr().String()+"/metrics")
}

// dashboardRules converts each dashboard query to a rule, because promtool cannot check dashboards.
func dashboardRules(t *testing.T) string {
	t.Helper()
	var board struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal([]byte(readFile(t, "../../packaging/prometheus/dashboard.json")), &board); err != nil {
		t.Fatal(err)
	}
	out, n := "groups:\n  - name: dashboard\n    rules:\n", 0
	for _, p := range board.Panels {
		for _, q := range p.Targets {
			if !regexp.MustCompile(`milepost_`).MatchString(q.Expr) {
				t.Errorf("panel %s queries no node metric: %s", p.Title, q.Expr)
			}
			n++
			out += fmt.Sprintf("      - record: panel:query:%d\n        expr: %q\n", n, q.Expr)
		}
	}
	if n < 10 {
		t.Errorf("the dashboard has only %d queries", n)
	}
	return out
}
