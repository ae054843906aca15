package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/fault/codes"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fair"
)

// bufferedResponse holds a response until its handler returns. A handler holds a view of the tree, and tree.db
// cannot reuse pages while a view is open, so handlers must not wait for slow clients.
type bufferedResponse struct {
	http.ResponseWriter
	status int
	parts  [][]byte
}

func (p *bufferedResponse) WriteHeader(status int) { p.status = status }

func (p *bufferedResponse) Write(b []byte) (int, error) {
	p.parts = append(p.parts, bytes.Clone(b))
	return len(b), nil
}

func (p *bufferedResponse) send() {
	if p.status != 0 {
		p.ResponseWriter.WriteHeader(p.status)
	}
	for _, b := range p.parts {
		if _, err := p.ResponseWriter.Write(b); err != nil {
			return // the client has disconnected
		}
	}
}

// noHandler distinguishes an unsupported method from an unknown path.
func noHandler(mux *http.ServeMux, w http.ResponseWriter, r *http.Request) error {
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut} {
		other := &http.Request{Method: method, URL: r.URL, Host: r.Host}
		if _, pattern := mux.Handler(other); pattern != "" && path.Clean(r.URL.Path) == r.URL.Path {
			w.Header().Set("Allow", method)
			return fault.New("method", "", "this endpoint supports "+method+" only")
		}
	}
	return fault.New("not_found", "", "there is no endpoint at this path").WithHint("docs/reference/api.md lists the endpoints")
}

// HTTPStatus returns the HTTP status for an error code.
func HTTPStatus(code string) int {
	if c, _ := codes.Find(code); c.HTTP != 0 {
		return c.HTTP
	}
	return http.StatusUnprocessableEntity
}

// ErrorBody converts an error to its JSON form.
func ErrorBody(err error) client.ErrorBody {
	return client.ErrorBody{Code: fault.Code(err), Error: err.Error(), Hint: fault.Hint(err)}
}

// WriteJSON sends a JSON response.
func WriteJSON(w http.ResponseWriter, status int, v any) {
	data, err := json.Marshal(v)
	if err != nil {
		status, data = http.StatusInternalServerError, []byte(`{"code":"internal","error":"cannot encode the response"}`)
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(data)+1))
	w.WriteHeader(status)
	w.Write(append(data, '\n'))
}

// WriteText sends data with status 200.
func WriteText(w http.ResponseWriter, contentType string, data []byte) error {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(data)))
	w.Write(data) // an error means that the client has disconnected
	return nil
}

// refuse writes a JSON error response. The details of internal errors are logged, not sent.
func (srv *Server) refuse(w http.ResponseWriter, r *http.Request, err error) {
	var tooLarge *http.MaxBytesError
	if errors.As(err, &tooLarge) {
		err = fault.New("too_large", "", "the body is larger than "+strconv.Itoa(maxBody)+" bytes").WithHint("send fewer records per request")
	}
	code := fault.Code(err)
	status := HTTPStatus(code)
	switch status {
	case http.StatusServiceUnavailable, http.StatusInsufficientStorage, http.StatusTooManyRequests:
		w.Header().Set("Retry-After", "1")
	}
	if fast := (*fair.TooFast)(nil); errors.As(err, &fast) {
		w.Header().Set("Retry-After", strconv.Itoa(int(fast.Seconds)))
		if fast.Tell {
			c := srv.callerOf(r)
			who, _ := srv.callerName(c, r)
			if c.Node != nil && who != c.String() {
				who += ", forwarded by " + c.String()
			}
			srv.Log.Warn("caller throttled", "caller", who, "err", err)
		}
	}
	srv.Refusals(code)
	body := ErrorBody(err)
	if code == "internal" {
		srv.Log.Error("request failed", "path", r.URL.Path, "err", err)
		body.Error = "internal error; see the node's diagnostic log"
	}
	WriteJSON(w, status, body)
}
