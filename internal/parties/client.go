package parties

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/backoff"
)

// callTimeout limits one request.
const callTimeout = 10 * time.Second

// Client contacts outside parties. It is safe for concurrent use.
type Client struct{ http *http.Client }

// NewClient returns a client that honours the proxy settings in the environment.
func NewClient() *Client {
	return &Client{&http.Client{
		Timeout: callTimeout,
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, IdleConnTimeout: 90 * time.Second, MaxResponseHeaderBytes: 32 << 10,
		},
		// A redirect could lead to an address that the governors did not approve.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// Close closes the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

type response struct {
	status int
	header http.Header
	body   []byte
}

// call posts a body, or sends GET if the content type is empty. The limit is in bytes.
func (c *Client) call(ctx context.Context, url, contentType string, body []byte, limit int) (*response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, bytes.NewReader(body))
	if err != nil {
		return nil, fault.New("outside_unreachable", "", "the URL is invalid").Because(err)
	}
	if contentType != "" {
		request.Method = http.MethodPost
		request.Header.Set("Content-Type", contentType)
	}
	received, err := c.http.Do(request)
	if err != nil {
		return nil, fault.New("outside_unreachable", "", "no response").Because(err)
	}
	defer received.Body.Close()
	r := &response{status: received.StatusCode, header: received.Header}
	if r.body, err = io.ReadAll(io.LimitReader(received.Body, int64(limit)+1)); err != nil {
		return nil, fault.New("outside_unreachable", "", "the response was interrupted").Because(err)
	}
	if len(r.body) > limit {
		return nil, r.withRetryAfter(fault.New("outside_refused", "", fmt.Sprintf("the response exceeds %d bytes", limit)))
	}
	return r, nil
}

func (r *response) withRetryAfter(err error) error {
	return backoff.WithRetryAfter(err, r.header, time.Now())
}

func (r *response) unexpected() error {
	return r.withRetryAfter(fault.New("outside_refused", "", fmt.Sprintf("the response has HTTP status %d", r.status)))
}
