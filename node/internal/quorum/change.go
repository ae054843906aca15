package quorum

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const statusTimeout = 3 * time.Second // time allowed for a node to show that it is running

// Connect returns a client for the node that has the given address and TLS key.
type Connect func(address, pin string) *client.Client

// CheckChange returns an error with code few_cosigners if a record changes the policy and too few nodes are running to
// cosign it. The first checkpoint after a change must satisfy both the current policies and the new one, so such a
// record would block every later record without being able to take effect.
//
// nodes holds a client for each registered node to ask, by ID. The other registered nodes are assumed to run, and so is
// a node that the record changes, because it may be moving. If the new policy needs a node that the record adds, that
// node must respond at its address with its TLS key, unless connect is nil.
func CheckChange(ctx context.Context, r *record.Record, current []*verify.Policy, nodes map[string]*client.Client,
	connect Connect) error {
	if !strings.HasPrefix(r.Type, "node.") {
		return nil
	}
	id := r.Body.Get("id").Str
	next, err := verify.ParsePolicy([]byte(verify.PolicyText(r)))
	if err != nil || next.Text() == current[len(current)-1].Text() || r.Type == rectype.NodeAdded && nodes[id] != nil {
		return nil // the policy is unchanged, the change is on the log, or the state machine rejects the record
	}
	away := unavailable(ctx, nodes)
	if r.Type != rectype.NodeRemoved {
		away = slices.DeleteFunc(away, func(other string) bool { return other == id })
	}
	if err := checkCosigners(r, current, next, away); err != nil {
		return err
	}
	if r.Type != rectype.NodeAdded || connect == nil || checkCosigners(r, nil, next, append(away, id)) == nil {
		return nil
	}
	added := connect(r.Body.Get("address").Str, r.Body.Get("tls_key").Str)
	defer added.Close()
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	if _, err := added.Get(ctx, "/healthz"); err != nil {
		message := fmt.Sprintf("the change was not recorded: the new policy needs %d of %d nodes to cosign it, "+
			"so %s must be running first", next.Quorum(), next.Of(), id)
		return notStarted{fault.New("few_cosigners", "", message).Because(err).
			WithHint("start it with `milepost node run --node " + id + "`, then repeat this command")}
	}
	return nil
}

// notStarted marks a refusal that starting the added node would resolve.
type notStarted struct{ error }

func (e notStarted) Unwrap() error { return e.error }

// AwaitsNewNode reports whether starting the added node would resolve an error of this package.
func AwaitsNewNode(err error) bool { return errors.As(err, new(notStarted)) }

// CheckChangeVia runs CheckChange in a client, on the local state of the given node. It therefore needs no leader.
func CheckChangeVia(ctx context.Context, r *record.Record, node *client.Client) error {
	data, err := node.Get(ctx, "/v1/governance")
	if err != nil {
		return err
	}
	var g client.GovernanceAnswer
	if err := json.Unmarshal(data, &g); err != nil {
		return fault.New("unexpected", node.Address, "cannot parse the node's response").Because(err)
	}
	current, err := verify.ParsePolicy([]byte(g.Policy))
	if err != nil {
		return err
	}
	nodes := map[string]*client.Client{}
	for _, n := range g.Nodes {
		nodes[n.ID] = node.To(n.Address, n.TLS)
		defer nodes[n.ID].Close()
	}
	return CheckChange(ctx, r, []*verify.Policy{current}, nodes, node.To)
}

// CheckAddition runs CheckChangeVia if a record adds a node. A client calls it before submitting the record, so that it
// can wait for the new node, and because a leader of a previous version does not make the check.
func CheckAddition(ctx context.Context, r *record.Record, node *client.Client) error {
	if r.Type != rectype.NodeAdded {
		return nil
	}
	return CheckChangeVia(ctx, r, node)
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
			if err != nil || !CanCosign(status) {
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

// CanCosign reports whether a responding node's data allows it to cosign.
func CanCosign(status *client.Status) bool {
	return !slices.ContainsFunc(status.NotReady, func(reason client.ErrorBody) bool {
		return reason.Code == "set_back" || reason.Code == "damaged"
	})
}
