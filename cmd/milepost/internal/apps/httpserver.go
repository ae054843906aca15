package apps

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/urfave/cli/v2"
	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/monitor"
	"github.com/milepost-log/milepost/node/web"
	"github.com/milepost-log/milepost/node/wire"
)

// httpServerFlags appends the flags that are common to the `desk` and `web` commands.
func httpServerFlags(flags ...cli.Flag) []cli.Flag {
	flags = append(flags,
		&cli.StringFlag{Name: "tls-cert", Usage: "serve HTTPS with the certificate in `FILE`, reloaded when it changes"},
		&cli.StringFlag{Name: "tls-key", Usage: "the certificate's key `FILE`"},
		&cli.StringFlag{Name: "page", Usage: "the checker page's `FILE` (default: checker.html next to the binary)"},
		// This flag ignores MILEPOST_METRICS, because that variable sets the metrics port of a node, which may run
		// on the same machine.
		&cli.StringFlag{Name: "metrics", Usage: "serve Prometheus metrics at a loopback `ADDRESS` such as 127.0.0.1:7492"},
	)
	return append(flags, command.LoggerFlags()...)
}

// httpServer serves the desk or the website, together with its readiness and metrics endpoints.
type httpServer struct {
	logger  *slog.Logger
	tls     *tls.Config  // nil for plain HTTP
	site    net.Listener // listener for the site; set by the open method
	metrics net.Listener // listener for metrics; set by the open method if --metrics is given
}

// newHTTPServer reads the shared flags. It opens no port.
func newHTTPServer(c *cli.Context) (s *httpServer, err error) {
	s = &httpServer{}
	cert, key := c.String("tls-cert"), c.String("tls-key")
	if (cert == "") != (key == "") {
		return nil, fault.New("usage", "--tls-cert, --tls-key", "a certificate and its key must be given together")
	}
	if cert != "" {
		if s.tls, err = web.CertFiles(cert, key); err != nil {
			return nil, err
		}
	}
	if address := c.String("metrics"); address != "" {
		if err := wire.Local(address, "--metrics", "metrics are served without authentication"); err != nil {
			return nil, err
		}
	}
	s.logger, err = command.NewLogger(c)
	return s, err
}

func (s *httpServer) open(address, metricsAddress string) (err error) {
	if s.site, err = command.Listen(address); err != nil || metricsAddress == "" {
		return err
	}
	if s.metrics, err = command.Listen(metricsAddress); err != nil {
		s.site.Close()
	}
	return err
}

func (s *httpServer) close() {
	s.site.Close()
	if s.metrics != nil {
		s.metrics.Close()
	}
}

// backgroundTask runs until its context is cancelled. An error stops the server.
type backgroundTask func(context.Context) error

// untilCancelled converts a function that cannot fail into a backgroundTask.
func untilCancelled(run func(context.Context)) backgroundTask {
	return func(ctx context.Context) error {
		run(ctx)
		return nil
	}
}

// run serves until ctx is cancelled.
func (s *httpServer) run(ctx context.Context, site http.Handler, m *monitor.Monitor, tasks ...backgroundTask) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, task := range tasks {
		group.Go(func() error { return task(ctx) })
	}
	group.Go(func() error { return web.Serve(ctx, s.site, s.tls, m.Wrap(site)) })
	if s.metrics != nil {
		group.Go(func() error { return web.Serve(ctx, s.metrics, nil, command.LoopbackOnly(s.metrics, m.Metrics())) })
	}
	if _, err := daemon.SdNotify(false, daemon.SdNotifyReady); err != nil {
		s.logger.Warn("cannot notify systemd that the server is ready", "err", err)
	}
	if err := group.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return fault.Refuse(fmt.Errorf("the server has stopped: %w", err))
	}
	return nil
}
