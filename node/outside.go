package node

import (
	"net/http"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
)

// getTimestamps lists the stored timestamps of one authority for a peer.
func (n *Node) getTimestamps(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	after, err := strconv.ParseUint(r.URL.Query().Get("after"), 10, 63)
	if err != nil {
		return fault.New("request_form", "after", "expected a tree size")
	}
	page, err := n.attester.List(r.URL.Query().Get("authority"), after)
	if err != nil {
		return err
	}
	api.WriteJSON(w, http.StatusOK, page)
	return nil
}

// getTimestamp returns one stored RFC 3161 token to a peer.
func (n *Node) getTimestamp(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	size, err := strconv.ParseUint(r.PathValue("size"), 10, 63)
	if err != nil {
		return fault.New("request_form", "size", "expected a tree size")
	}
	token, err := n.attester.Token(r.URL.Query().Get("authority"), size)
	if err != nil {
		return err
	}
	return api.WriteText(w, api.InBytes, token)
}

// getCosignatures returns the outside witnesses' latest cosignatures to a peer.
func (n *Node) getCosignatures(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	api.WriteJSON(w, http.StatusOK, n.attester.Report(r.URL.Query().Get("have")))
	return nil
}

// getSubmission returns a published checkpoint with the signature of the submission key.
func (n *Node) getSubmission(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	size, err := strconv.ParseUint(r.URL.Query().Get("size"), 10, 63)
	if err != nil {
		return fault.New("request_form", "size", "expected a tree size")
	}
	signed, err := n.attester.Submission(r.Context(), size, c.Node == nil)
	if err != nil {
		return err
	}
	return api.WriteText(w, client.Plain, signed)
}
