package node

import (
	"context"
	"net/http"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
)

// Changes accepted by POST /v1/votes/{change}.
const (
	VotePromote  = "promote"  // make a node a voter
	VoteDemote   = "demote"   // make a node a non-voter
	VoteTransfer = "transfer" // transfer leadership
)

// postVotes changes the voters or the leader. Any node may request a change; the leader decides.
func (n *Node) postVotes(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	change, id := r.PathValue("change"), r.URL.Query().Get("node")
	do := map[string]func(context.Context, string) (bool, error){
		VotePromote: n.membership.Promote, VoteDemote: n.membership.Demote, VoteTransfer: n.membership.Transfer,
	}[change]
	if do == nil {
		return fault.New("request_form", "change", "promote, demote or transfer is expected")
	}
	if !cluster.ValidID(id) && (id != "" || change != VoteTransfer) {
		return fault.New("request_form", "node", "a node ID is expected")
	}
	ctx, cancel := context.WithTimeout(r.Context(), api.AnswerTimeout)
	defer cancel()
	if !n.Leads() {
		return n.forwardVotes(ctx, w, r, change, id)
	}
	n.log.Info("voter change requested", "change", change, "peer", id, "by", c.String())
	changed, err := do(ctx, id)
	if err != nil {
		return err
	}
	out := client.VotesAnswer{Changed: changed, Leader: n.raft.Leader(), Voters: []string{}}
	for _, s := range n.raft.Servers() {
		if s.Suffrage == raft.Voter {
			out.Voters = append(out.Voters, string(s.ID))
		}
	}
	slices.Sort(out.Voters)
	api.WriteJSON(w, http.StatusOK, out)
	return nil
}

// forwardVotes forwards the request to the leader, unless it was already forwarded.
func (n *Node) forwardVotes(ctx context.Context, w http.ResponseWriter, r *http.Request, change, id string) error {
	p := n.peers.Leader()
	if p == nil || r.Header.Get(client.ForwardedHeader) != "" {
		return api.ErrNoLeader
	}
	out, err := p.Client.SendVotes(ctx, change, id, http.Header{client.ForwardedHeader: {"1"}})
	switch fault.Code(err) {
	case "unreachable", "stopping":
		return api.ErrNoLeader
	}
	if err != nil {
		return err
	}
	api.WriteJSON(w, http.StatusOK, out)
	return nil
}
