package client

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/reach"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Client calls the HTTPS API of one node. It is safe for concurrent use.
type Client struct {
	Address string // host:port
	also    string // optional fallback address
	Grant   string // optional secret of a grant's link, in base64
	pin     string
	id      *certs.TLSIdentity
	dial    DialFunc
	Http    *http.Client
}

// DialFunc opens a network connection. Nil selects the default dialer.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// NewClient returns a client for the node with the given address and TLS key pin. With a nil identity the client is
// anonymous.
func NewClient(address, pin string, id *certs.TLSIdentity, dial DialFunc) *Client {
	if dial == nil {
		dial = (&net.Dialer{Timeout: 5 * time.Second, KeepAlive: 15 * time.Second}).DialContext
	}
	return &Client{Address: address, pin: pin, id: id, dial: dial, Http: &http.Client{Transport: &http.Transport{
		DialContext:           dial,
		TLSClientConfig:       certs.ClientConfig(id, pin, "http/1.1"),
		TLSHandshakeTimeout:   5 * time.Second,
		MaxIdleConns:          0,
		MaxIdleConnsPerHost:   2048,
		IdleConnTimeout:       90 * time.Second,
		ResponseHeaderTimeout: time.Minute,
		ExpectContinueTimeout: 5 * time.Second,
	}}}
}

// Or returns a client for the same node with a fallback address. The pin authenticates the node at either address.
func (c *Client) Or(address string) *Client {
	if address == "" || address == c.Address {
		return c
	}
	other := NewClient(c.Address, c.pin, c.id, c.dial)
	other.also, other.Grant = address, c.Grant
	t := other.Http.Transport.(*http.Transport)
	t.DialTLSContext = func(ctx context.Context, network, first string) (net.Conn, error) {
		return reach.Either(ctx, first, address, func(ctx context.Context, at string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, t.TLSHandshakeTimeout)
			defer cancel()
			raw, err := c.dial(ctx, network, at)
			if err != nil {
				return nil, err
			}
			cfg := t.TLSClientConfig.Clone()
			cfg.ServerName, _, _ = net.SplitHostPort(at) // http.Transport sets the server name in the same way
			conn := tls.Client(raw, cfg)
			if err := conn.HandshakeContext(ctx); err != nil {
				raw.Close()
				return nil, err
			}
			return conn, nil
		})
	}
	return other
}

// As returns a client for the same node with a different identity.
func (c *Client) As(id *certs.TLSIdentity) *Client {
	return NewClient(c.Address, c.pin, id, c.dial).Or(c.also)
}

// To returns a client for another node with the same identity.
func (c *Client) To(address, pin string) *Client { return NewClient(address, pin, c.id, c.dial) }

// Pin returns the node's TLS key in the form used in configuration.
func (c *Client) Pin() string { return c.pin }

// Identity returns the client's TLS identity, or nil.
func (c *Client) Identity() *certs.TLSIdentity { return c.id }

// Close closes idle connections.
func (c *Client) Close() { c.Http.CloseIdleConnections() }

// Submit sends record notes and waits until they are acknowledged.
func (c *Client) Submit(ctx context.Context, notes ...[]byte) (*SubmitAnswer, error) {
	if len(notes) == 1 {
		return c.submit(ctx, http.Header{"Content-Type": {Plain}}, notes[0], 1)
	}
	return c.SubmitEach(ctx, notes...)
}

// SubmitEach is like Submit, but always returns refusals in the response, even for a single note. An error therefore
// never concerns an individual record.
func (c *Client) SubmitEach(ctx context.Context, notes ...[]byte) (*SubmitAnswer, error) {
	return c.submit(ctx, http.Header{"Content-Type": {"application/json"}}, bulkBody(notes), len(notes))
}

// Forward sends notes to the leader on behalf of the named caller.
func (c *Client) Forward(ctx context.Context, who string, notes [][]byte) (*SubmitAnswer, error) {
	header := http.Header{"Content-Type": {"application/json"}}
	header.Set(ForwardedHeader, "1")
	header.Set(MemberHeader, who)
	return c.submit(ctx, header, bulkBody(notes), len(notes))
}

func (c *Client) submit(ctx context.Context, header http.Header, body []byte, count int) (*SubmitAnswer, error) {
	data, err := c.Do(ctx, http.MethodPost, "/v1/records", header, body)
	if err != nil {
		return nil, err
	}
	out := new(SubmitAnswer)
	if err := json.Unmarshal(data, out); err != nil || len(out.Records) != count {
		return nil, ErrUnknown
	}
	return out, nil
}

