package quorum

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// statusTimeout is the time allowed for a node to show that it is running.
const statusTimeout = 3 * time.Second

// CheckChange returns an error with code few_cosigners if a record changes the policy and too few nodes are running to
// cosign it. The first checkpoint after a change must satisfy both the current policies and the new one, so such a
// record would block every later record without being able to take effect.
//
// nodes holds a client for each node to ask, by ID. All other nodes are assumed to run. So is a node that the record
// adds or changes, because it may be started afterwards; see CheckAddition.
func CheckChange(ctx context.Context, r *record.Record, current []*verify.Policy, nodes map[string]*client.Client) error {
	if !strings.HasPrefix(r.Type, "node.") {
		return nil
	}
	next, err := verify.ParsePolicy([]byte(verify.PolicyText(r)))
	if err != nil || next.Text() == current[len(current)-1].Text() {
		return nil // the policy is unchanged, or the state machine rejects the record
	}
	away := unavailable(ctx, nodes)
	if r.Type != "node.removed/1" {
		away = slices.DeleteFunc(away, func(id string) bool { return id == r.Body.Get("id").Str })
	}
	return checkCosigners(r, current, next, away)
}

// CheckAddition is like CheckChange for a client that is about to submit a node.added record through the given node. It
// does not assume that the new node runs: if the new policy needs its cosignature, it must respond at its address with
// its TLS key. The result awaited reports that starting the new node would resolve the error.
//
// Other records, and the addition of a node that is already registered, pass.
func CheckAddition(ctx context.Context, r *record.Record, node *client.Client) (awaited bool, err error) {
	if r.Type != "node.added/1" {
		return false, nil
	}
	next, err := verify.ParsePolicy([]byte(verify.PolicyText(r)))
	if err != nil {
		return false, nil // the policy is unchanged, or the state machine rejects the record
	}
	data, err := node.Get(ctx, "/v1/governance") // the node's local state, which needs no leader
	if err != nil {
		return false, err
	}
	var g client.GovernanceAnswer
	if err := json.Unmarshal(data, &g); err != nil {
		return false, fault.New("unexpected", node.Address, "cannot parse the node's response").Because(err)
	}
	current, err := verify.ParsePolicy([]byte(g.Policy))
	if err != nil {
		return false, err
	}
	id, address := r.Body.Get("id").Str, r.Body.Get("address").Str
	nodes := map[string]*client.Client{}
	for _, n := range g.Nodes {
		nodes[n.ID] = node.To(n.Address, n.TLS)
		defer nodes[n.ID].Close()
	}
	if nodes[id] != nil {
		return false, nil
	}
	away := unavailable(ctx, nodes)
	if err := checkCosigners(r, []*verify.Policy{current}, next, away); err != nil {
		return false, err
	}
	if checkCosigners(r, nil, next, append(away, id)) == nil {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	added := node.To(address, r.Body.Get("tls_key").Str)
	defer added.Close()
	if _, err := added.Get(ctx, "/healthz"); err != nil {
		return true, fault.New("few_cosigners", "", fmt.Sprintf("the change was not recorded: the new policy needs %d of %d "+
			"nodes to cosign it, so %s must be running first", next.Quorum(), next.Of(), id)).Because(err).
			WithHint("start it with `milepost node run --node " + id + "`, then repeat this command")
	}
	return false, nil
}

// checkCosigners fails unless every policy can be satisfied without the nodes in away.
func checkCosigners(r *record.Record, current []*verify.Policy, next *verify.Policy, away []string) error {
	available := func(w verify.Witness) bool {
		return !slices.ContainsFunc(away, func(id string) bool { return w.Key.Name() == record.NodeName(r.Origin, id) })
	}
	for _, p := range append(slices.Clone(current), next) {
		if _, needed := p.QuorumAmong(available); needed > 0 {
			continue
		}
		which := "current"
		if p == next {
			which = "new"
		}
		names := strings.Join(away, ", ")
		return fault.New("few_cosigners", "", fmt.Sprintf("the change cannot complete, and was not recorded: "+
			"the %s policy needs %d of %d nodes to cosign it, and these cannot: %s", which, p.Quorum(), p.Of(), names)).
			WithHint("start " + names + ", then repeat this command. A node that has lost its disk returns with " +
				"`milepost node restore --rejoin` (docs/guides/operator/operations.md, A lost disk); if its keys are lost too, see docs/guides/operator/recovery.md")
	}
	return nil
}

// unavailable lists the nodes that do not respond, or that cannot cosign because of lost or damaged data.
func unavailable(ctx context.Context, nodes map[string]*client.Client) (ids []string) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var mu sync.Mutex
	var asking sync.WaitGroup
	for id, c := range nodes {
		asking.Go(func() {
			status, err := c.Status(ctx)
			if fault.Code(err) == "forbidden" {
				return // the node is running, but has not replicated the caller's key yet
			}
			if err != nil || slices.ContainsFunc(status.NotReady, preventsCosigning) {
				mu.Lock()
				defer mu.Unlock()
				ids = append(ids, id)
			}
		})
	}
	asking.Wait()
	slices.Sort(ids)
	return ids
}

func preventsCosigning(reason client.ErrorBody) bool {
	return reason.Code == "set_back" || reason.Code == "damaged"
}
