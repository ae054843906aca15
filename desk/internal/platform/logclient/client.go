package logclient

import (
	"context"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/verify"
)

// nodeTimeout limits a request to one node while a user is waiting.
const nodeTimeout = 5 * time.Second

// Config identifies the log and the member on whose behalf the client acts.
type Config struct {
	Cluster    *cluster.Cluster
	Member     string
	Passphrase func() ([]byte, error) // unlocks the member's TLS key; may be nil
	Now        func() time.Time
}

// Client sends requests to the nodes of one log, with failover. It is safe for concurrent use.
type Client struct {
	cfg       Config
	nodes     []*client.Client
	preferred atomic.Int32 // index of the node that responded last
	offline   atomic.Bool  // no node responded to the last request
	members   directory
	calendar  atomic.Pointer[cachedCalendar]
}

// Request is one call to one node.
type Request func(ctx context.Context, node *client.Client) error

// Open loads the member's TLS key and prepares a client for each node. It makes no network requests.
func Open(cfg Config) (*Client, error) {
	key, err := keyfile.ReadKeyFile(cfg.Cluster.KeyPath(cfg.Member, keyfile.UseTLS), cfg.Passphrase)
	if err != nil {
		return nil, err
	}
	identity, err := key.TLS()
	if err != nil {
		return nil, err
	}
	var own, others []*client.Client
	var unusable error = fault.New("unreachable", "", "the cluster file lists no node")
	for _, n := range cfg.Cluster.Nodes {
		node, err := cfg.Cluster.ClientAs(n.ID, identity)
		switch {
		case err != nil:
			unusable = err
		case n.Member == cfg.Member:
			own = append(own, node)
		default:
			others = append(others, node)
		}
	}
	if len(own)+len(others) == 0 {
		return nil, unusable
	}
	return New(cfg, slices.Concat(own, others)...), nil
}

// New returns a client for the given nodes, which are listed in order of preference. If there are no nodes, the
// client is always offline.
func New(cfg Config, nodes ...*client.Client) *Client {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	return &Client{cfg: cfg, nodes: nodes}
}

// Close closes idle connections.
func (c *Client) Close() {
	for _, node := range c.nodes {
		node.Close()
	}
}

// Name returns the name of the member that hosts the desk.
func (c *Client) Name() string { return c.cfg.Member }

// Nodes returns a client for each node. The node that the desk's own member runs comes first.
func (c *Client) Nodes() []*client.Client { return slices.Clone(c.nodes) }

// Offline reports whether the last request found no available node.
func (c *Client) Offline() bool { return c.offline.Load() }

// Do sends a request to each node in turn until a node can serve it.
func (c *Client) Do(ctx context.Context, request Request) error {
	return c.DoWithin(ctx, nodeTimeout, request)
}

// DoWithin is like Do, but the caller sets the per-node timeout.
func (c *Client) DoWithin(ctx context.Context, timeout time.Duration, request Request) error {
	var err error = fault.New("unreachable", "", "no node is configured")
	first, responded := int(c.preferred.Load()), false
	for i := range c.nodes {
		index := (first + i) % len(c.nodes)
		nodeCtx, cancel := context.WithTimeout(ctx, timeout)
		err = request(nodeCtx, c.nodes[index])
		cancel()
		switch {
		case fault.Code(err) == "not_here": // another node stores the document
			responded = true
		case !IsUnavailable(err):
			c.preferred.Store(int32(index))
			c.offline.Store(false)
			return err
		case ctx.Err() != nil:
			// The caller cancelled the request, so this error does not mean that the nodes are down.
			return err
		}
	}
	c.offline.Store(!responded)
	return err
}

// Call is like Client.Do for a request that returns a value.
func Call[T any](ctx context.Context, c *Client, request func(context.Context, *client.Client) (T, error)) (T, error) {
	return callWithin(ctx, c, nodeTimeout, request)
}

// CallForProof is like Call for a request that fetches a proof file, which a node may delay for its outside witnesses.
func CallForProof[T any](ctx context.Context, c *Client, request func(context.Context, *client.Client) (T, error)) (T, error) {
	return callWithin(ctx, c, nodeTimeout+witnessing.MaxWait, request)
}

func callWithin[T any](
	ctx context.Context, c *Client, timeout time.Duration, request func(context.Context, *client.Client) (T, error),
) (result T, err error) {
	err = c.DoWithin(ctx, timeout, func(ctx context.Context, node *client.Client) (err error) {
		result, err = request(ctx, node)
		return err
	})
	return result, err
}

// IsUnavailable reports whether err means that the log cannot serve requests at the moment.
func IsUnavailable(err error) bool {
	switch fault.Code(err) {
	case "unreachable", "wrong_server_key", "no_leader", "no_quorum", "no_head", "overloaded", "rate_limited",
		"unknown", "behind", "clock", "stopping", "disk_full", "damaged", "set_back":
		return true
	}
	return false
}

// IsForbidden reports whether err means that the member has no right to read the requested history.
func IsForbidden(err error) bool {
	switch fault.Code(err) {
	case "no_access", "forbidden", "grant_scope", "grant_expired", "grant_revoked":
		return true
	}
	return false
}

// SubmitEach submits signed records. The response reports for each one whether the log accepted it.
func (c *Client) SubmitEach(ctx context.Context, notes ...[]byte) (*client.SubmitAnswer, error) {
	return Call(ctx, c, func(ctx context.Context, node *client.Client) (*client.SubmitAnswer, error) {
		return node.SubmitEach(ctx, notes...)
	})
}

// Receipt fetches the inclusion proof of a record.
func (c *Client) Receipt(ctx context.Context, leafHash string) ([]byte, error) {
	return Call(ctx, c, func(ctx context.Context, node *client.Client) ([]byte, error) {
		return node.Receipt(ctx, leafHash)
	})
}

// Check reports whether the log would accept a signed record, and with which warnings. It submits nothing.
func (c *Client) Check(ctx context.Context, note []byte) (*client.CheckedRecord, error) {
	return Call(ctx, c, func(ctx context.Context, node *client.Client) (*client.CheckedRecord, error) {
		response, err := node.Check(ctx, note)
		if err != nil {
			return nil, err
		}
		return &response.Records[0], nil
	})
}

// Policy reads the trust policy against which proof files are verified.
func (c *Client) Policy() (*verify.Policy, error) {
	path := c.cfg.Cluster.PolicyPath()
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fault.New("file", path, "cannot read the trust policy").Because(err)
	}
	return verify.ParsePolicy(text)
}
