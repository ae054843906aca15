package ui

import (
	"encoding/json"
	"io"
	"mime"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Request is an HTTP request together with its user and response writer. Methods that send a response ignore write
// errors, which only mean that the browser has disconnected.
type Request struct {
	*http.Request
	Writer    http.ResponseWriter
	Session   *authz.Session  // nil unless a user is signed in
	Principal authz.Principal // zero for an anonymous visitor
	Printer   *i18n.Printer   // in the user's language and the host's time zone
	HostName  string          // legal name of the member that hosts the desk

	server *server
	route  Route
}

// HostIs reports whether the member that hosts the site is of any of the given kinds.
func (r *Request) HostIs(kinds ...string) bool {
	return r.server.HostKinds != nil &&
		slices.ContainsFunc(r.server.HostKinds(r.Context()), func(kind string) bool { return slices.Contains(kinds, kind) })
}

// Redirect responds with 303 See Other.
func (r *Request) Redirect(target string) error {
	http.Redirect(r.Writer, r.Request, target, http.StatusSeeOther)
	return nil
}

// NoContent responds with 204 No Content.
func (r *Request) NoContent() error {
	r.Writer.WriteHeader(http.StatusNoContent)
	return nil
}

// Text responds with a translated message as plain text.
func (r *Request) Text(status int, message i18n.Message) error {
	return r.Send(status, "text/plain; charset=utf-8", []byte(r.Printer.Text(message)))
}

// JSON responds with a value encoded as JSON.
func (r *Request) JSON(value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return r.Send(http.StatusOK, "application/json", data)
}

// Download responds with a file that the browser saves.
func (r *Request) Download(filename, contentType string, data []byte) error {
	disposition := mime.FormatMediaType("attachment", map[string]string{"filename": filename})
	r.Writer.Header().Set("Content-Disposition", disposition)
	return r.Send(http.StatusOK, contentType, data)
}

// Stream is like Download for a file that is too large for memory. If write fails, the connection is aborted, so that
// the browser cannot mistake a partial file for a complete one.
func (r *Request) Stream(filename, contentType string, write func(io.Writer) error) error {
	r.Download(filename, contentType, nil)
	if err := write(r.Writer); err != nil {
		if r.Context().Err() == nil {
			r.server.Log.Error("request failed", "route", r.route.Pattern, "err", err)
		}
		panic(http.ErrAbortHandler)
	}
	return nil
}

// Send responds with a body of any type.
func (r *Request) Send(status int, contentType string, body []byte) error {
	r.Writer.Header().Set("Content-Type", contentType)
	r.Writer.WriteHeader(status)
	r.Writer.Write(body)
	return nil
}

// returnPath is the page to come back to after signing in or changing the language.
func (r *Request) returnPath() string {
	if r.Method == http.MethodPost {
		return "/"
	}
	return r.URL.RequestURI()
}