// Check predicts the outcome of submitting records, without changing anything.
func (c *Client) Check(ctx context.Context, notes ...[]byte) (*CheckAnswer, error) {
	data, err := c.Do(ctx, http.MethodPost, "/v1/records/check", http.Header{"Content-Type": {"application/json"}}, bulkBody(notes))
	if err != nil {
		return nil, err
	}
	out := new(CheckAnswer)
	if err := json.Unmarshal(data, out); err != nil || len(out.Records) != len(notes) {
		return nil, fault.New("unexpected", c.Address, "invalid response to POST /v1/records/check")
	}
	return out, nil
}

// Own fetches the caller's own records for a list of vehicles. The response may cover only the start of the list.
func (c *Client) Own(ctx context.Context, vehicles ...string) (*OwnAnswer, error) {
	body, err := json.Marshal(OwnRequest{Vehicles: vehicles})
	if err != nil {
		return nil, err
	}
	data, err := c.Do(ctx, http.MethodPost, "/v1/records/own", http.Header{"Content-Type": {"application/json"}}, body)
	if err != nil {
		return nil, err
	}
	out := new(OwnAnswer)
	if err := json.Unmarshal(data, out); err != nil || out.Vehicles < 1 || out.Vehicles > len(vehicles) {
		return nil, fault.New("unexpected", c.Address, "invalid response to POST /v1/records/own")
	}
	return out, nil
}

// Get fetches a path of the API.
func (c *Client) Get(ctx context.Context, path string) ([]byte, error) {
	return c.Do(ctx, http.MethodGet, path, nil, nil)
}

// Proof fetches the proof file of vehicle/<VIN> or campaign/<id>. The argument "with" selects additional histories,
// such as workshop and access.
func (c *Client) Proof(ctx context.Context, subject string, with ...string) ([]byte, error) {
	path := HistoryPath(subject) + "/proof"
	if len(with) > 0 {
		path += "?with=" + url.QueryEscape(strings.Join(with, ","))
	}
	return c.Get(ctx, path)
}

// HistoryPath returns the API path for a vehicle or campaign subject.
func HistoryPath(subject string) string {
	class, name, _ := strings.Cut(subject, "/")
	return "/v1/" + class + "s/" + url.PathEscape(name)
}

// Receipt fetches the receipt of a record: a C2SP tlog-proof.
func (c *Client) Receipt(ctx context.Context, leafHash string) ([]byte, error) {
	return c.Get(ctx, "/v1/records/"+leafHash+"/receipt")
}

// Certificate fetches the node's certificate as PEM; it holds the pinned key.
func (c *Client) Certificate(ctx context.Context) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+c.Address+"/healthz", nil)
	if err != nil {
		return nil, err
	}
	resp, err := c.Http.Do(req)
	if err != nil {
		return nil, c.unreached(err)
	}
	defer resp.Body.Close()
	if resp.TLS == nil || len(resp.TLS.PeerCertificates) == 0 {
		return nil, fault.New("unexpected", c.Address, "the node presented no certificate")
	}
	return certs.CertificatePEM(resp.TLS.PeerCertificates[0].Raw), nil
}

// maxAnswer limits the size of a response. Proof files are the largest.
const maxAnswer = verify.MaxFile + 1<<20

// Do sends one request. An error response from the node becomes a *fault.Error with the same code. A network failure
// has the code "unknown" if the node may have processed the request, and "unreachable" otherwise.
func (c *Client) Do(ctx context.Context, method, path string, header http.Header, body []byte) ([]byte, error) {
	var sent atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }})
	req, err := http.NewRequestWithContext(ctx, method, "https://"+c.Address+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if c.Grant != "" {
		req.Header.Set("Authorization", GrantScheme+c.Grant)
	}
	for k, v := range header {
		req.Header[k] = v
	}
	resp, err := c.Http.Do(req)
	if err != nil {
		e := c.unreached(err)
		if e.Code == "unreachable" && sent.Load() && method == http.MethodPost {
			e = fault.New("unknown", c.Address, "the node did not respond").Because(cause(err)).WithHint(ErrUnknown.Hint)
		}
		return nil, e
	}
	defer resp.Body.Close()
	data, err := readBody(resp)
	if err != nil || len(data) > maxAnswer {
		return nil, fault.New("unknown", c.Address, "the response was interrupted").Because(err).WithHint(ErrUnknown.Hint)
	}
	sanitiseJSON(data)
	if resp.StatusCode == http.StatusOK {
		return data, nil
	}
	if resp.StatusCode == http.StatusConflict && resp.Header.Get("Content-Type") == SizeContent {
		if size, err := strconv.ParseUint(strings.TrimSpace(string(data)), 10, 63); err == nil {
			return nil, ErrOldSize{size}
		}
	}
	return nil, c.refusal(resp, data)
}

