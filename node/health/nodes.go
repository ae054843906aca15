package health

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
)

// Timeout limits a status request to one node.
const Timeout = 3 * time.Second

// Ask queries the nodes and combines their responses. If the argument "only" holds a node ID, the overview lists just
// that node, but still assesses the whole cluster. Node failures are reported in the overview. Ask returns an error
// only if the caller was not authorised.
func Ask(ctx context.Context, nodes []Node, only string, now func() time.Time) (*Overview, error) {
	views, errs := make([]NodeView, len(nodes)), make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		views[i] = NodeView{Node: n.ID, State: n.State}
		if n.Client == nil {
			errs[i] = n.Why
			continue
		}
		wg.Go(func() { errs[i] = views[i].ask(ctx, n.Client, now) })
	}
	wg.Wait()
	for i, err := range errs {
		code := fault.Code(err)
		if (code == "forbidden" || code == "unauthenticated") && (only == "" || only == views[i].Node) {
			return nil, err // the caller's credentials are at fault
		}
		if err != nil && views[i].State == "unreachable" {
			views[i].Error = &client.ErrorBody{Code: code, Error: Shortly(err), Hint: fault.Hint(err)}
		}
	}
	o := newOverview(views, now())
	if only != "" {
		o.narrow(only)
	}
	return o, nil
}

// narrow removes the other nodes from an overview. Their findings remain if records cannot be written, because they
// give the reason.
func (o *Overview) narrow(id string) {
	if o.writeError() == nil {
		o.Findings = slices.DeleteFunc(o.Findings, func(f Finding) bool { return f.Node != "" && f.Node != id })
	}
	all := o.Nodes
	o.Nodes = slices.DeleteFunc(slices.Clone(all), func(v NodeView) bool { return v.Node != id })
	o.unlisted = slices.DeleteFunc(all, func(v NodeView) bool { return v.Node == id })
	o.Whole = o.Whole && len(o.unlisted) == 0
}

// Shortly returns the cause of a connection error without the address and operation.
func Shortly(err error) string {
	s := err.Error()
	for _, known := range []string{"connection refused", "no route to host", "network is unreachable", "no such host", "i/o timeout", "connection reset by peer"} {
		if strings.HasSuffix(s, known) {
			return known
		}
	}
	if strings.HasSuffix(s, "context deadline exceeded") {
		return fmt.Sprintf("no response in %s", Timeout)
	}
	return s
}

// Node is a node to query. If Client is nil, Why gives the reason.
type Node struct {
	// State is "removed" for a removed node. Otherwise it is "unreachable" until the node responds.
	ID, State string
	Client    *client.Client
	Why       error
}

// NodesNow returns the registered nodes according to one node's local state, so it works without a leader.
func NodesNow(ctx context.Context, cl *client.Client) ([]client.NodeAnswer, error) {
	data, err := cl.Get(ctx, "/v1/governance")
	if err != nil {
		return nil, err
	}
	var g client.GovernanceAnswer
	if err := json.Unmarshal(data, &g); err != nil {
		return nil, fmt.Errorf("read the node's response: %w", err)
	}
	return g.Nodes, nil
}

// Nodes lists the nodes in the cluster file, followed by any nodes that were registered later. The argument "now"
// holds the current registrations, which the caller fetched from the given peer. If there are no registrations,
// Nodes creates each client with the callback, which uses the cluster and genesis files.
func Nodes(cl *cluster.Cluster, peer *client.Client, now []client.NodeAnswer, founded func(id string) (*client.Client, error)) (nodes []Node) {
	known := map[string]client.NodeAnswer{}
	for _, n := range now {
		known[n.ID] = n
	}
	for _, n := range cl.Nodes {
		st := Node{ID: n.ID, State: "unreachable"}
		if k, ok := known[n.ID]; ok {
			st.Client = peer.To(k.Address, k.TLS).Or(n.Address)
			delete(known, n.ID)
		} else if len(now) > 0 {
			st.State = "removed"
		} else {
			st.Client, st.Why = founded(n.ID)
		}
		nodes = append(nodes, st)
	}
	for _, id := range slices.Sorted(maps.Keys(known)) {
		nodes = append(nodes, Node{ID: id, State: "unreachable", Client: peer.To(known[id].Address, known[id].TLS)})
	}
	return nodes
}
