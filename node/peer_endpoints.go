package node

import (
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// postAddCheckpoint implements add-checkpoint from C2SP tlog-witness.
func (n *Node) postAddCheckpoint(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return api.ReadError(err)
	}
	req, err := peers.ParseCosignRequest(body)
	if err != nil {
		n.Blame(c.Node.ID, 0, err)
		return err
	}
	sigs, err := n.witness.Cosign(r.Context(), c.Node.ID, req)
	if old, ok := err.(client.ErrOldSize); ok {
		w.Header().Set("Content-Type", client.SizeContent)
		w.WriteHeader(http.StatusConflict)
		fmt.Fprintf(w, "%d\n", old.Size)
		return nil
	}
	if err != nil {
		return err
	}
	if n.hooks.cosign != nil {
		sigs = n.hooks.cosign(sigs)
	}
	var lines strings.Builder
	for _, s := range sigs {
		lines.WriteString(s.Line())
	}
	return api.WriteText(w, client.Plain, []byte(lines.String()))
}

// postHead receives a checkpoint that a peer published or cosigned.
func (n *Node) postHead(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return api.ReadError(err)
	}
	if err := n.exchange.Receive(c.Node.ID, body); err != nil {
		return err
	}
	w.WriteHeader(http.StatusOK)
	return nil
}

// postFresh schedules a cosigning round for an unchanged tree, so that proof files carry a recent time.
func (n *Node) postFresh(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	if !n.Leads() {
		return api.ErrNoLeader
	}
	n.rounds.RenewIfStale()
	w.WriteHeader(http.StatusOK)
	return nil
}

// getBridges returns the stored proofs of policy changes.
func (n *Node) getBridges(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	out := heads.BridgesJSON{Bridges: []string{}}
	newest, _, _ := n.heads.State()
	for _, b := range n.heads.Bridges(newest) {
		out.Bridges = append(out.Bridges, string(b))
	}
	api.WriteJSON(w, http.StatusOK, out)
	return nil
}

// getGovernanceProof returns the proof file of the governance history. It is public, so that a monitor can follow
// policy changes, and a node that was offline can learn of its key rotation or removal.
func (n *Node) getGovernanceProof(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	if !n.registry.WasNode(c.Pin) {
		n.api.ChargeStranger(r)
	}
	return n.heads.View(func(h *heads.Head) error {
		own, err := api.FileHistory(h.View, record.Governance, nil)
		if err != nil {
			return err
		}
		f := &verify.File{Subject: record.Governance, Histories: []verify.FileHistory{own}, Seal: h.View.Seal.Bytes(),
			Bridges: limits.EssentialBridges(n.heads.Bridges(h.Size))}
		if f.TLogProof, err = api.Receipt(h.View, h.Size-1, h.Note); err != nil {
			return err
		}
		return api.WriteText(w, "application/json", f.Bytes())
	})
}

func (n *Node) getReach(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	reach, err := n.election.Reach()
	if n.hooks.reach != nil {
		err = n.hooks.reach(&reach)
	}
	if err != nil {
		return err
	}
	api.WriteJSON(w, http.StatusOK, reach)
	return nil
}
