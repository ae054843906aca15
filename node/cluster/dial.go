package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
)

// Dial connects to the node whose ID is given in "named", or to the first reachable node if no ID is given. It
// authenticates as the given member, or connects anonymously if member is empty.
func (c *Cluster) Dial(ctx context.Context, member, named string, passphrase func() ([]byte, error)) (*client.Client, error) {
	identities := []*certs.TLSIdentity{nil}
	if member != "" {
		var err error
		if identities, err = c.Identities(member, passphrase); err != nil {
			return nil, err
		}
	}
	return c.dial(ctx, named, identities)
}

// dial connects to the named node, or to the first reachable node, with the first identity that the node accepts.
// It prefers nodes that have all their data.
func (c *Cluster) dial(ctx context.Context, named string, identities []*certs.TLSIdentity) (*client.Client, error) {
	var ids []string
	for _, n := range c.Nodes {
		ids = append(ids, n.ID)
	}
	if named != "" {
		ids = []string{named}
	}
	var last, revoked error
	var stale *client.Client // the first node that responded but is restoring its data
	otherKeys := false       // a server responded, but with an unexpected key
	for _, id := range ids {
		found, err := c.reach(ctx, id, identities)
		if err == nil && named == "" && isSetBack(ctx, found) {
			stale = cmp.Or(stale, found)
			continue
		}
		if err == nil {
			return found, nil
		}
		last = err
		if fault.Code(errors.Unwrap(err)) == "key_revoked" {
			revoked = err
		}
		otherKeys = otherKeys || fault.Code(err) == "wrong_server_key"
		switch fault.Code(last) {
		case "unreachable", "pin_missing", "wrong_server_key":
		default:
			if named == "" {
				return nil, last
			}
		}
	}
	if stale != nil {
		return stale, nil
	}
	if revoked != nil {
		return nil, revoked
	}
	if named == "" {
		return nil, fault.New("unreachable", "", fmt.Sprintf("none of the %d nodes can be reached", len(ids))).Because(last).
			WithHint(c.unreachableHint(otherKeys))
	}
	// The node may be new, or may have changed its address or key. Ask its peers for its registered details.
	if found := c.locate(ctx, named, identities); found != nil {
		return found, nil
	}
	return nil, last
}

// isSetBack reports whether a node has lost data and has not caught up.
func isSetBack(ctx context.Context, node *client.Client) bool {
	reach, _ := node.Reach(ctx)
	return reach != nil && reach.SetBack
}

// unreachableHint suggests a remedy if no node can be reached.
func (c *Cluster) unreachableHint(otherKeys bool) string {
	if otherKeys {
		return "the log may have been recovered, or the nodes' keys rotated: get the current cluster.toml, founding.json " +
			"and trust.policy from the consortium, and compare the fingerprint with the published one"
	}
	if here := c.NodesHere(); len(here) > 0 {
		return "are they running? `milepost node run --node " + here[0] + "` starts one"
	}
	return "check the network, and ask the nodes' operators whether the nodes are running or the cluster file has changed"
}

// Identities loads the TLS keys of a holder, which is a member's name or node/<id>. It returns the current key and,
// during an unfinished rotation, the replacement key. For a governor without a TLS key, it returns the governor's key.
func (c *Cluster) Identities(holder string, passphrase func() ([]byte, error)) (ids []*certs.TLSIdentity, err error) {
	paths := []string{c.KeyPath(holder, keyfile.UseTLS), c.NextKeyPath(holder, keyfile.UseTLS)}
	for i, path := range paths {
		k, err := keyfile.ReadKeyFile(path, passphrase)
		if i == 1 && errors.Is(err, fs.ErrNotExist) {
			break
		}
		if errors.Is(err, fs.ErrNotExist) {
			if id, err := c.governorIdentity(holder, passphrase); !errors.Is(err, fs.ErrNotExist) {
				return []*certs.TLSIdentity{id}, err
			}
		}
		var e *fault.Error
		if errors.Is(err, fs.ErrNotExist) && errors.As(err, &e) {
			return nil, e.WithHint("this file should contain the TLS key of " + holder +
				"; check the name, and that you are on the right machine")
		}
		if err != nil {
			return nil, err
		}
		id, err := k.TLS()
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// reach tries to connect to one node, using each of the identities in turn.
func (c *Cluster) reach(ctx context.Context, id string, identities []*certs.TLSIdentity) (found *client.Client, err error) {
	for _, identity := range identities {
		if found, err = c.ClientAs(id, identity); err != nil {
			return nil, err
		}
		if _, err = found.Get(ctx, "/healthz"); err == nil {
			return found, nil
		}
	}
	return nil, err
}

// locate looks up a node's address and key through its peers and connects to it. It returns nil on failure.
func (c *Cluster) locate(ctx context.Context, id string, identities []*certs.TLSIdentity) *client.Client {
	for _, other := range c.Nodes {
		if other.ID == id {
			continue
		}
		peer, err := c.reach(ctx, other.ID, identities)
		if err != nil {
			continue
		}
		g, err := peer.Governance(ctx, false)
		if err != nil {
			continue
		}
		for _, n := range g.Nodes {
			for _, identity := range identities {
				if n.ID != id {
					continue
				}
				found := client.NewClient(n.Address, n.TLS, identity, nil)
				if _, err := found.Get(ctx, "/healthz"); err == nil {
					return found
				}
			}
		}
	}
	return nil
}

// DialAsNode connects to any reachable node, and authenticates as the node with the given ID. It tries that node's
// current TLS key and, during a rotation, its replacement key.
func (c *Cluster) DialAsNode(ctx context.Context, own string, passphrase func() ([]byte, error)) (*client.Client, error) {
	identities, err := c.Identities("node/"+own, passphrase)
	if err != nil {
		return nil, err
	}
	for _, n := range c.Nodes {
		for _, identity := range identities {
			found, err := c.ClientAs(n.ID, identity)
			if err != nil {
				continue
			}
			if _, err := found.Get(ctx, "/v1/status"); err == nil {
				return found, nil
			}
		}
	}
	return nil, fault.New("unreachable", "", "no reachable node accepts the TLS key of node "+own).
		WithHint("check that node " + own + " is registered; run `milepost doctor --node " + own + "` to find the cause")
}
