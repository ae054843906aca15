package node

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"sort"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

func (n *Node) getStatus(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	if err := n.api.Strict(r); err != nil {
		return err
	}
	s := n.Status()
	switch r.URL.Query().Get("peers") {
	case "", "all":
	case "unreachable":
		s.Peers = slices.DeleteFunc(s.Peers, func(p client.PeerStatus) bool { return p.Sighting == nil || p.Error == nil })
	default:
		return fault.New("request_form", "peers", "expected all or unreachable")
	}
	if n.hooks.status != nil {
		n.hooks.status(s)
	}
	api.WriteJSON(w, http.StatusOK, s)
	return nil
}

// Status returns the node's current status.
func (n *Node) Status() *client.Status {
	newest, published, _ := n.heads.State()
	p := n.Policy()
	s := &client.Status{
		Node: n.id, Origin: n.origin, Leader: n.raft.Leader(), Applied: n.state.Bound.Load(), TreeSize: newest,
		Cosigned:  n.heads.LastCosigned(),
		Published: published, Quorum: p.Quorum(), Cosigners: p.Of(), Tolerates: p.Tolerates(),
		Time: record.FormatUTC(n.now()), Version: client.Build(), Role: "stopped", Supports: n.state.Program.Knows(),
		NotReady: []client.ErrorBody{}, Silent: n.peers.Silent(), Refused: n.peers.Rejections(), Peers: []client.PeerStatus{},
		Warnings: n.warnings(), Extensions: extensionTypes(), SubmissionKey: n.attester.HoldsKey(),
	}
	if v := n.heads.Newest(); v != nil {
		s.TreeSize, s.Root = v.Size, verify.Hex(v.Root)
		v.Release()
	}
	s.Disk = *n.disk.Usage()
	n.state.WithAuthority(func(a *verify.Authority) {
		if a.Governance != nil {
			s.Level = a.Governance.Level
		}
	})
	if h := n.heads.Current(); h != nil {
		s.AsOf = record.FormatUTC(h.Time)
		h.View.Release()
	}
	if rf := n.raft.Raft(); rf != nil {
		s.Role, s.Term = strings.ToLower(rf.State().String()), rf.CurrentTerm()
		for _, srv := range rf.GetConfiguration().Configuration().Servers {
			if string(srv.ID) == n.id {
				if srv.Suffrage != raft.Voter {
					s.Role = "observer"
				}
				continue
			}
			s.Peers = append(s.Peers, client.PeerStatus{Node: string(srv.ID), Address: string(srv.Address),
				Votes: srv.Suffrage == raft.Voter, Sighting: n.peers.Sighting(string(srv.ID))})
		}
	}
	sort.Slice(s.Peers, func(i, j int) bool { return s.Peers[i].Node < s.Peers[j].Node })
	for _, c := range n.conditions() {
		if c.Err != nil {
			s.NotReady = append(s.NotReady, api.ErrorBody(c.Err))
		}
	}
	return s
}

// warnings lists problems that need an operator's attention but do not block records.
func (n *Node) warnings() (all []client.ErrorBody) {
	addProblem := func(code, hint, message string) {
		all = append(all, client.ErrorBody{Code: code, Error: message, Hint: hint})
	}
	if uses := n.keys.Pending(); len(uses) > 0 {
		addProblem("next_key", "the key takes effect once the governors have registered it",
			"a new key is awaiting registration: "+strings.Join(uses, ", "))
	}
	if kept := len(n.witness.RejectedFiles()); kept > 0 {
		addProblem("evidence", "a node is dishonest or has lost data: see docs/design/threat-model.md, Using evidence. Move the files elsewhere once this is resolved",
			fmt.Sprintf("conflicting checkpoints saved in %s: %d", filepath.Join(n.dir, "evidence"), kept))
	}
	if err := n.noMetrics.Load(); err != nil {
		all = append(all, api.ErrorBody(*err))
	}
	for _, err := range n.attester.Warnings() {
		all = append(all, api.ErrorBody(err))
	}
	return append(all, n.documentWarnings()...)
}

// strength counts the available voters and cosigners. A peer that has not been polled yet counts as available.
func (n *Node) strength(s *client.Status) health.Strength {
	out := health.Strength{Cosigners: s.Cosigners, Quorum: s.Quorum}
	seen, silent := n.peers.Statuses(), map[string]bool{}
	for _, who := range s.Silent {
		silent[who.Node] = true
	}
	up := func(id string) bool {
		peer := seen[id]
		return peer.Err == nil && (peer.Report == nil || peer.Report.Role != "stopped") // a rejoining peer runs no Raft
	}
	for _, srv := range n.raft.Servers() {
		if srv.Suffrage == raft.Voter {
			out.Voters++
			out.VotersUp += int(one(up(string(srv.ID))))
		}
	}
	for id := range n.NodesNow() {
		out.Cosigning += int(one(up(id) && !silent[id]))
	}
	return out
}
