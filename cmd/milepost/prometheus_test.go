package main

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/embed"
)

// A real Prometheus, configured as in docs/guides/operator/watching.md, scrapes every node and accepts the packaged alerts.
func TestDocumentedPrometheusSetup(t *testing.T) {
	t.Parallel()
	program, err := exec.LookPath("prometheus")
	if err != nil {
		t.Skip("prometheus is not installed (Debian package prometheus)")
	}
	dir := t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	c, err := embed.Start(ctx, embed.Config{Dir: dir, LastWord: embed.WriteFile(dir, embed.Example)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Stop()
	in := func(name string) string { return filepath.Join(dir, name) }
	output(t, "key", "pem", c.Cluster.KeyPath("dealer.example/lyon", "tls"), "-o", in("prometheus"))
	output(t, "cluster", "certificates", "--config", in("cluster.toml"), "--as", "dealer.example/lyon", "-o", in("nodes.crt"))

	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(readFile(t, "../../docs/guides/operator/watching.md"), -1)
	if len(blocks) == 0 || !strings.Contains(blocks[0][1], "scrape_configs") {
		t.Fatal("docs/guides/operator/watching.md has no scrape_configs")
	}
	var addresses []string
	for _, n := range c.Cluster.Nodes {
		addresses = append(addresses, `"`+n.Address+`"`)
	}
	scrape := regexp.MustCompile(`targets: \[.*\]`).ReplaceAllLiteralString(blocks[0][1], "targets: ["+strings.Join(addresses, ", ")+"]")
	for name, text := range map[string]string{"prometheus.yml": "global: {scrape_interval: 1s}\nrule_files: [rules.yml]\n" + scrape, "rules.yml": readFile(t, "../../packaging/prometheus/rules.yml")} {
		if err := os.WriteFile(in(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	prometheusReads(ctx, t, program, dir, len(addresses))
}

// prometheusReads runs Prometheus with a directory's prometheus.yml until it reports the expected number of ready
// nodes.
func prometheusReads(ctx context.Context, t *testing.T, program, dir string, nodes int) {
	t.Helper()
	in := func(name string) string { return filepath.Join(dir, name) }
	at, err := embed.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	run := exec.CommandContext(ctx, program, "--config.file="+in("prometheus.yml"), "--storage.tsdb.path="+in("tsdb"), "--web.listen-address="+at)
	log, err := os.Create(in("prometheus.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	run.Stdout, run.Stderr = log, log
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- run.Wait() }()
	defer func() { run.Process.Signal(os.Interrupt); <-ended }()
	for {
		if n := readyIn(at); n == nodes {
			return
		}
		select {
		case err := <-ended:
			ended <- err
			t.Fatalf("prometheus exited: %v\n%s", err, readFile(t, in("prometheus.log")))
		case <-ctx.Done():
			t.Fatalf("prometheus did not scrape all nodes:\n%s", readFile(t, in("prometheus.log")))
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// readyIn returns the number of nodes that Prometheus reports as ready.
func readyIn(address string) int {
	resp, err := http.Get("http://" + address + "/api/v1/query?query=" + url.QueryEscape("milepost_ready == 1"))
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	var answer struct {
		Data struct{ Result []json.RawMessage }
	}
	if json.NewDecoder(resp.Body).Decode(&answer) != nil {
		return 0
	}
	return len(answer.Data.Result)
}
