package node

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// The diagnostic log uses a few stable keys. docs/reference/log-messages.md lists every message.
//
//	node   this node's ID
//	peer   another node's ID
//	err    error text
//	code   stable error code
//	size   tree size in leaves
//	index  index in the Merkle log
//	entry  index in the ledger
//	path   request path

// withCodes is a log handler that adds a "code" attribute to each line that contains an error.
type withCodes struct{ slog.Handler }

func (h withCodes) Handle(ctx context.Context, r slog.Record) error {
	var code string
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "code" {
			code = ""
			return false
		}
		if err, ok := a.Value.Any().(error); ok && a.Key == "err" {
			code = fault.Code(err)
			var lie *Contradiction
			if errors.As(err, &lie) {
				code = "contradiction"
			}
		}
		return true
	})
	if code != "" {
		r = r.Clone()
		r.AddAttrs(slog.String("code", code))
	}
	return h.Handler.Handle(ctx, r)
}

func (h withCodes) WithAttrs(as []slog.Attr) slog.Handler {
	return withCodes{h.Handler.WithAttrs(as)}
}

func (h withCodes) WithGroup(name string) slog.Handler { return withCodes{h.Handler.WithGroup(name)} }

// logChanges logs each change of leader or readiness until ctx ends. Scripts wait for the text of the ready message.
func (n *Node) logChanges(ctx context.Context) {
	// The initial value ensures that readiness is logged even if the node is ready at the first check.
	was := struct{ leader, notReady string }{notReady: "starting"}
	for lifecycle.Tick(ctx, 500*time.Millisecond) {
		if !n.log.Enabled(ctx, slog.LevelWarn) {
			continue // the checks are the largest periodic work of an idle node
		}
		if leads := n.raft.Leader(); leads != was.leader {
			was.leader = leads
			if leads == "" {
				n.log.Warn("there is no leader")
			} else {
				n.log.Info("leader elected", "peer", leads)
			}
		}
		ready := ""
		for _, c := range n.conditions() {
			if c.Err != nil {
				ready = fault.Code(c.Err)
				if ready != was.notReady && ready != "stopping" {
					n.log.Warn("not ready to accept records", "err", c.Err)
				}
				break
			}
		}
		if ready == "" && was.notReady != "" {
			n.log.Info("ready: records can be sent here")
		}
		was.notReady = ready
	}
}
