package client

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// OpeningHeader carries a salted document's opening key, in base64.
const OpeningHeader = "Milepost-Opening"

// States of a document.
const (
	DocumentKept    = "kept"
	DocumentMissing = "missing" // not uploaded, or stored only on unreachable nodes
	DocumentErased  = "erased"
)

// DocumentsAnswer lists the documents that a record names.
type DocumentsAnswer struct {
	Record    string           `json:"record" doc:"the record's leaf hash"`
	Documents []DocumentAnswer `json:"documents" doc:"in the author's order"`
	// At maps the ID of each node with a copy to its KEY@HOST:PORT.
	At map[string]string `json:"at,omitempty" doc:"KEY@HOST:PORT of each node with a copy, by node ID"`
}

// DocumentAnswer describes one document.
type DocumentAnswer struct {
	Number    int      `json:"number" doc:"position in the record, starting at 1"`
	Digest    string   `json:"digest" doc:"the digest in the record, in hex, as used in paths"`
	Kind      string   `json:"kind"`
	Field     string   `json:"field,omitempty" doc:"field name of a committed value, such as cost; absent for a file"`
	MediaType string   `json:"media_type" doc:"as declared by the author; downloads are always application/octet-stream"`
	Bytes     int64    `json:"bytes"`
	State     string   `json:"state" doc:"kept, erased, or missing (not uploaded, or only on unreachable nodes)"`
	Nodes     []string `json:"nodes" doc:"reachable nodes with a copy"`
	MayOpen   bool     `json:"may_open" doc:"whether the caller may open the document"`
}

// String describes the document and its location in one line.
func (d *DocumentAnswer) String() string {
	where := "not uploaded yet, or stored only on unreachable nodes"
	switch d.State {
	case DocumentKept:
		where = "kept at " + strings.Join(d.Nodes, " and ")
	case DocumentErased:
		where = "erased"
	}
	if !d.MayOpen {
		where += "; not for this reader"
	}
	if d.Field != "" {
		return fmt.Sprintf("%d. %s, a value: %s", d.Number, d.Field, where)
	}
	return fmt.Sprintf("%d. %s, %s, %d bytes: %s", d.Number, d.Kind, d.MediaType, d.Bytes, where)
}

// HandedInAnswer acknowledges an upload.
type HandedInAnswer struct {
	Nodes []string `json:"nodes" doc:"nodes that have synced the document; they belong to two members if the log has two with nodes"`
}

// OpeningsAnswer holds the values, such as costs, that a vehicle's records contain only as commitments.
type OpeningsAnswer struct {
	Openings []OpeningAnswer `json:"openings" doc:"the values that the caller may open and this node stores"`
	At       []string        `json:"at" doc:"KEY@HOST:PORT of nodes that store further values"`
}

// OpeningAnswer is one committed value, in the format of an openings file.
type OpeningAnswer struct {
	Commitment string `json:"commitment" doc:"the commitment in the record"`
	Field      string `json:"field"`
	Key        string `json:"key" doc:"the commitment key, in base64"`
	Record     string `json:"record" doc:"the record's ID"`
	Value      string `json:"value"`
}

// Openings fetches the committed values of one field, such as cost, from a vehicle's records. It queries every node
// that stores any of the values, and skips unreachable nodes.
func (c *Client) Openings(ctx context.Context, subject, field string) (all []record.Opening, err error) {
	path := HistoryPath(subject) + "/openings?field=" + url.QueryEscape(field)
	out := new(OpeningsAnswer)
	if err := c.getJSON(ctx, path, out); err != nil {
		return nil, err
	}
	answers := []*OpeningsAnswer{out}
	for _, at := range out.At {
		pin, address, _ := strings.Cut(at, "@")
		if _, err := certs.ParsePin(pin); err != nil {
			return nil, fault.New("unexpected", c.Address, "the node sent an invalid address for a peer")
		}
		other, more := c.To(address, pin), new(OpeningsAnswer)
		other.Grant = c.Grant
		if other.getJSON(ctx, path, more) == nil {
			answers = append(answers, more)
		}
		other.Close()
	}
	for _, a := range answers {
		for _, o := range a.Openings {
			key, err := base64.StdEncoding.DecodeString(o.Key)
			if err != nil || len(key) != len(record.CommitmentKey{}) {
				return nil, fault.New("unexpected", c.Address, "the node sent a malformed opening")
			}
			if open := (record.Opening{Commitment: o.Commitment, Field: o.Field, Key: record.CommitmentKey(key), Record: o.Record, Value: o.Value}); open.Fits() {
				all = append(all, open)
			}
		}
	}
	return all, nil
}

