package attest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// callTimeout limits one exchange with an outside party, including any retries.
const callTimeout = 10 * time.Second

// The kinds of outside party, as they appear in metrics and in the diagnostic log.
const (
	kindWitness   = "witness"
	kindAuthority = "authority"
)

// remote sends requests to outside parties and reports their health.
type remote struct {
	cfg    Config
	client *http.Client

	mu       sync.Mutex
	outcomes map[party]string // error code of each party's latest call; "" after a success
}

type party struct{ kind, name string }

func newRemote(cfg Config) *remote {
	return &remote{cfg: cfg, outcomes: map[party]string{}, client: &http.Client{
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, IdleConnTimeout: 90 * time.Second, MaxResponseHeaderBytes: 32 << 10,
		},
		// A redirect could send the node to an address that the governors did not approve.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// post sends a request and returns the response's status and body. The limit is in bytes.
func (r *remote) post(ctx context.Context, url, contentType string, body []byte, limit int) (int, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return 0, nil, fault.New("outside_unreachable", "", "the URL is invalid").Because(err)
	}
	request.Header.Set("Content-Type", contentType)
	response, err := r.client.Do(request)
	if err != nil {
		return 0, nil, fault.New("outside_unreachable", "", "no response").Because(err)
	}
	defer response.Body.Close()
	data, err := io.ReadAll(io.LimitReader(response.Body, int64(limit)+1))
	if err != nil {
		return 0, nil, fault.New("outside_unreachable", "", "the response was interrupted").Because(err)
	}
	if len(data) > limit {
		return 0, nil, fault.New("outside_refused", "", fmt.Sprintf("the response exceeds %d bytes", limit))
	}
	return response.StatusCode, data, nil
}

func unexpectedStatus(status int) error {
	return fault.New("outside_refused", "", fmt.Sprintf("the response has HTTP status %d", status))
}

// report records the outcome of a call. It writes to the diagnostic log only when the outcome changes.
func (r *remote) report(kind, name string, err error) {
	if r.cfg.Life.Stopping() {
		return // the shutdown may have interrupted the call
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	code, up := "", 1.0
	if err != nil {
		code, up = fault.Code(err), 0
		r.cfg.Metrics.OutsideFailures.WithLabelValues(kind, name, code).Inc()
	}
	r.cfg.Metrics.OutsideUp.WithLabelValues(kind, name).Set(up)
	switch previous := r.outcomes[party{kind, name}]; {
	case code == previous:
	case err != nil:
		r.cfg.Log.Warn("outside party is failing", "kind", kind, "name", name, "err", err)
	default:
		r.cfg.Log.Info("outside party has recovered", "kind", kind, "name", name)
	}
	r.outcomes[party{kind, name}] = code
}

// retain forgets the health of every other party of a kind, so that no alert outlives a party's removal.
func (r *remote) retain(kind string, names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for p := range r.outcomes {
		if p.kind == kind && !slices.Contains(names, p.name) {
			delete(r.outcomes, p)
			r.cfg.Metrics.OutsideUp.DeleteLabelValues(p.kind, p.name)
		}
	}
}
