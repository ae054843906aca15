package membership

import (
	"context"
	"crypto/tls"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// discoverEvery is the interval between discovery attempts.
const discoverEvery = 2 * time.Second

// Discover requests governance proofs from every known address while this node has no leader. During a long outage,
// the peers may have rotated their keys or changed their addresses, or this node may have been removed. Raft
// connections then fail, so the node cannot learn of the change through Raft.
func (m *Manager) Discover(ctx context.Context) {
	tick := lifecycle.NewTicker(discoverEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if m.cfg.Raft.Leader() == "" {
			m.DiscoverOnce(ctx)
		}
	}
}

// DiscoverOnce requests a governance proof from every known address, and adopts the newest. The requests run
// concurrently, because many of the addresses may belong to machines that no longer exist.
func (m *Manager) DiscoverOnce(ctx context.Context) {
	addresses := m.knownAddresses()
	proofs := make([][]byte, len(addresses))
	var fetching sync.WaitGroup
	for i, address := range addresses {
		fetching.Go(func() {
			if data, err := FetchGovernance(ctx, address, m.cfg.Keys.Identity(), m.cfg.Dial); err == nil {
				proofs[i] = data
			}
		})
	}
	fetching.Wait()
	adopted := false
	for i, data := range proofs {
		if data == nil {
			continue
		}
		switch err := m.cfg.Registry.AcceptProof(data); {
		case err == nil:
			adopted = true
		case fault.Code(err) == "node_removed":
			m.cfg.OnRemoved()
			m.cfg.Life.Fail(err)
			return
		case fault.Code(err) != "behind":
			m.cfg.Log.Warn("rejected cluster membership proof", "address", addresses[i], "err", err)
		}
	}
	if adopted {
		m.cfg.RotateKeys() // the proof may also register new keys for this node
	}
}

// knownAddresses returns the peers' addresses from both the log and the cluster file, since either may be outdated.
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

// FetchGovernance requests a governance proof without authenticating the server. This is safe because the request
// contains no secret and the proof is verified against the trust policy. identity may be nil.
func FetchGovernance(ctx context.Context, address string, identity *certs.TLSIdentity, dial client.DialFunc) ([]byte, error) {
	anyone := certs.ClientConfig(identity, "", "http/1.1")
	anyone.VerifyConnection = func(tls.ConnectionState) error { return nil }
	c := client.NewClient(address, "", identity, dial)
	defer c.Close()
	c.Http.Transport.(*http.Transport).TLSClientConfig = anyone
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return c.GovernanceProof(ctx)
}
