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

// prepared is an answer that goes out when its handler is done. Handlers hold
// a view of the tree, while which tree.db grows by all that is written, and a
// reader may be as slow as it likes.
type prepared struct {
	http.ResponseWriter
	status int
	parts  [][]byte
}

func (p *prepared) WriteHeader(status int) { p.status = status }

func (p *prepared) Write(b []byte) (int, error) {
	p.parts = append(p.parts, bytes.Clone(b))
	return len(b), nil
}

func (p *prepared) send() {
	if p.status != 0 {
		p.ResponseWriter.WriteHeader(p.status)
	}
	for _, b := range p.parts {
		if _, err := p.ResponseWriter.Write(b); err != nil {
			return // the reader has gone
		}
	}
}

// noHandler tells a wrong method from a wrong path.
func noHandler(mux *http.ServeMux, w http.ResponseWriter, r *http.Request) error {
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut} {
		other := &http.Request{Method: method, URL: r.URL, Host: r.Host}
		if _, pattern := mux.Handler(other); pattern != "" && path.Clean(r.URL.Path) == r.URL.Path {
			w.Header().Set("Allow", method)
			return fault.New("method", "", "this is "+method+" only")
		}
	}
	return fault.New("not_found", "", "there is nothing here of this name").WithHint("docs/api.md lists what there is")
}

// HTTPStatus is the status that an error code is answered with.
func HTTPStatus(code string) int {
	if c, _ := codes.Find(code); c.HTTP != 0 {
		return c.HTTP
	}
	return http.StatusUnprocessableEntity
}

func ErrorBody(err error) client.ErrorBody {
	return client.ErrorBody{Code: fault.Code(err), Error: err.Error(), Hint: fault.Hint(err)}
}

func WriteJSON(w http.ResponseWriter, status int, v any) {
	data, err := json.Marshal(v)
	if err != nil {
		status, data = http.StatusInternalServerError, []byte(`{"code":"internal","error":"the answer could not be written"}`)
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(data)+1))
	w.WriteHeader(status)
	w.Write(append(data, '\n'))
}

func WriteText(w http.ResponseWriter, contentType string, data []byte) error {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(data)))
	_, err := w.Write(data)
	if err != nil {
		return nil // the caller has gone
	}
	return nil
}

// refuse writes an error in its one shape. What is internal is logged and
// not told.
func (srv *Server) refuse(w http.ResponseWriter, r *http.Request, err error) {
	var tooLarge *http.MaxBytesError
	if errors.As(err, &tooLarge) {
		err = fault.New("too_large", "", "the body is larger than "+strconv.Itoa(maxBody)+" bytes").WithHint("send fewer records at once")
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
				who += ", sent on by " + c.String()
			}
			srv.Log.Warn("caller throttled", "caller", who, "err", err)
		}
	}
	srv.Refusals(code)
	body := ErrorBody(err)
	if code == "internal" {
		srv.Log.Error("request failed", "path", r.URL.Path, "err", err)
		body.Error = "an error inside the node; its log says more"
	}
	WriteJSON(w, status, body)
}
