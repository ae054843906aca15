package node

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/node/api"
)

// firstConfiguration is Raft's beginning, the same on every founding node:
// the nodes of the genesis, with the votes that cluster.toml gives them.
func (n *Node) firstConfiguration() *raft.Configuration {
	if n.registry.Joining() {
		return nil
	}
	founding := map[string]bool{}
	for _, g := range n.founding.Genesis.Body.Get("nodes").List {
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
		c.Servers = append(c.Servers, raft.Server{Suffrage: suffrage, ID: raft.ServerID(s.ID), Address: raft.ServerAddress(s.Address)})
	}
	return &c
}

// bootstrapLog proposes the founding records, while this node leads, until they
// are all on the log: the leader that proposed the genesis may have crashed
// before the admissions.
func (n *Node) bootstrapLog(ctx context.Context) {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		missing := n.registry.MissingGenesisRecords()
		if len(missing) == 0 {
			return
		}
		if missing[0].Type == "log.genesis/1" {
			missing = missing[:1] // without it the others would be refused, were only its batch to fail
		}
		if n.Leads() {
			// Whether they were taken shows in the state; who led before may
			// have done the same, and the second time is "already there".
			answers, err := n.batcher.Submit(ctx, n.id, missing)
			for i := range answers {
				if o := answers[i].Outcome; err == nil && o.Err != nil && !api.IsOutage(o.Err) {
					n.log.Error("a record of the founding was refused", "type", missing[i].Type, "err", o.Err)
					return // it will be the next time as well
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

// markBegun is called once Raft's term is on disk, and before the first vote.
// Keys may come from a read-only mount; the node runs all the same.
func (n *Node) markBegun() {
	begun, err := n.cluster.Begun(n.id, n.origin)
	if err == nil && !begun {
		err = durable.WriteFile(n.cluster.BegunPath(n.id), []byte(n.origin+"\n"), 0o600)
	}
	if err != nil {
		n.log.Warn("could not mark that this node has begun", "err", err)
	}
}
