package api

import (
	"context"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	// drainWait is how long a departing node waits for its documents to be transferred before it reports its
	// progress.
	drainWait = 3 * time.Second
	// drainTimeout is how long the leader waits for the departing node's response.
	drainTimeout = 12 * time.Second
)

// prepareRemoval runs on the leader before it proposes a node.removed record. It checks that Raft would still have a
// majority without the node, and asks the node to transfer its documents. The first result is the reason for
// rejecting the record. The second result is a temporary error, after which the client should submit the record
// again.
//
// If the node cannot be reached, the removal goes ahead and the node retains its documents. If the node is being
// removed as compromised, no transfer is requested, because the node could otherwise block its own removal.
func (srv *Server) prepareRemoval(ctx context.Context, r *record.Record) (refusal, pending error) {
	id := r.Body.Get("id").Str
	if err := srv.MayLeave(ctx, id); err != nil {
		return err, nil
	}
	registered := false
	srv.State.WithAuthority(func(a *verify.Authority) { registered = a.Governance != nil && a.Governance.Nodes[id] != nil })
	if !registered || r.Body.Get("reason").Str == "compromised" {
		return nil, nil
	}
	if err := srv.authorised(r); err != nil {
		return err, nil
	}
	err := srv.requestDrain(ctx, id, r)
	if err == nil {
		return nil, nil
	}
	switch fault.Code(err) {
	case "unreachable", "wrong_server_key", "forbidden", "no_head", "not_found":
		// The peer is down, has not joined yet, or runs a version that cannot transfer documents.
		// If the submission itself timed out, the error does not show that the node is down.
		if ctx.Err() != nil {
			break
		}
		srv.Log.Warn("removing a node without transferring its documents", "peer", id, "err", err)
		return nil, nil
	}
	return nil, fault.New("documents_pending", "", "node "+id+" must transfer its documents before it is removed").Because(err).
		WithHint("`milepost cluster remove` waits for the transfer; if it cannot finish, see docs/guides/staff/documents.md, Removing a node")
}

// requestDrain asks a node, which may be this one, to prepare for its removal.
func (srv *Server) requestDrain(ctx context.Context, id string, removal *record.Record) error {
	if id == srv.ID {
		return srv.drain(ctx)
	}
	_, peers := srv.Documents.Nodes()
	i := slices.IndexFunc(peers, func(p documents.Peer) bool { return p.ID == id })
	if i < 0 {
		return fault.New("unreachable", id, "there is no connection to the node")
	}
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	_, err := peers[i].Client.Do(ctx, http.MethodPost, "/v1/documents/drain", nil, removal.Note)
	return err
}

// postDrain prepares this node for its removal. The request must carry the removal record signed by the governors.
// Otherwise any peer could stop this node from accepting documents.
func (srv *Server) postDrain(w http.ResponseWriter, r *http.Request, c Caller) error {
	note, err := io.ReadAll(r.Body)
	if err != nil {
		return ReadError(err)
	}
	removal, err := record.Open(note)
	if err != nil {
		return err
	}
	if removal.Type != rectype.NodeRemoved || removal.Body.Get("id").Str != srv.ID {
		return fault.New("request_form", "", "expected the record that removes node "+srv.ID)
	}
	if err = srv.authorised(removal); err == nil {
		err = srv.drain(r.Context())
	} else if names, listErr := srv.Documents.Names(); listErr == nil && len(names) == 0 {
		err = nil // a node that is still catching up cannot verify the record, but has nothing to transfer
	}
	if err != nil {
		return err
	}
	return WriteText(w, client.Plain, []byte("drained\n"))
}

// drain transfers this node's documents to its peers. It also tries to log the pending reads before the node is
// removed.
func (srv *Server) drain(ctx context.Context) error {
	srv.reads.submitNow()
	ctx, cancel := context.WithTimeout(ctx, drainWait)
	defer cancel()
	return srv.Documents.Drain(ctx)
}
