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

// OpeningHeader carries the key of the opening of a salted document, base64.
const OpeningHeader = "Milepost-Opening"

// States of a document.
const (
	DocumentKept    = "kept"
	DocumentMissing = "missing" // not handed in, or no node that has it answers
	DocumentErased  = "erased"
)

// DocumentsAnswer lists the documents that a record names.
type DocumentsAnswer struct {
	Record    string           `json:"record" doc:"its leaf hash"`
	Documents []DocumentAnswer `json:"documents" doc:"in the author's order"`
	// At is where the nodes with copies are, KEY@HOST:PORT by their names.
	At map[string]string `json:"at,omitempty" doc:"where nodes that have copies are: TLS key, @, host and port, by the node's name"`
}

// DocumentAnswer is one of them.
type DocumentAnswer struct {
	Number    int      `json:"number" doc:"from 1, in the author's order"`
	Digest    string   `json:"digest" doc:"that of the record, in hex: the document's name in paths"`
	Kind      string   `json:"kind"`
	Field     string   `json:"field,omitempty" doc:"of a value that the record commits to, such as cost; absent of a file"`
	MediaType string   `json:"media_type" doc:"the author's word: a node sends every document as bytes to be saved"`
	Bytes     int64    `json:"bytes"`
	State     string   `json:"state" doc:"kept; erased; or missing: not handed in yet, or no node that has it answers"`
	Nodes     []string `json:"nodes" doc:"that answer and have a copy"`
	MayOpen   bool     `json:"may_open" doc:"whether the caller may open it"`
}

// String says in a line what there is, and where.
func (d *DocumentAnswer) String() string {
	where := "not handed in yet, or no node that has it answers"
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

// HandedInAnswer tells where copies of a document are.
type HandedInAnswer struct {
	Nodes []string `json:"nodes" doc:"that have synced it to their disks: of two members, unless the log has nodes of one only"`
}

// OpeningsAnswer has the values that records of a vehicle commit to.
type OpeningsAnswer struct {
	Openings []OpeningAnswer `json:"openings" doc:"those that the caller may have and this node has"`
	At       []string        `json:"at" doc:"other nodes that have more: TLS key, @, host and port"`
}

// OpeningAnswer is one of them, with the fields of a file of openings.
type OpeningAnswer struct {
	Commitment string `json:"commitment" doc:"as it stands in the record"`
	Field      string `json:"field"`
	Key        string `json:"key" doc:"base64: the commitment is made with it"`
	Record     string `json:"record" doc:"the record's id"`
	Value      string `json:"value"`
}

// Openings fetches the values of a field that records of a vehicle commit to, from all
// nodes that have some. What none gives now is missing.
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
			return nil, fault.New("unexpected", c.Address, "the node does not say where other nodes are")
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
				return nil, fault.New("unexpected", c.Address, "an opening that the node sends can't be read")
			}
			if open := (record.Opening{Commitment: o.Commitment, Field: o.Field, Key: record.CommitmentKey(key), Record: o.Record, Value: o.Value}); open.Fits() {
				all = append(all, open)
			}
		}
	}
	return all, nil
}

// HeldRequest asks a node which documents it has; nodes ask each other.
type HeldRequest struct {
	Documents []HeldDocument `json:"documents"`
	Lost      bool           `json:"lost,omitempty"`   // the caller's copies were damaged: the node reads its own, and sees to a second one
	Verify    bool           `json:"verify,omitempty"` // report only copies that match their digest and that the node will retain
}

// HeldDocument names a document.
type HeldDocument struct {
	Author string `json:"author"`
	Record string `json:"record"`
	Digest string `json:"digest"`
}

// HeldAnswer says of each whether it is there.
type HeldAnswer struct {
	Held []bool `json:"held"`
}

func documentPath(leaf, digest string) string {
	return "/v1/records/" + leaf + "/documents/" + digest
}

// Documents lists the documents that a record names, by its leaf hash.
func (c *Client) Documents(ctx context.Context, leaf string) (*DocumentsAnswer, error) {
	out := new(DocumentsAnswer)
	return out, c.getJSON(ctx, "/v1/records/"+leaf+"/documents", out)
}

// PutDocument hands a document in. key is that of its opening, and counts where its
// digest is salted. size is that of the tree which has the record, 0 if any has.
func (c *Client) PutDocument(ctx context.Context, leaf, digest string, key record.CommitmentKey, bytes int64, content io.Reader, size uint64) (*HandedInAnswer, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, "https://"+c.Address+documentPath(leaf, digest), io.NopCloser(content))
	if err != nil {
		return nil, err
	}
	req.ContentLength = bytes
	req.Header.Set("Content-Type", "application/octet-stream")
	if bytes > 1<<16 {
		req.Header.Set("Expect", "100-continue") // what is refused is not sent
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
	harmless(data)
	if resp.StatusCode != http.StatusOK {
		return nil, c.refusal(resp, data)
	}
	out := new(HandedInAnswer)
	if err := json.Unmarshal(data, out); err != nil {
		return nil, fault.New("unexpected", c.Address, "the answer does not say where the document is")
	}
	return out, nil
}

// Document fetches a document and hands it to take as it comes, with the key of its
// opening.
func (c *Client) Document(ctx context.Context, leaf, digest string, take func(key record.CommitmentKey, content io.Reader) error) error {
	return c.stream(ctx, documentPath(leaf, digest), func(resp *http.Response) error {
		key, err := OpeningOf(resp.Header)
		if err != nil {
			return err
		}
		return take(key, resp.Body)
	})
}

// OpeningOf reads the key of a document's opening; zeros if there is none. Code:
// request_form.
func OpeningOf(h http.Header) (key record.CommitmentKey, err error) {
	text := h.Get(OpeningHeader)
	if text == "" {
		return key, nil
	}
	raw, err := base64.StdEncoding.Strict().DecodeString(text)
	if err != nil || len(raw) != len(key) {
		return key, fault.New("request_form", OpeningHeader, "it is not base64 of 32 bytes")
	}
	return record.CommitmentKey(raw), nil
}

// Held asks a node which documents it has.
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
		return nil, fault.New("unexpected", c.Address, "the answer is not one of POST /v1/documents/held")
	}
	return out, nil
}
