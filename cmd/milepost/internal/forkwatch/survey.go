package forkwatch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/verify"
)

const (
	// maxSurveys limits how often one round starts again because the governance history has grown.
	maxSurveys = 3

	// searchInterval limits how often an unreachable node causes the governance proof to be downloaded.
	searchInterval = 5 * time.Minute
)

// round holds the data of one call to Check.
type round struct {
	*Watcher
	responses     []*response
	governanceErr error // the latest failure to obtain a governance proof
	storageErr    error
}

// response is everything that one node served in a round.
type response struct {
	*remote
	report NodeReport

	note       []byte // the checkpoint as served; nil if there is none
	policyText string // not authenticated; only a hint that the node has a newer governance history
	rival      *trust // set if the node's verified governance history conflicts with the monitor's

	// The following fields are set if the checkpoint has a quorum.
	checkpoint *checkpoint
	signedAt   time.Time // zero if unknown
	consistent bool      // it is part of the history of state.Latest
}

// survey fetches every node's checkpoint, follows changes of policy and membership, and verifies the signatures.
func (r *round) survey(ctx context.Context) {
	for range maxSurveys {
		before := r.trust
		r.poll(ctx, r.nodes())
		r.followGovernance(ctx)
		if r.trust == before {
			break
		}
	}
	for _, response := range r.responses {
		if response.note != nil {
			r.authenticate(response)
		}
	}
}

// nodes returns the registered nodes, or the seeds until the monitor has a governance history.
func (w *Watcher) nodes() (nodes []Node) {
	if w.trust.governance == nil {
		return w.cfg.Seeds
	}
	registered := w.trust.governance.Nodes
	for _, id := range slices.Sorted(maps.Keys(registered)) {
		nodes = append(nodes, Node{ID: id, Address: registered[id].Address, Pin: registered[id].TLS.VKey})
	}
	return nodes
}

func (r *round) poll(ctx context.Context, nodes []Node) {
	r.disconnect()
	var requests sync.WaitGroup
	for _, node := range nodes {
		fallback := "" // the operator may know an address that works from this network
		if i := slices.IndexFunc(r.cfg.Seeds, func(seed Node) bool { return seed.Pin == node.Pin }); i >= 0 {
			fallback = r.cfg.Seeds[i].Address
		}
		response := &response{
			remote: newRemote(node, fallback, r.cfg), report: NodeReport{ID: node.ID, Address: node.Address, Status: OK},
		}
		r.responses = append(r.responses, response)
		requests.Go(func() { response.fetch(ctx) })
	}
	requests.Wait()
}

func (r *round) disconnect() {
	for _, response := range r.responses {
		response.client.Close()
	}
	r.responses = nil
}

func (r *response) fetch(ctx context.Context) {
	note, err := r.get(ctx, "/checkpoint", verify.MaxCheckpoint)
	if err != nil {
		r.report.raise(Unreachable, err.Error())
		return
	}
	r.note = note
	// After a failure the text is unknown, so the round requests the node's governance history.
	if text, err := r.get(ctx, "/v1/policy", verify.MaxPolicy); err == nil {
		r.policyText = string(text)
	}
}

// followGovernance requests governance proofs from the nodes that may know of a change. It requests one at a time,
// because a proof can be large.
func (r *round) followGovernance(ctx context.Context) {
	// A new address or TLS key does not change the policy, but makes the node unreachable.
	search := r.cfg.Now().Sub(r.searchedAt).Abs() >= searchInterval &&
		slices.ContainsFunc(r.responses, func(response *response) bool { return response.note == nil })
	for _, response := range r.responses {
		if response.note != nil && (search || !r.trust.lists(response.policyText)) {
			response.rival = r.learnFrom(ctx, response.remote)
		}
	}
	if !search {
		return
	}
	r.searchedAt = r.cfg.Now()
	for _, seed := range r.cfg.Seeds {
		if !slices.ContainsFunc(r.responses, func(response *response) bool { return response.Pin == seed.Pin }) {
			unregistered := newRemote(seed, "", r.cfg)
			r.learnFrom(ctx, unregistered)
			unregistered.client.Close()
		}
	}
}

// learnFrom adopts a node's governance history if it extends the known one. If the two conflict, it returns the node's.
func (r *round) learnFrom(ctx context.Context, node *remote) (rival *trust) {
	var offered *trust
	proof, err := node.get(ctx, "/v1/governance/proof", verify.MaxFile)
	if err == nil {
		offered, err = deriveTrust(r.cfg.Policy, proof, r.cfg.Now())
	}
	switch {
	case err != nil:
		r.governanceErr = err
	case r.trust.includes(offered):
	case offered.includes(r.trust):
		r.trust = offered
		r.storageErr = errors.Join(r.storageErr, r.dir.write(governanceFile, proof))
	default:
		return offered
	}
	return nil
}

func (r *round) authenticate(response *response) {
	head, _, err := r.trust.check(response.note, r.cfg.Now())
	if err != nil && response.rival != nil {
		head, _, err = response.rival.check(response.note, r.cfg.Now())
	}
	if err != nil {
		response.report.raise(Invalid, err.Error())
		return
	}
	response.checkpoint = &checkpoint{Checkpoint: head.Checkpoint, note: response.note}
	response.report.Size = head.Size
	if head.CompleteAsOf != 0 {
		response.signedAt = time.Unix(head.CompleteAsOf, 0)
	}
}
