package node

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/batch"
	"github.com/milepost-log/milepost/node/internal/cosign"
)

// maxBehindBy is the largest lag, in leaves, at which a node is still ready.
const maxBehindBy = 10_000

// condition is the result of one readiness check.
type condition struct {
	Name string // stable name, listed in docs/guides/operator/watching.md
	Says string // description of the result
	Err  error  // nil if the check passed
}

// conditions runs the readiness checks, in the order in which an operator would troubleshoot.
func (n *Node) conditions() []condition {
	newest, published, _ := n.heads.State()
	c := func(name, message string, err error) condition {
		if err != nil {
			message = err.Error()
		}
		return condition{name, message, err}
	}
	var running, leader, head, copied, clock, noQuorum error
	if n.life.Stopping() {
		running = api.ErrStopping
	}
	leads := n.raft.Leader()
	if leads == "" {
		leader = n.NoLeader()
	} else {
		leader = cmp.Or(n.raft.WriteError(), n.peers.LeaderError())
	}
	if published == 0 {
		head = heads.ErrNone
	}
	treeMessage := "this node's tree is up to date"
	most, of := n.peers.Furthest()
	if most > newest {
		treeMessage = fmt.Sprintf("this node's tree lacks %d leaves that %s has", most-newest, of)
		if most-newest > maxBehindBy {
			copied = fault.New("behind", "", treeMessage).
				WithHint("the node catches up automatically; submit to another node in the meantime")
		}
	}
	if n.Leads() {
		// Predict whether the next proposal would fail the clock check.
		clock = batch.CompareClocks(n.peers.ClockOffsets())
	}
	p := n.Policy()
	if wait := n.rounds.QuorumWait(); wait > 2*n.peers.PollInterval() && most <= published {
		noQuorum = fault.New("no_quorum", "", fmt.Sprintf("%d leaves have waited %s for %d of %d cosignatures%s",
			newest-published, wait.Round(time.Second), p.Quorum(), p.Of(), cosign.DescribeSilent(n.peers.Silent()))).
			WithHint("start the nodes that are down; `milepost cluster status` shows which nodes are not cosigning and why")
	}
	return []condition{
		c("running", "the node is up", running),
		c("data", "no corruption has been found on disk", n.scrubber.Err()),
		c("past", "this node's data is not stale", cmp.Or(n.rejoiner.Err(), n.election.StaleDataError(), n.witness.Forgotten())),
		c("leader", leads+" leads", leader),
		c("head", fmt.Sprintf("a checkpoint of %d leaves is published", published), head),
		c("copy", treeMessage, copied),
		c("clock", "no clock skew has been detected", clock),
		c("disk", "there is enough disk space", n.disk.Err()),
		c("quorum", fmt.Sprintf("%d of %d cosignatures arrive in time", p.Quorum(), p.Of()),
			cmp.Or(n.registry.PolicyError(), noQuorum)),
	}
}

func (n *Node) getHealth(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	return api.WriteText(w, client.Plain, []byte("ok\n"))
}

func (n *Node) getMetrics(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	promhttp.HandlerFor(n.metrics.Registry, promhttp.HandlerOpts{}).ServeHTTP(w, r)
	return nil
}

// readyAnswer is the JSON response of /readyz.
type readyAnswer struct {
	Ready  bool              `json:"ready"`
	Node   string            `json:"node"`
	Checks []conditionAnswer `json:"checks"`
}

type conditionAnswer struct {
	Name string `json:"name"`
	OK   bool   `json:"ok"`
	Says string `json:"says"`
	Code string `json:"code,omitempty"`
	Hint string `json:"hint,omitempty"`
}

// getReady responds with "ready" or with the error of the first failed check. With ?format=text or ?format=json it
// lists every check.
func (n *Node) getReady(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	format := r.URL.Query().Get("format")
	if format != "" && format != "text" && format != "json" {
		return fault.New("request_form", "format", "text or json is expected")
	}
	answer := readyAnswer{Ready: true, Node: n.id}
	var words strings.Builder
	var first error
	for _, c := range n.conditions() {
		mark := "ok"
		if c.Err != nil {
			answer.Ready, mark = false, "NO"
			if first == nil {
				first = c.Err
			}
		}
		a := conditionAnswer{Name: c.Name, OK: c.Err == nil, Says: c.Says}
		fmt.Fprintf(&words, "[%s] %-8s %s\n", mark, c.Name, c.Says)
		if c.Err != nil {
			a.Code, a.Hint = fault.Code(c.Err), fault.Hint(c.Err)
			fmt.Fprintf(&words, "     what to do: %s\n", a.Hint)
		}
		answer.Checks = append(answer.Checks, a)
	}
	status := http.StatusOK
	if !answer.Ready {
		if format == "" {
			return first
		}
		status = http.StatusServiceUnavailable
		w.Header().Set("Retry-After", "1")
	}
	switch format {
	case "json":
		api.WriteJSON(w, status, answer)
		return nil
	case "text":
		fmt.Fprintf(&words, "%s\n", map[bool]string{true: "ready", false: "not ready"}[answer.Ready])
		w.Header().Set("Content-Type", client.Plain)
		w.WriteHeader(status)
		_, _ = w.Write([]byte(words.String())) // the client may have disconnected
		return nil
	}
	return api.WriteText(w, client.Plain, []byte("ready\n"))
}
