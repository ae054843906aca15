//go:build unix

package torture

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
)

// When these environment variables are set, the test binary runs as a node.
const (
	envNode   = "MILEPOST_TORTURE_NODE"
	envConfig = "MILEPOST_TORTURE_CONFIG"
	envRelay  = "MILEPOST_TORTURE_RELAY"
)

func TestMain(m *testing.M) {
	if id := os.Getenv(envNode); id != "" {
		if err := runAsNode(id); err != nil {
			fmt.Fprintf(os.Stderr, "%s[%s] %v\n", exitPrefix, fault.Code(err), err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// exitPrefix starts the line on which a node reports why it exited.
const exitPrefix = "the node ended: "

// fullDiskLimit is the file size limit that simulates a full disk, in bytes. Only bbolt's two meta pages are below it, and a
// commit writes those last.
const fullDiskLimit = 8 << 10

// runAsNode runs a node until it receives a signal or the parent test exits. It reads two commands from standard
// input: "clock <ns>" sets the clock offset, and "disk full" simulates a full disk.
func runAsNode(id string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	signal.Ignore(unix.SIGXFSZ) // fail the write instead of killing the process
	var ahead atomic.Int64
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			what, value, _ := strings.Cut(lines.Text(), " ")
			switch what {
			case "clock":
				ns, _ := strconv.ParseInt(value, 10, 64)
				ahead.Store(ns)
			case "disk":
				// A file size limit closely simulates a full disk: the kernel rejects the write, possibly part-way
				// through.
				unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: fullDiskLimit, Max: fullDiskLimit})
			}
		}
		os.Exit(3)
	}()
	c, err := cluster.LoadCluster(os.Getenv(envConfig))
	if err != nil {
		return err
	}
	n, err := node.Start(node.Config{
		// Few nodes run for the default delay without a restart, so they would hardly ever repair documents.
		DocumentRepairDelay: 2 * time.Second,

		Cluster: c, ID: id, Log: slog.New(slog.NewTextHandler(os.Stderr, nil)), Dial: throughRelay(id),
		Now: func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) },
	})
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		n.Stop(context.Background())
		return nil
	case <-n.Done():
		n.Stop(context.Background()) // waits for shutdown
		return n.Err()
	}
}

// throughRelay dials through the parent test process, which injects network faults.
func throughRelay(id string) client.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, os.Getenv(envRelay))
		if err != nil {
			return nil, err
		}
		end := context.AfterFunc(ctx, func() { conn.SetDeadline(time.Unix(1, 0)) })
		if _, err = fmt.Fprintf(conn, "%s %s\n", id, address); err == nil {
			_, err = conn.Read(make([]byte, 1)) // the relay confirms the connection
		}
		if !end() {
			err = ctx.Err()
		}
		if err != nil {
			conn.Close()
			return nil, fmt.Errorf("dial %s: %w", address, err)
		}
		return conn, nil
	}
}