// HeldRequest asks a peer which of the listed documents it stores.
type HeldRequest struct {
	Documents []HeldDocument `json:"documents"`
	// Lost is true if the caller has lost its copies. The peer must then verify its own copies and send them again.
	Lost bool `json:"lost,omitempty"`
	// Verify asks the peer to report a copy only if the copy matches its digest and the peer will retain it.
	Verify bool `json:"verify,omitempty"`
}

// HeldDocument names a document.
type HeldDocument struct {
	Author string `json:"author"`
	Record string `json:"record"`
	Digest string `json:"digest"`
}

// HeldAnswer reports, in request order, whether the node stores each document.
type HeldAnswer struct {
	Held []bool `json:"held"`
}

func documentPath(leaf, digest string) string {
	return "/v1/records/" + leaf + "/documents/" + digest
}

// Documents lists the documents of the record with the given leaf hash.
func (c *Client) Documents(ctx context.Context, leaf string) (*DocumentsAnswer, error) {
	out := new(DocumentsAnswer)
	return out, c.getJSON(ctx, "/v1/records/"+leaf+"/documents", out)
}

// PutDocument uploads a document. If the digest is salted, key is its opening key. If size is not 0, the node first
// waits for its tree to reach that size, which ensures that it has the document's record.
func (c *Client) PutDocument(ctx context.Context, leaf, digest string, key record.CommitmentKey, bytes int64, content io.Reader, size uint64) (*HandedInAnswer, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, "https://"+c.Address+documentPath(leaf, digest), io.NopCloser(content))
	if err != nil {
		return nil, err
	}
	req.ContentLength = bytes
	req.Header.Set("Content-Type", "application/octet-stream")
	if bytes > 1<<16 {
		req.Header.Set("Expect", "100-continue") // avoid sending a body that will be refused
	}
	req.Header.Set(OpeningHeader, base64.StdEncoding.EncodeToString(key[:]))
	if size > 0 {
		req.Header.Set(SizeHeader, strconv.FormatUint(size, 10))
	}
	resp, err := c.Http.Do(req)
	if err != nil {
		return nil, c.unreached(err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(io.LimitReader(resp.Body, 1<<16))
	if err != nil {
		return nil, c.unreached(err)
	}
	sanitiseJSON(data)
	if resp.StatusCode != http.StatusOK {
		return nil, c.refusal(resp, data)
	}
	out := new(HandedInAnswer)
	if err := json.Unmarshal(data, out); err != nil {
		return nil, fault.New("unexpected", c.Address, "invalid response to the upload")
	}
	return out, nil
}

// Document downloads a document and passes its opening key and content to the callback.
func (c *Client) Document(ctx context.Context, leaf, digest string, take func(key record.CommitmentKey, content io.Reader) error) error {
	return c.stream(ctx, documentPath(leaf, digest), func(resp *http.Response) error {
		key, err := OpeningOf(resp.Header)
		if err != nil {
			return err
		}
		return take(key, resp.Body)
	})
}

// OpeningOf parses OpeningHeader, returning a zero key if it is absent. Code: request_form.
func OpeningOf(h http.Header) (key record.CommitmentKey, err error) {
	text := h.Get(OpeningHeader)
	if text == "" {
		return key, nil
	}
	raw, err := base64.StdEncoding.Strict().DecodeString(text)
	if err != nil || len(raw) != len(key) {
		return key, fault.New("request_form", OpeningHeader, "expected 32 bytes in base64")
	}
	return record.CommitmentKey(raw), nil
}

// Held asks a node which documents it stores.
func (c *Client) Held(ctx context.Context, q *HeldRequest) (*HeldAnswer, error) {
	body, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	data, err := c.Do(ctx, http.MethodPost, "/v1/documents/held", http.Header{"Content-Type": {"application/json"}}, body)
	if err != nil {
		return nil, err
	}
	out := new(HeldAnswer)
	if err := json.Unmarshal(data, out); err != nil || len(out.Held) != len(q.Documents) {
		return nil, fault.New("unexpected", c.Address, "invalid response to POST /v1/documents/held")
	}
	return out, nil
}
