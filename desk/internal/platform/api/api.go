package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

const (
	// BasePath is the prefix of every route.
	BasePath     = "/api/v1"
	maxJSONBytes = 2 << 20

	jsonType = "application/json"
)

// Endpoint is a route with its description.
type Endpoint struct {
	ID, Pattern, Summary string
	Scope                Scope
	Query                []string // names of the optional parameters
	Keyed                bool     // uses the Idempotency-Key header; see Key
	Handler              Handler
}

// Handler is an endpoint's function together with the types of its request and response bodies.
type Handler struct {
	request, response reflect.Type
	serve             ui.Handler
}

// None is the type of an empty request body.
type None struct{}

// File is implemented by byte slice types that represent a body other than JSON.
type File interface {
	Format() (mediaType string, maxBytes int64)
}

// Key returns the request's idempotency key.
func Key(r *ui.Request) string { return r.Header.Get("Idempotency-Key") }

// format returns the media type and size limit of a body.
func format(body reflect.Type) (mediaType string, maxBytes int64) {
	if body == reflect.TypeFor[None]() {
		return "", 0
	}
	if file, ok := reflect.Zero(body).Interface().(File); ok {
		return file.Format()
	}
	return jsonType, maxJSONBytes
}

// Handle returns the handler for a function. Its bodies are JSON, unless they are None or a File.
func Handle[In, Out any](serve func(*ui.Request, In) (Out, error)) Handler {
	return Handler{reflect.TypeFor[In](), reflect.TypeFor[Out](), func(r *ui.Request) error {
		in, err := decode[In](r.Body)
		if err != nil {
			return err
		}
		out, err := serve(r, in)
		if err != nil {
			return err
		}
		if mediaType, _ := format(reflect.TypeFor[Out]()); mediaType != jsonType {
			return r.Send(http.StatusOK, mediaType, reflect.ValueOf(out).Bytes())
		}
		return r.JSON(out)
	}}
}

func decode[T any](body io.Reader) (value T, err error) {
	data, err := io.ReadAll(body)
	mediaType, _ := format(reflect.TypeFor[T]())
	switch {
	case err != nil || mediaType == "":
		return value, err
	case mediaType == jsonType:
		return decodeJSON[T](data)
	}
	reflect.ValueOf(&value).Elem().SetBytes(data)
	return value, nil
}

// embeddedTypes removes the names of embedded Go types from the path of a JSON field.
var embeddedTypes = strings.NewReplacer("Terms.", "", "subject.", "")

func decodeJSON[T any](data []byte) (value T, err error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&value)
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return value, fault.New("field", embeddedTypes.Replace(mismatch.Field), "unexpected JSON "+mismatch.Value)
	}
	if err != nil {
		return value, fault.New("request_form", "", "cannot decode the body: "+err.Error())
	}
	if _, err := decoder.Token(); err != io.EOF || !utf8.Valid(data) {
		return value, fault.New("request_form", "", "the body must be a single JSON value in UTF-8")
	}
	return value, nil
}

// Site serves the API of the staff site or the portal.
type Site struct {
	Tokens *Tokens
	User   UserFunc
	Log    *slog.Logger
}

// Routes returns the API's routes. They are declared public because they use bearer tokens instead of sessions.
func (a Site) Routes(endpoints []Endpoint) []ui.Route {
	routes := []ui.Route{
		ui.HandlePublic("GET "+BasePath+"/openapi.json", func(r *ui.Request) error { return r.JSON(describe(endpoints)) }),
	}
	for _, e := range endpoints {
		_, maxBytes := format(e.Handler.request)
		routes = append(routes, ui.HandlePublic(strings.Replace(e.Pattern, "/", BasePath+"/", 1), func(r *ui.Request) error {
			if err := a.serve(r, e); err != nil {
				return a.sendError(r, err)
			}
			return nil
		}).WithUploads(maxBytes))
	}
	return routes
}

func (a Site) serve(r *ui.Request, e Endpoint) (err error) {
	scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return errInvalidToken
	}
	if r.Principal, err = a.Tokens.Authenticate(r.Context(), secret, e.Scope, a.User); err != nil {
		return err
	}
	// Check the query strictly, so that a misspelt or misplaced "test" parameter cannot result in a real order.
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return fault.New("request_form", "", "the URL's query is malformed")
	}
	for name, values := range query {
		if !slices.Contains(e.Query, name) || len(values) > 1 {
			return fault.New("field", name, "unknown or repeated parameter")
		}
	}
	return e.Handler.serve(r)
}

// problem is the body of every error response.
type problem struct {
	Code    string       `json:"code" doc:"stable error code"`
	Field   string       `json:"field,omitempty" doc:"such as items[0].price"`
	Message string       `json:"message"`
	Rows    []rowProblem `json:"rows,omitempty" doc:"the faults of an uploaded file, up to 1,000"`
}

type rowProblem struct {
	Row     int    `json:"row"`
	Column  string `json:"column,omitempty"`
	Message string `json:"message"`
}

func (a Site) sendError(r *ui.Request, err error) error {
	status, message := ui.Explain(err)
	p := problem{Code: fault.Code(err), Message: r.Printer.Text(message)}
	fields, _ := errors.AsType[form.Errors](err)
	cause, untranslated := err.(*fault.Error)
	switch {
	case status == http.StatusRequestEntityTooLarge:
		p.Code = "too_large"
	case status == http.StatusServiceUnavailable:
		r.Writer.Header().Set("Retry-After", "30")
	case status >= http.StatusInternalServerError:
		a.Log.Error("request failed", "route", r.Pattern, "err", err)
	case len(fields) > 0:
		p.Field = slices.Sorted(maps.Keys(fields))[0]
	case untranslated:
		p.Field, p.Message = cause.Where, cause.What
	}
	if problems, ok := errors.AsType[*form.Problems](err); ok {
		for _, row := range problems.List {
			p.Rows = append(p.Rows, rowProblem{row.Line, row.Column, r.Printer.Text(row.Reason)})
		}
	}
	if errors.Is(err, errInvalidToken) {
		status = http.StatusUnauthorized
		r.Writer.Header().Set("WWW-Authenticate", "Bearer")
	}
	body, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return r.Send(status, jsonType, body)
}
