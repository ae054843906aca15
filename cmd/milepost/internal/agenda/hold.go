package agenda

import (
	"context"
	"sync"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// holdTimeout limits the wait for each node, so that an unreachable node does not delay the command for long.
const holdTimeout = 5 * time.Second

// Voidable reports whether a decision's subject could void it by changing its own keys or roles.
func Voidable(r *record.Record) bool { return Subject(r) != "" && r.Body.Has("prev") }

// Held is the result of Hold.
type Held struct {
	Nodes   int    // number of registered nodes
	Holding int    // number of nodes that placed the hold
	Until   string // time at which the hold expires, if Holding is not 0
}

// Hold asks every node to refuse the records that would void a decision. Every node must know of the decision, because
// any voter may become the leader.
func Hold(ctx context.Context, node *client.Client, p *record.Proposed) (Held, error) {
	var g *client.GovernanceAnswer
	if err := client.Again(ctx, func() (err error) { g, err = node.Governance(ctx, false); return err }); err != nil {
		return Held{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, holdTimeout)
	defer cancel()
	answers := make([]*client.HoldAnswer, len(g.Nodes))
	var requests sync.WaitGroup
	for i, n := range g.Nodes {
		requests.Go(func() {
			peer := client.NewClient(n.Address, n.TLS, node.Identity(), nil)
			defer peer.Close()
			answers[i], _ = peer.Hold(ctx, p) // a node that fails is not counted
		})
	}
	requests.Wait()
	held := Held{Nodes: len(g.Nodes)}
	for _, answer := range answers {
		if answer != nil {
			held.Holding, held.Until = held.Holding+1, answer.Until
		}
	}
	return held, nil
}
