package node

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/record"
)

// firstConfiguration returns the initial Raft configuration, or nil for a joining node. The configuration must be
// identical on all initial nodes. It lists the nodes in the genesis file, and cluster.toml specifies which of them
// vote.
func (n *Node) firstConfiguration() *raft.Configuration {
	if n.registry.Joining() {
		return nil
	}
	founding := map[string]bool{}
	for _, g := range n.founding.Nodes() {
		founding[g.Get("id").Str] = true
	}
	var c raft.Configuration
	for _, s := range n.cluster.Nodes {
		if !founding[s.ID] {
			continue
		}
		suffrage := raft.Nonvoter
		if s.Votes {
			suffrage = raft.Voter
		}
		c.Servers = append(c.Servers, raft.Server{Suffrage: suffrage, ID: raft.ServerID(s.ID),
			Address: raft.ServerAddress(s.Address)})
	}
	return &c
}

// bootstrapLog proposes missing bootstrap records whenever this node leads, until all are on the log. An earlier
// leader may have crashed after proposing only some of them.
func (n *Node) bootstrapLog(ctx context.Context) {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		missing := n.registry.MissingGenesisRecords()
		if len(missing) == 0 {
			return
		}
		// Governance records are proposed alone, because each is valid only after its predecessor is committed.
		if i := slices.IndexFunc(missing, func(r *record.Record) bool { return r.Subjects[0] == record.Governance }); i >= 0 {
			missing = missing[:max(i, 1)]
		}
		if n.Leads() {
			// Resubmitting is harmless, and the next iteration checks the result.
			answers, err := n.batcher.Submit(ctx, n.id, missing)
			for i := range answers {
				if o := answers[i].Outcome; err == nil && o.Err != nil && !api.IsOutage(o.Err) {
					n.log.Error("bootstrap record rejected", "type", missing[i].Type, "err", o.Err)
					return // a retry would be rejected too
				}
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// markBegun writes the first-start marker, after Raft has stored a term and before the first vote. A failure is not
// fatal, because the key directory may be read-only.
func (n *Node) markBegun() {
	begun, err := n.cluster.Begun(n.id, n.origin)
	if err == nil && !begun {
		err = durable.WriteFile(n.cluster.BegunPath(n.id), []byte(n.origin+"\n"), 0o600)
	}
	if err != nil {
		n.log.Warn("cannot save first-start marker", "err", err)
	}
}
