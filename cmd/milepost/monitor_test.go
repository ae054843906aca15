package main

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/forkwatch"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/embed"
)

// impersonate replaces a node with a server that has the node's TLS key and serves only a checkpoint.
func impersonate(t *testing.T, c *nodetest.Harness, id string, checkpoint []byte) (stop func() error) {
	address := c.As(id, "").Address
	c.StopNode(id)
	identity, err := c.Key("node/"+id, keyfile.UseTLS).TLS()
	nodetest.Must(t, err)
	listener, err := command.Listen(address)
	nodetest.Must(t, err)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /checkpoint", func(w http.ResponseWriter, r *http.Request) {
		if len(r.TLS.PeerCertificates) == 0 { // other nodes see nothing
			w.Write(checkpoint)
		}
	})
	server := &http.Server{
		Handler: mux, ErrorLog: log.New(io.Discard, "", 0),
		TLSConfig: certs.ServerConfig(identity, func(string, string) error { return nil }, "http/1.1"),
	}
	go server.ServeTLS(listener, "", "")
	return server.Close
}

func TestMonitor(t *testing.T) {
	t.Parallel()
	c, dir := nodetest.Start(t, nil), t.TempDir()
	size, _ := c.WaitAgreed()
	c.WaitPublished(c.Ack("lyon", c.Readings(1)...))

	// The monitor's directory has only public files.
	cl := c.Cluster.Cluster
	nodetest.CopyFile(t, cl.PolicyPath(), filepath.Join(dir, "trust.policy"))
	nodetest.CopyFile(t, cl.FoundingPath(), filepath.Join(dir, "founding.json"))
	embed.WriteFile(dir, embed.Example)(cl)
	const (
		monitor = "monitor --policy @trust.policy --state @state --config @cluster.toml --dir @ --timeout 1m"
		once    = monitor + " --once"
	)
	exitRows(t, dir, []exits{
		{once, command.ExitDone, ""},
		{"monitor --once --policy @trust.policy", command.ExitFailed, "usage"},
		{once + " --seed nonsense", command.ExitFailed, "usage"},
		{once + " --max-lag 0s", command.ExitFailed, "usage"},
		{once + " --metrics 127.0.0.1:0", command.ExitFailed, "usage"},
		{monitor + " --json", command.ExitFailed, "usage"},
		{"monitor evidence @founding.json --policy @trust.policy", command.ExitRefused, "fork_evidence"},
		{"monitor evidence @missing.json --policy @trust.policy", command.ExitFailed, "file"},
	})
	lyon := c.As("lyon", "")
	seeded := []string{"monitor", "--policy", cl.PolicyPath(), "--state", filepath.Join(dir, "seeded"), "--timeout", "1m",
		"--seed", lyon.Pin() + "@" + lyon.Address}
	var report forkwatch.Report
	nodetest.Must(t, json.Unmarshal([]byte(output(t, append(seeded, "--once", "--json")...)), &report))
	if len(report.Nodes) != 4 || report.Size <= size {
		t.Errorf("the report is %+v", report)
	}

	stop := impersonate(t, c, "mutual", c.Checkpoint(size, [32]byte{1}, "lyon", "lyon", "turin", "mutual"))
	exitRows(t, dir, []exits{{once, command.ExitRefused, "fork"}})
	wantMonitorMetric(t, seeded, "milepost_monitor_fork 1")
	stop()
	evidence := filepath.Join(dir, "fork.json")
	nodetest.Must(t, os.Rename(filepath.Join(dir, "state", "evidence", "fork-mutual.json"), evidence))
	exitRows(t, dir, []exits{{once, command.ExitThin, "monitor_degraded"}})
	c.Stop()
	exitRows(t, dir, []exits{{once, command.ExitFailed, "monitor_blind"}})
	if out := output(t, "monitor", "evidence", evidence, "--policy", cl.PolicyPath()); !strings.Contains(out, "/node/") {
		t.Errorf("the proof names no cosigner: %s", out)
	}
}

// wantMonitorMetric runs a monitor until it serves the given line.
func wantMonitorMetric(t *testing.T, args []string, line string) {
	address, err := embed.FreeAddress()
	nodetest.Must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		app := newApp(strings.NewReader(""), io.Discard, io.Discard)
		ended <- app.RunContext(ctx, slices.Concat([]string{"milepost"}, args, []string{"--metrics", address}))
	}()
	defer func() {
		cancel()
		nodetest.Must(t, <-ended)
	}()
	nodetest.Eventually(t, line, func() bool {
		response, err := http.Get("http://" + address + "/metrics")
		if err != nil {
			return false
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		return strings.Contains(string(body), line)
	})
}
