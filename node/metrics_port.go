package node

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/wire"
)

// metricsPortRetry is the interval between attempts to open the metrics port.
const metricsPortRetry = 10 * time.Second

// serveMetrics serves /metrics, /healthz and /readyz on a loopback address, without authentication, until the node
// stops. If the port is in use, it logs a warning and keeps trying.
func (n *Node) serveMetrics(address string) {
	for {
		l, err := wire.ListenLocal(address, "--metrics", "")
		if err == nil {
			n.noMetrics.Store(nil)
			n.serveLocal(l)
			return
		}
		if n.noMetrics.Swap(&err) == nil {
			n.log.Warn("cannot open metrics port", "err", err)
		}
		select {
		case <-n.life.Context().Done():
			return
		case <-time.After(metricsPortRetry):
		}
	}
}

func (n *Node) serveLocal(l net.Listener) {
	mux := http.NewServeMux()
	for pattern, serve := range map[string]func(http.ResponseWriter, *http.Request, api.Caller) error{
		"GET /metrics": n.getMetrics, "GET /healthz": n.getHealth, "GET /readyz": n.getReady,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			err := error(fault.New("forbidden", "Host", "this port only accepts requests for its loopback address"))
			if wire.AskedLocally(r, l) {
				err = serve(w, r, api.Caller{})
			}
			if err != nil {
				api.WriteJSON(w, api.HTTPStatus(fault.Code(err)), api.ErrorBody(err))
			}
		})
	}
	server := &http.Server{Handler: mux, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute,
		ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug)}
	context.AfterFunc(n.life.Context(), func() { server.Close() })
	server.Serve(l)
}
