package membership

import (
	"context"
	"crypto/tls"
	"net/http"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

// discoverEvery is how often a node that knows of no leader asks for the nodes.
const discoverEvery = 2 * time.Second

// Discover asks for the nodes of now for as long as nobody leads here.
func (m *Manager) Discover(ctx context.Context) {
	tick := time.NewTicker(discoverEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if m.cfg.Raft.Leader() == "" {
			m.discoverOnce(ctx)
		}
	}
}

func (m *Manager) discoverOnce(ctx context.Context) {
	for _, address := range m.knownAddresses() {
		data, err := m.fetchGovernance(ctx, address)
		if err != nil {
			continue // it is down, or has none: the next one, or the next time
		}
		switch err := m.cfg.Registry.AcceptProof(data); fault.Code(err) {
		case "node_removed":
			m.cfg.OnRemoved()
			m.cfg.Life.Fail(err)
			return
		case "behind": // as far as is known here
		default:
			if err != nil {
				m.cfg.Log.Warn("a proof of the nodes was refused", "address", address, "err", err)
				continue
			}
			m.cfg.RotateKeys() // the proof may also register new keys for this node
		}
	}
}

// knownAddresses are those of all other nodes that this one has heard of: the
// log's, and where that may be old those of its own cluster file.
func (m *Manager) knownAddresses() (all []string) {
	for id, v := range m.cfg.Registry.Nodes() {
		if id != m.cfg.ID {
			all = append(all, v.Address)
		}
	}
	for _, c := range m.cfg.Cluster.Nodes {
		if c.ID != m.cfg.ID {
			all = append(all, c.Address)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// fetchGovernance asks whoever answers at an address. It tells its own key,
// which is public, and learns nothing that it does not check.
func (m *Manager) fetchGovernance(ctx context.Context, address string) ([]byte, error) {
	identity := m.cfg.Keys.Identity()
	anyone := certs.ClientConfig(identity, "", "http/1.1")
	anyone.VerifyConnection = func(tls.ConnectionState) error { return nil }
	c := client.NewClient(address, "", identity, m.cfg.Dial)
	defer c.Close()
	c.Http.Transport.(*http.Transport).TLSClientConfig = anyone
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return c.GovernanceProof(ctx)
}
