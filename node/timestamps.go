package node

import (
	"net/http"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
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
