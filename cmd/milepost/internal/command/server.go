package command

import (
	"fmt"
	"log/slog"
	"net"
	"net/http"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/quiet"
	"github.com/milepost-log/milepost/node/wire"
)

// LoggerFlags returns the flags that NewLogger reads.
func LoggerFlags() []cli.Flag {
	return []cli.Flag{
		&cli.BoolFlag{Name: "log-json", EnvVars: []string{"MILEPOST_LOG_JSON"}, Usage: "write diagnostic logs as JSON lines"},
		&cli.StringFlag{
			Name: "log-level", Value: "info", EnvVars: []string{"MILEPOST_LOG_LEVEL"},
			Usage: "minimum level of diagnostic logs: debug, info, warn or error",
		},
	}
}

// LoopbackOnly refuses requests that a web page sends to a loopback port through DNS rebinding.
func LoopbackOnly(listener net.Listener, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !wire.AskedLocally(r, listener) {
			http.Error(w, "the Host header must name this loopback address", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Listen listens on a TCP address.
func Listen(address string) (net.Listener, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fault.New("listen", address, "cannot listen on this address").Because(files.Bare(err)).
			WithHint("another program may be using the port; choose another with --listen or --metrics")
	}
	return listener, nil
}

// NewLogger creates the node's diagnostic logger, which writes to standard error.
func NewLogger(c *cli.Context) (*slog.Logger, error) {
	level, ok := map[string]slog.Level{"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn,
		"error": slog.LevelError}[c.String("log-level")]
	if !ok {
		return nil, fault.New("usage", "--log-level",
			fmt.Sprintf("unknown level %q; expected debug, info, warn or error", c.String("log-level")))
	}
	options := &slog.HandlerOptions{Level: level}
	if c.Bool("log-json") {
		return slog.New(quiet.Handler(slog.NewJSONHandler(c.App.ErrWriter, options))), nil
	}
	return slog.New(quiet.Handler(slog.NewTextHandler(c.App.ErrWriter, options))), nil
}
