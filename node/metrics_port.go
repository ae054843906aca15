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

// metricsPortRetry is how long a node waits for a port that another program has.
const metricsPortRetry = 10 * time.Second

// serveMetrics answers programs on this machine, which need no key: GET /metrics,
// /healthz and /readyz as on the node's own port, until the node ends. While the port is
// taken the node does without it, and says so.
func (n *Node) serveMetrics(address string) {
	for {
		l, err := wire.ListenLocal(address, "--metrics", "")
		if err == nil {
			n.noMetrics.Store(nil)
			n.serveLocal(l)
			return
		}
		if n.noMetrics.Swap(&err) == nil {
			n.log.Warn("there are no metrics: their port can't be opened", "err", err)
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
			err := error(fault.New("forbidden", "Host", "this port answers under its address of loopback only"))
			if wire.AskedLocally(r, l) {
				err = serve(w, r, api.Caller{})
			}
			if err != nil {
				api.WriteJSON(w, api.HTTPStatus(fault.Code(err)), api.ErrorBody(err))
			}
		})
	}
	server := &http.Server{Handler: mux, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug)}
	context.AfterFunc(n.life.Context(), func() { server.Close() })
	server.Serve(l)
}
