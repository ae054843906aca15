package node_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
)

// With these environment variables set, the test binary runs as a node, so that tests can kill it.
const (
	envNode   = "MILEPOST_TEST_NODE"
	envConfig = "MILEPOST_TEST_CONFIG"
)

func TestMain(m *testing.M) {
	if id := os.Getenv(envNode); id != "" {
		if err := runAsNode(id, os.Getenv(envConfig)); err != nil {
			fmt.Fprintln(os.Stderr, "node", id, "ends:", err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	// The tests mostly wait for elections and disks, so by default run more in parallel than there are cores.
	flag.Parse()
	if f := flag.Lookup("test.parallel"); f.Value.String() == strconv.Itoa(runtime.GOMAXPROCS(0)) {
		f.Value.Set(strconv.Itoa(2 * runtime.GOMAXPROCS(0)))
	}
	os.Exit(m.Run())
}

// runAsNode runs a node until it receives a signal or the parent test exits.
func runAsNode(id, config string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go func() {
		io.Copy(io.Discard, os.Stdin) // standard input stays open until the parent test exits
		os.Exit(3)
	}()
	c, err := cluster.LoadCluster(config)
	if err != nil {
		return err
	}
	n, err := node.Start(node.Config{Cluster: c, ID: id, Log: slog.New(slog.NewTextHandler(os.Stderr, nil))})
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		n.Stop(context.Background())
		return nil
	case <-n.Done():
		return n.Err()
	}
}

// process is a node in a process of its own.
type process struct {
	cmd   *exec.Cmd
	stdin io.Closer
	ended chan struct{}
	err   error
}

// processes runs the nodes of a bootstrapped cluster as separate processes.
type processes struct {
	t      testing.TB
	config string
	mu     sync.Mutex
	byID   map[string]*process
	output sync.Map // maps each node ID to its *nodetest.LogBuffer
}

func newProcesses(t testing.TB, c *cluster.Cluster) *processes {
	t.Helper()
	text, err := toml.Marshal(c)
	nodetest.Must(t, err)
	p := &processes{t: t, config: filepath.Join(c.Path(), "cluster.toml"), byID: map[string]*process{}}
	nodetest.Must(t, os.WriteFile(p.config, text, 0o600))
	t.Cleanup(func() {
		for _, id := range p.ids() {
			p.kill(id)
		}
		if t.Failed() && os.Getenv("MILEPOST_TEST_LOG") != "" {
			p.output.Range(func(id, book any) bool { t.Logf("output of %s:\n%s", id, book.(*nodetest.LogBuffer)); return true })
		}
	})
	return p
}

func (p *processes) ids() (ids []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id := range p.byID {
		ids = append(ids, id)
	}
	return ids
}

func (p *processes) start(id string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	book, _ := p.output.LoadOrStore(id, &nodetest.LogBuffer{})
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), envNode+"="+id, envConfig+"="+p.config)
	cmd.Stdout, cmd.Stderr = book.(*nodetest.LogBuffer), book.(*nodetest.LogBuffer)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	run := &process{cmd: cmd, stdin: stdin, ended: make(chan struct{})}
	go func() { run.err = cmd.Wait(); close(run.ended) }()
	p.mu.Lock()
	p.byID[id] = run
	p.mu.Unlock()
	return nil
}

// take removes a process from the set and returns it.
func (p *processes) take(id string) *process {
	p.mu.Lock()
	defer p.mu.Unlock()
	run := p.byID[id]
	delete(p.byID, id)
	return run
}

// kill sends SIGKILL.
func (p *processes) kill(id string) {
	if run := p.take(id); run != nil {
		run.cmd.Process.Kill()
		<-run.ended
		run.stdin.Close()
	}
}

// stop requests a shutdown and fails unless it is graceful.
func (p *processes) stop(id string) error {
	run := p.take(id)
	if err := run.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	<-run.ended
	run.stdin.Close()
	if run.err != nil {
		book, _ := p.output.Load(id)
		tail := []byte(book.(*nodetest.LogBuffer).String())
		tail = tail[max(0, len(tail)-2000):]
		return fmt.Errorf("%s: %w\n%s", id, run.err, bytes.TrimSpace(tail))
	}
	return nil
}