// unreached converts a transport error into a coded error.
func (c *Client) unreached(err error) *fault.Error {
	var refused *fault.Error // from certs.ClientConfig, if the server's key does not match the pin
	if errors.As(err, &refused) {
		return fault.New(refused.Code, c.Address, refused.What).WithHint(refused.Hint)
	}
	// A node aborts the handshake of a revoked key with this alert, for which crypto/tls exports no type.
	var alert *net.OpError
	if c.id != nil && errors.As(err, &alert) && alert.Op == "remote error" && alert.Err.Error() == "tls: bad certificate" {
		return fault.New("unreachable", c.Address, "the node refuses the connection").
			Because(fault.New("key_revoked", "", "this TLS key has been revoked")).
			WithHint("use the member's current TLS key; an administrator can replace it with " +
				"`milepost key rotate --admin ACTOR --use tls --reason lost`")
	}
	return fault.New("unreachable", c.Address, "the node cannot be reached").Because(cause(err)).
		WithHint("check that the node is running and that its address is correct")
}

// refusal decodes a node's error response.
func (c *Client) refusal(resp *http.Response, data []byte) error {
	var e ErrorBody
	if json.Unmarshal(data, &e) == nil && e.Code != "" {
		return fault.New(e.Code, "", e.Error).WithHint(e.Hint)
	}
	return fault.New("unexpected", c.Address, strings.TrimSpace(fmt.Sprintf("the response has the status %d %s", resp.StatusCode, http.StatusText(resp.StatusCode))))
}

// readBody reads at most one byte more than maxAnswer. It allocates the declared length in advance, up to a size that a
// dishonest node cannot use to exhaust memory.
func readBody(resp *http.Response) ([]byte, error) {
	const maxPreallocated = 1 << 20
	body := bytes.NewBuffer(make([]byte, 0, min(max(resp.ContentLength, 0), maxPreallocated)+bytes.MinRead))
	_, err := body.ReadFrom(io.LimitReader(resp.Body, maxAnswer+1))
	return body.Bytes(), err
}

// sanitiseJSON writes spaces over any characters that are forbidden in records, so that a dishonest node cannot send
// terminal control sequences. Signed content never contains such characters. Data that is not JSON is left
// unchanged.
func sanitiseJSON(data []byte) {
	if !mayHaveForbidden(data) || !json.Valid(data) {
		return
	}
	for i := 0; i < len(data); {
		r, size := utf8.DecodeRune(data[i:])
		escaped := r == '\\'
		if escaped {
			switch size = 2; data[i+1] {
			case 'u':
				n, _ := strconv.ParseUint(string(data[i+2:i+6]), 16, 16) // valid JSON has four hex digits here
				r, size = rune(n), 6
			case 'b', 'f', 'r', 't':
				r = 0
			}
		}
		if jcs.Forbidden(r) && r != '\n' && (escaped || r >= ' ') {
			copy(data[i:i+size], "      ")
		}
		i += size
	}
}

// mayHaveForbidden is a fast test that spares most responses from being scanned as JSON. It returns false only if
// sanitiseJSON would change nothing.
func mayHaveForbidden(data []byte) bool {
	for i, c := range data {
		switch {
		case c == '\\' && i+1 < len(data):
			switch data[i+1] {
			case 'u', 'b', 'f', 'r', 't':
				return true
			}
		case c >= 0x7f:
			if r, _ := utf8.DecodeRune(data[i:]); jcs.Forbidden(r) {
				return true
			}
		}
	}
	return false
}

// Stream fetches a response of any length and passes the body to the callback. It returns the same errors as Do, or
// the callback's error.
func (c *Client) Stream(ctx context.Context, path string, take func(io.Reader) error) error {
	return c.stream(ctx, path, func(resp *http.Response) error { return take(resp.Body) })
}

func (c *Client) stream(ctx context.Context, path string, take func(*http.Response) error) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+c.Address+path, nil)
	if err != nil {
		return err
	}
	if c.Grant != "" {
		req.Header.Set("Authorization", GrantScheme+c.Grant)
	}
	resp, err := c.Http.Do(req)
	if err != nil {
		return c.unreached(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusOK {
		return take(resp)
	}
	data, _ := io.ReadAll(io.LimitReader(resp.Body, 1<<16))
	sanitiseJSON(data)
	return c.refusal(resp, data)
}

// cause drops the method and URL that net/http puts before every error.
func cause(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}
