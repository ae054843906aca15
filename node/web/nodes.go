package web

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
)

// Node holds the connection details of a log node.
type Node struct {
	Address string // host:port
	Pin     string // pinned TLS key
}

// nodes sends each request to the first available node.
type nodes struct {
	first []Node // nodes listed in the cluster file
	trust *trust

	mu      sync.Mutex
	clients map[Node]*client.Client
}

// all lists the nodes in the latest governance history, followed by those in the cluster file as a fallback.
func (n *nodes) all() (all []Node) {
	for _, v := range n.trust.known.Load().nodes {
		all = append(all, Node{v.Address, v.TLS.VKey})
	}
	slices.SortFunc(all, func(a, b Node) int { return strings.Compare(a.Address, b.Address) })
	for _, v := range n.first {
		if !slices.Contains(all, v) {
			all = append(all, v)
		}
	}
	return all
}

// client returns a cached client, so that connections are reused.
func (n *nodes) client(of Node) *client.Client {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.clients[of] == nil {
		n.clients[of] = client.NewClient(of.Address, of.Pin, nil, nil)
	}
	return n.clients[of]
}

// ask tries each node until one returns a result or a refusal. If none does, the error code is unreachable.
func (n *nodes) ask(ctx context.Context, question func(*client.Client) ([]byte, error)) ([]byte, error) {
	var last error
	for _, v := range n.all() {
		data, err := question(n.client(v))
		if err == nil || ctx.Err() != nil {
			return data, err
		}
		if isRefusal(err) {
			return nil, err
		}
		last = err
	}
	return nil, fault.New("unreachable", "", "no node is available").Because(last).WithHint("try again in a moment")
}

// isRefusal reports whether an error concerns the request itself, so that every node would return it.
func isRefusal(err error) bool {
	switch code := fault.Code(err); code {
	case "unexpected", "wrong_server_key", "rate_limited":
		return false
	default:
		return api.HTTPStatus(code) < http.StatusInternalServerError
	}
}

// proof fetches a vehicle's proof file using a grant.
func (n *nodes) proof(ctx context.Context, subject, grant string) ([]byte, error) {
	return n.ask(ctx, func(c *client.Client) ([]byte, error) {
		by := *c // copy the client to set the grant; the copy shares its connections
		by.Grant = grant
		return by.Proof(ctx, subject)
	})
}

// governance fetches the proof file of the governance history, which only members may read.
func (n *nodes) governance(ctx context.Context, member *certs.TLSIdentity) ([]byte, error) {
	return n.ask(ctx, func(c *client.Client) ([]byte, error) {
		c = c.As(member)
		defer c.Close()
		return c.GovernanceProof(ctx)
	})
}
