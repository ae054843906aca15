package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
)

// patient runs more parallel tests than there are cores, because scripts spend most of their time waiting for nodes.
type patient struct{ *testing.M }

func (p patient) Run() int {
	flag.Parse()
	if f := flag.Lookup("test.parallel"); f.Value.String() == strconv.Itoa(runtime.GOMAXPROCS(0)) {
		f.Value.Set(strconv.Itoa(2 * runtime.GOMAXPROCS(0)))
	}
	return p.M.Run()
}

// TestMain makes the milepost command available to scripts. TEST_CLOCK sets the command's clock offset.
func TestMain(m *testing.M) {
	testscript.Main(patient{m}, map[string]func(){"milepost": func() {
		if ahead := os.Getenv("TEST_CLOCK"); ahead != "" {
			d, err := time.ParseDuration(ahead)
			if err != nil {
				panic(err)
			}
			command.Now = func() time.Time { return time.Now().Add(d) }
		}
		main()
	}})
}

// TestScripts runs the end-to-end scripts in testdata/script. Each script begins with a comment stating its purpose.
func TestScripts(t *testing.T) { runScripts(t, "testdata/script") }

// TestScripts_Long runs the scripts that follow a whole story or start many processes.
func TestScripts_Long(t *testing.T) { runScripts(t, "testdata/script/long") }

func runScripts(t *testing.T, dir string) {
	t.Parallel()
	example, err := filepath.Abs("../../cluster.toml")
	if err != nil {
		t.Fatal(err)
	}
	stories, err := filepath.Abs("testdata/stories.toml")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: dir, RequireExplicitExec: true, RequireUniqueNames: true,
		Setup: func(e *testscript.Env) error {
			e.Setenv("GOGC", os.Getenv("GOGC")) // inherit the setting from `make test`
			e.Setenv("EXAMPLE", example)
			e.Setenv("STORIES", stories)
			e.Setenv("README", filepath.Join(filepath.Dir(example), "README.md"))
			e.Setenv("DOCS", filepath.Join(filepath.Dir(example), "docs"))
			e.Values[aheadKey{}] = new(atomic.Int64)
			e.Values[clusterKey{}] = new(atomic.Pointer[embed.Cluster])
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"clock": setClock, "freeports": freePorts, "ready": ready, "cluster": startCluster, "freeport": freePort, "capture": capture, "utc": utcTime, "waitfor": waitFor, "replace": replace, "maxlines": maxLines, "documented": documented,
			"actor": addActor, "record": writeRecord, "halt": haltCluster, "stopnode": stopNodes, "startnode": startNodes, "captureerr": captureErr, "fetch": fetch,
		},
	})
}

// aheadKey is the testscript value key for the clock offset.
type aheadKey struct{}

func ahead(ts *testscript.TestScript) *atomic.Int64 { return ts.Value(aheadKey{}).(*atomic.Int64) }

// setClock implements the script command "clock AHEAD". It advances the clock of the script's cluster, and of all
// later commands, by a duration such as 960h.
func setClock(ts *testscript.TestScript, neg bool, args []string) {
	d, err := time.ParseDuration(args[0])
	ts.Check(err)
	ahead(ts).Store(int64(d))
	ts.Setenv("TEST_CLOCK", args[0])
}

// startCluster implements the script command "cluster DIR [FILE]". It starts an in-process cluster from FILE, or the
// example cluster by default. The script's commands connect to the cluster through DIR/cluster.toml.
func startCluster(ts *testscript.TestScript, neg bool, args []string) {
	dir := ts.MkAbs(args[0])
	ts.Check(os.MkdirAll(dir, 0o755))
	text := embed.Example
	if len(args) > 1 {
		text = ts.ReadFile(args[1])
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	ahead := ahead(ts)
	c, err := embed.Start(ctx, embed.Config{Dir: dir, Text: text, LastWord: embed.WriteFile(dir, text), Each: func(_ string, c *node.Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}})
	ts.Check(err)
	ts.Defer(c.Stop)
	clusterOf(ts).Store(c)
	ts.Setenv("MILEPOST_CONFIG", filepath.Join(dir, "cluster.toml"))
}

// fetch FILE URL [BODY] waits for a website and saves its response. With !, the request must be rejected.
func fetch(ts *testscript.TestScript, neg bool, args []string) {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		answer, err := http.Get(args[1])
		if len(args) > 2 {
			answer, err = http.Post(args[1], "application/json", strings.NewReader(args[2]))
		}
		if err != nil && time.Now().Before(deadline) {
			continue
		}
		ts.Check(err)
		data, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		ts.Check(err)
		ts.Check(os.WriteFile(ts.MkAbs(args[0]), data, 0o644))
		if refused := answer.StatusCode >= 400; refused != neg {
			ts.Fatalf("%s: %s %s", args[1], answer.Status, data)
		}
		return
	}
}

// freeports FROM TO copies a cluster file and replaces its ports with free ports.
func freePorts(ts *testscript.TestScript, neg bool, args []string) {
	text := ts.ReadFile(args[0])
	c, err := cluster.ParseCluster([]byte(text))
	ts.Check(err)
	for _, n := range c.Nodes {
		address, err := embed.FreeAddress()
		ts.Check(err)
		text = strings.ReplaceAll(text, n.Address, address)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(text), 0o644))
}

