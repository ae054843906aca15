//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/milepost-log/milepost/node/embed"
)

const (
	startTimeout = time.Minute
	mapping      = "vehicle=vin,event_time=date,value=km,unit=km"
)

// cost describes one run of the import command. It excludes the node's CPU time and memory.
type cost struct {
	elapsed, cpu time.Duration
	peakBytes    int64
}

// installation is a directory with a cluster.toml, and the binary that runs in it.
type installation struct{ binary, dir string }

// measure bootstraps a log in dir, imports the file into it and deletes dir.
func measure(ctx context.Context, binary, dir, file string, rows int) (_ cost, err error) {
	in := installation{binary, dir}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := in.bootstrap(ctx); err != nil {
		return cost{}, err
	}
	node := in.command(ctx, "node", "run", "--node", "lyon")
	if err := node.Start(); err != nil {
		return cost{}, err
	}
	defer func() { err = errors.Join(err, node.Process.Signal(os.Interrupt), node.Wait()) }()
	if err := in.awaitReady(ctx); err != nil {
		return cost{}, err
	}

	cmd := in.command(ctx, "record", "import", "--map", mapping, "--zone", "UTC", "--journal", "journal", file)
	start := time.Now()
	out, err := cmd.CombinedOutput()
	elapsed := time.Since(start)
	if err != nil || !strings.Contains(string(out), fmt.Sprintf("%d rows acknowledged", rows)) {
		return cost{}, errors.Join(fmt.Errorf("the import is incomplete:\n%s", out), err)
	}
	state := cmd.ProcessState
	return cost{elapsed, state.UserTime() + state.SystemTime(), state.SysUsage().(*syscall.Rusage).Maxrss << 10}, nil
}

func (in installation) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, in.binary, args...)
	cmd.Dir, cmd.Env = in.dir, append(os.Environ(), "MILEPOST_AS=dealer.example/lyon")
	return cmd
}

// bootstrap creates the example cluster with only its first node.
func (in installation) bootstrap(ctx context.Context) error {
	address, err := embed.FreeAddress()
	if err != nil {
		return err
	}
	const nodeTable = "[[node]]"
	tables := strings.Split(strings.Replace(embed.Example, "127.0.0.1:7401", address, 1), nodeTable)
	if err := os.Mkdir(in.dir, 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(in.dir, "cluster.toml"), []byte(tables[0]+nodeTable+tables[1]), 0o600); err != nil {
		return err
	}
	if out, err := in.command(ctx, "cluster", "genesis").CombinedOutput(); err != nil {
		return fmt.Errorf("bootstrap the log: %w\n%s", err, out)
	}
	return nil
}

func (in installation) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for in.command(ctx, "cluster", "status", "--check").Run() != nil {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the node: %w", ctx.Err())
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}
