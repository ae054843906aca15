//go:build unix

package torture

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
)

// process is one run of a node in a child process.
type process struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	ended  chan struct{}
	err    error // exit error, set once the process has ended
	output *tail
}

// run starts a node.
func run(id, config, relay string) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p := &process{cmd: exec.Command(self), ended: make(chan struct{}), output: &tail{}}
	p.cmd.Env = append(os.Environ(), envNode+"="+id, envConfig+"="+config, envRelay+"="+relay)
	p.cmd.Stdout, p.cmd.Stderr = p.output, p.output
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() { p.err = p.cmd.Wait(); close(p.ended) }()
	return p, nil
}

func (p *process) running() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// sendCommand writes a line to the node's standard input. It has no effect if the node has exited.
func (p *process) sendCommand(format string, args ...any) { fmt.Fprintf(p.stdin, format+"\n", args...) }

func (p *process) signal(s syscall.Signal) { p.cmd.Process.Signal(s) }

// kill sends SIGKILL.
func (p *process) kill() {
	p.signal(syscall.SIGKILL)
	<-p.ended
	p.stdin.Close()
}

// stop shuts a node down gracefully and waits for it.
func (p *process) stop() error {
	p.signal(syscall.SIGTERM)
	<-p.ended
	p.stdin.Close()
	if p.err != nil {
		return fmt.Errorf("%w\n%s", p.err, p.output)
	}
	return nil
}

// exitReason returns the error code and message that a node exited with. Both are empty if it was killed.
func (p *process) exitReason() (code, message string) {
	_, line, ok := strings.Cut(p.output.String(), exitPrefix+"[")
	if !ok {
		return "", ""
	}
	line, _, _ = strings.Cut(line, "\n")
	code, message, _ = strings.Cut(line, "] ")
	return code, message
}

// tail retains the most recent output of a node.
type tail struct {
	mu sync.Mutex
	b  []byte
}

const maxTail = 64 << 10

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b = append(t.b, p...)
	if len(t.b) > 2*maxTail {
		t.b = bytes.Clone(t.b[len(t.b)-maxTail:])
	}
	return len(p), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.b)
}

// last returns the last lines.
func (t *tail) last(n int) string {
	lines := strings.SplitAfter(t.String(), "\n")
	return strings.Join(lines[max(0, len(lines)-n-1):], "")
}