// freeport NAME sets an environment variable to an address that is free.
func freePort(ts *testscript.TestScript, neg bool, args []string) {
	address, err := embed.FreeAddress()
	ts.Check(err)
	ts.Setenv(args[0], address)
}

// capture NAME REGEX sets an environment variable to the first capture group in the last command's output.
func capture(ts *testscript.TestScript, neg bool, args []string) {
	m := regexp.MustCompile("(?m)" + args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if len(m) < 2 {
		ts.Fatalf("the output does not match %s", args[1])
	}
	ts.Setenv(args[0], m[1])
}

// utc NAME DURATION sets an environment variable to the current time plus DURATION.
func utcTime(ts *testscript.TestScript, neg bool, args []string) {
	d, err := time.ParseDuration(args[1])
	ts.Check(err)
	ts.Setenv(args[0], record.FormatUTC(time.Now().Add(d)))
}

// waitfor REGEX ARGS... repeats a milepost command until it succeeds with matching output.
func waitFor(ts *testscript.TestScript, neg bool, args []string) {
	re := regexp.MustCompile("(?m)" + args[0])
	deadline := time.Now().Add(30 * time.Second)
	for {
		if err := ts.Exec("milepost", args[1:]...); err == nil && re.MatchString(ts.ReadFile("stdout")) {
			return
		}
		if time.Now().After(deadline) {
			ts.Fatalf("the output of milepost %s never matched %s", strings.Join(args[1:], " "), args[0])
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// ready CONFIG waits until every node accepts records and knows the members whose keys are present.
func ready(ts *testscript.TestScript, neg bool, args []string) {
	c, err := cluster.LoadCluster(ts.MkAbs(args[0]))
	ts.Check(err)
	deadline := time.Now().Add(30 * time.Second)
	for _, n := range c.Nodes {
		for _, m := range append([]string{""}, c.MemberNames()...) {
			if _, err := os.Stat(c.KeyPath(m, keyfile.UseTLS)); m != "" && err != nil {
				continue
			}
			client, err := c.Client(n.ID, m, nil)
			ts.Check(err)
			for {
				path := map[bool]string{true: "/readyz", false: "/v1/status"}[m == ""]
				if _, err = client.Get(context.Background(), path); err == nil {
					break
				}
				if time.Now().After(deadline) {
					ts.Fatalf("node %s does not become ready: %v", n.ID, err)
				}
				time.Sleep(20 * time.Millisecond)
			}
			client.Close()
		}
	}
}

// replace FILE OLD NEW replaces the first occurrence of OLD, which must exist.
func replace(ts *testscript.TestScript, neg bool, args []string) {
	text := ts.ReadFile(args[0])
	if !strings.Contains(text, args[1]) {
		ts.Fatalf("%s does not contain %q", args[0], args[1])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Replace(text, args[1], args[2], 1)), 0o644))
}

// maxlines LINES COLUMNS checks the size of the last output.
func maxLines(ts *testscript.TestScript, neg bool, args []string) {
	var lines, cols int
	fmt.Sscan(args[0], &lines)
	fmt.Sscan(args[1], &cols)
	out := strings.Split(strings.TrimSuffix(ts.ReadFile("stdout"), "\n"), "\n")
	if len(out) > lines {
		ts.Fatalf("got %d lines, want at most %d", len(out), lines)
	}
	for _, l := range out {
		if n := len([]rune(l)); n > cols {
			ts.Fatalf("a line has %d columns, want at most %d: %s", n, cols, l)
		}
	}
}

// differs matches output that varies between runs.
var differs = regexp.MustCompile(`[0-9a-f]{4}( [0-9a-f]{4}){9}|(tree size|log index) [0-9]+|[0-9]+ kB|[0-9.]+ s\)|` +
	`\d{4}-\d\d-\d\d(T[0-9:.]+Z| \d\d:\d\d UTC)?|\d+ [A-Z][a-z]+ 20\d\d|127\.0\.0\.1:\d+|\b[0-9a-f]{12,}\b|--grant \S+|/#\S+|(?m:^[█▀▄ ]{30,}$)`)

// documented implements the script command "documented PAGE [COMMAND]". It checks that the page contains the last
// command's output, following the text COMMAND if that is given. Values that vary between runs are ignored, and a
// line of three dots matches any lines.
func documented(ts *testscript.TestScript, neg bool, args []string) {
	shown := ts.ReadFile("stdout")
	if len(args) > 1 {
		shown = "$ " + args[1] + "\n" + shown
	}
	page := strings.ReplaceAll(ts.ReadFile(args[0]), "./bin/milepost ", "milepost ") // path after `make demo`
	shown, page = differs.ReplaceAllString(shown, "*"), differs.ReplaceAllString(page, "*")
	for block := range strings.SplitSeq(page, "```\n") {
		lines := strings.ReplaceAll(regexp.QuoteMeta(block), regexp.QuoteMeta("...\n"), "(?s:.*)")
		if regexp.MustCompile("^" + lines + "$").MatchString(shown) {
			return
		}
	}
	ts.Fatalf("%s does not show this output", args[0])
}
